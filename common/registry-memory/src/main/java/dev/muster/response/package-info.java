// SPDX-License-Identifier: Apache-2.0
/**
 * Responses that grow with the registry. They refer to the immutable state, and create each element when it is written.
 */
@NullMarked
package dev.muster.response;

import org.jspecify.annotations.NullMarked;
