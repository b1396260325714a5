// SPDX-License-Identifier: Apache-2.0
/**
 * Randomized fault injection with concurrent clients. A seed determines each run, and the recorded history is checked
 * at its end. Start here: {@link dev.muster.testing.chaos.ChaosRun}.
 *
 * <h2>Chaos tests record one history and judge it afterwards</h2>
 *
 * <p>Small history checkers judge one promise each. Only disk faults need privileges.
 *
 * <p>Rejected: Jepsen (another language and five machines); one model of the whole registry (exponential); network
 * namespaces (need root).
 */
@NullMarked
package dev.muster.testing.chaos;

import org.jspecify.annotations.NullMarked;
