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
 *
 * <h2>Clients and faults</h2>
 *
 * <p><b>Clients</b> have a timeout of half a second, so many calls end with an unknown outcome. Writers compete for
 * three instances, readers ask one node each, others take numbers, keep leases alive and fall silent, or follow
 * watches.
 *
 * <p><b>Faults</b> last 0.7 to 1.7 s, and those of the network until they have hit a message. Each has to show an
 * effect, or the run fails.
 *
 * <p><b>Liveness.</b> Writes have to go on during each fault that leaves a connected majority
 * at full speed, and after every fault. The run fails after 6 s without an acknowledged write, or after 8 s beside an
 * action of the operator, because a transfer may pause writes for 2 s. On an overloaded machine, {@code Liveness}
 * stretches that bound, up to three times. {@code SilentFaultsTest} has short runs that a mutant can name.
 *
 * <p><b>False health.</b> While no write succeeds, {@code muster status} runs once a second, and must not exit with 0
 * after 15 s. At full scale, each round holds two faults for 45 s: one that stops all writes while all nodes run, and
 * one that leaves a majority.
 *
 * <p>These are the kinds of faults:
 *
 * <ul>
 *   <li><b>Processes:</b> kill the leader, a follower, a majority, all; pause; stop in order; take away CPU, files or
 *       memory.
 *   <li><b>Network:</b> isolate one node or each from the others while clients reach it; lose one direction, packets or replies;
 *       delay; reset connections; leave each of five nodes only its two neighbours.
 *   <li><b>Silent faults:</b> a host that completes no TCP handshake; one dead connection, also that of the entries;
 *       large entries that are lost; one blocked port, also the leader's client port.
 *   <li><b>Clock:</b> move the leader's wall clock by two hours and back.
 *   <li><b>Disks:</b> empty a disk, tear the last log entry, flip a bit, empty the vote file, remove the log; lose
 *       power, fail, delay or block fsync, fill the disk.
 * </ul>
 *
 * <h2>The operator</h2>
 *
 * <p>In each round of faults, an operator also does each {@link dev.muster.testing.chaos.OperatorAction} once, at the
 * same time as a further fault: transfers to dead, frozen and lagging nodes, changes of the members, snapshots, backups
 * and graceful restarts. Before a third of the faults that leave a majority, the clients pause, so that the followers
 * have the whole log.
 *
 * <h2>The summary</h2>
 *
 * <p>Each run prints one line, and {@code cluster-tests/figures.sh} adds up such lines. Besides faults, actions, calls
 * and violations, it has these figures:
 *
 * <ul>
 *   <li>{@code idle}, {@code held}: the faults that met an idle cluster, and those that lasted 45 s.
 *   <li>{@code health-checks}: how often the check of false health applied. {@code status.txt} has the answers.
 *   <li>{@code max-pause-ms}: the longest wait for an acknowledged write while {@code Liveness} required one.
 * </ul>
 *
 * <h2>Seeds and disk faults</h2>
 *
 * <p>The seed decides faults, targets, durations, calls and whether the cluster uses TLS, but not how calls interleave,
 * so a failed run may have to be repeated several times. Seeds of failed runs are in
 * {@code cluster-tests/src/test/resources/chaos-seeds.txt}.
 *
 * <p>Disk faults use {@code faultfs.c}, a FUSE file system that forgets everything that was not fsynced when power is
 * lost. They need root, {@code /dev/fuse}, a C compiler and {@code libfuse3-dev}, and are left out with a message
 * otherwise.
 *
 * <h2>Further ways to run</h2>
 *
 * <ul>
 *   <li>To inject chosen faults, each once, add {@code -Dchaos.faults=silence-leader,block-leader-port} to a run of
 *       {@code AllFaultsTest#allFaultsUnderLoadViolateNoGuarantee}. {@code -Dchaos.actions=transfer-to-dead,restart}
 *       chooses actions.
 *   <li>{@code -Dtest.scale=full} repeats all runs that once failed.
 *   <li>{@code FaultyDiskTest} runs the disk faults, as root.
 *   <li>{@code DamagedFolderTest} in {@code registry-server} flips bits and cuts files.
 * </ul>
 */
@NullMarked
package dev.muster.testing.chaos;

import org.jspecify.annotations.NullMarked;
