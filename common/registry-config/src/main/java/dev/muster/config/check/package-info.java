// SPDX-License-Identifier: Apache-2.0
/**
 * Health checks as the metadata of instances has them: the declaration, the result, and who runs them. Start here:
 * {@link dev.muster.config.check.Check}.
 *
 * <h2>A check and its result are metadata</h2>
 *
 * <p>So watches, backups and past lists have them already. A result has no time, so nothing is written while the
 * verdict stays. The price: the API accepts a faulty check, and only its result and {@code muster explain} say so.
 *
 * <p>Rejected: fields of {@code Instance} (a feature level, and changes to each hand-written reader).
 */
@NullMarked
package dev.muster.config.check;

import org.jspecify.annotations.NullMarked;
