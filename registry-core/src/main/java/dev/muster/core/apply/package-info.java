// SPDX-License-Identifier: Apache-2.0
/** What each command does to the state. Start with {@link dev.muster.core.apply.Registry}. */
@NullMarked
package dev.muster.core.apply;

import org.jspecify.annotations.NullMarked;
