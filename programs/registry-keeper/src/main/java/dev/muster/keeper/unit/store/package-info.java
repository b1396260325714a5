// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the state of a unit on the disk for the next keeper.
 * Start here: {@link dev.muster.keeper.unit.store.UnitFile}.
 *
 * <p><b>A failed write stops no unit.</b> The alternative, refusing each start that cannot be stored, was rejected
 * because a full disk would turn each crash into an outage. {@code UnrecordedProcesses} finds a process whose start was
 * not stored by a marker in its environment, or by an empty file with its process id. If even that file could not be
 * written, the search misses a program that has erased its environment or has {@code keep-detached}.
 * {@code HostSeedsTest} randomly generates failed writes, reboots, kills, missing files, invalid manifests and
 * deployments on a virtual clock.
 */
@NullMarked
package dev.muster.keeper.unit.store;

import org.jspecify.annotations.NullMarked;
