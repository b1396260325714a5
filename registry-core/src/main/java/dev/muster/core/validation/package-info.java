// SPDX-License-Identifier: Apache-2.0
/** What a request may contain, whatever the state is. Start with {@link dev.muster.core.validation.Validation}. */
@NullMarked
package dev.muster.core.validation;

import org.jspecify.annotations.NullMarked;
