// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a memory error starts a replacement, and with which size. No clock, threads or I/O.
 * Start here: {@link dev.muster.keeper.unit.healing.MemoryHealing}.
 *
 * <p><b>A raised size is discarded when the operator changes the configured size.</b> Only the JVM knows what a script
 * passes to it. So the keeper appends its option after the operator's, reads both from the new JVM, and repeats the
 * start if the operator's differs from the recorded one. Rejected: a hash of the manifest (it misses {@code setenv.sh},
 * and each new version would lose the growth); forgetting at each {@code restart} (a program that needs the growth
 * would fail).
 *
 * <p><b>A successor with the same heap size gets no calls until the leak is certain.</b> At 77% of the heap, a cache
 * that fills quickly cannot be told from a leak, and it would fill each successor in the same way. So calls switch to
 * the successor only at 88% ({@code MemoryIncident#isTentative}). Rejected: starting the successor only at 88% (a slow
 * start would come too late); one replacement on trial (the second would still have to wait).
 */
@NullMarked
package dev.muster.keeper.unit.healing;

import org.jspecify.annotations.NullMarked;
