// SPDX-License-Identifier: Apache-2.0
/**
 * The keeper of a host. It starts and supervises the units that the manifests define, and also works without a
 * registry. Start here: {@link dev.muster.keeper.Keeper}.
 *
 * <p>{@code Keeper#tick} runs all {@code UnitKeeper}s on one thread. Each observes its processes, lets
 * {@code UnitStateMachine} decide, saves the decision ({@code UnitFile#write}), and then acts.
 *
 * <p>The packages {@code unit.state}, {@code unit.deployment}, {@code unit.healing}, {@code unit.replacement} and
 * {@code unit.lifecycle} have no clock, thread or I/O. For each process, {@code ProcessObserver} reports exits, probes
 * and memory errors, and {@code ProcessDriver} starts and signals it.
 *
 * <p>Read the package {@code unit} first, and then {@code unit.lifecycle} (the phases of a process) and
 * {@code unit.replacement} (the steps of a replacement). The package {@code rollout} has what concerns all units of the
 * host.
 *
 * <p><b>The keeper keeps running after it has shut down its units.</b> An init system would restart a keeper that ends,
 * and with it the units.
 *
 * <p><b>The keeper is an instance,</b> {@code muster/keeper/HOST}. The registry reports its expiry and its return
 * ({@code KeeperEvents}). Its metadata has the {@code addresses} of the units with a process, for maintenance
 * ({@code UnitCoverage}).
 *
 * <h2>The data directory</h2>
 *
 * <p>docs/reference/files-and-ports.md has the logs and the bundles. The other entries are:
 *
 * <ul>
 *   <li>{@code control}, {@code lock}: the socket for commands, and the lock file that the running keeper holds.
 *   <li>{@code default-user}: the value of {@code --default-user}, for {@code keeper validate}.
 *   <li>{@code takeover-ID/}: the old entries that a root keeper did not use when it took over the directory. Until the
 *       takeover is complete, {@code DATA.takeover} exists beside the directory.
 *   <li>{@code units/}: for each unit its wanted state, grown sizes, manifest and running deployment, and its processes
 *       with their manifests, ports and registrations.
 *   <li>{@code caches/}: the cache directories of units that run as the keeper's user. Those of other users are in
 *       {@code DATA.caches}, beside the directory.
 *   <li>{@code history/}: for each manifest its releases, with their texts.
 *   <li>{@code routes/}: for each proxy the last accepted and the last refused routes.
 *   <li>{@code log-links/}: a second link to the log of each running process, from which a deleted log is restored.
 *   <li>{@code incidents.log}, {@code incidents.old}, {@code incidents.sent}, {@code journal-name}: the two files of
 *       the incident journal (up to 1 MiB each), the number of the last uploaded incident, and the journal's unique
 *       name.
 * </ul>
 */
@NullMarked
package dev.muster.keeper;

import org.jspecify.annotations.NullMarked;
