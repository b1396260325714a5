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
 * <p><b>The keeper stays after a shutdown.</b> An init system would restart a keeper that ends, and with it the units.
 *
 * <p><b>The keeper is an instance,</b> {@code muster/keeper/HOST}. The registry reports its expiry and its return
 * ({@code KeeperEvents}). Its metadata has the {@code addresses} of the units with a process, for maintenance
 * ({@code UnitCoverage}).
 */
@NullMarked
package dev.muster.keeper;

import org.jspecify.annotations.NullMarked;
