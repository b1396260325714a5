// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;

/** What all processes of a run share. Not thread-safe. */
final class Stage {
    final Scheduler scheduler;
    final SimulatedNetwork network;
    final Truth truth;
    final Observations observations;
    /** Whether applications begin further calls. */
    boolean loaded = true;

    Stage(Scheduler scheduler, SimulatedNetwork network) {
        this.scheduler = scheduler;
        this.network = network;
        this.truth = new Truth(scheduler::nanoTime);
        this.observations = new Observations(scheduler::nanoTime);
    }
}
