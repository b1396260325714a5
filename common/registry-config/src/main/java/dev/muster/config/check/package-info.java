// SPDX-License-Identifier: Apache-2.0
/**
 * Health checks as the metadata of instances has them: the declaration, the result, and who runs them. Start here:
 * {@link dev.muster.config.check.Check}.
 */
@NullMarked
package dev.muster.config.check;

import org.jspecify.annotations.NullMarked;
