// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.core.RegistryState;
import dev.muster.testing.check.Patience;
import dev.muster.testing.check.Violation;
import dev.muster.testing.history.Periods;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The applications of a simulation, and the verdict on what they have seen. The caller reports each committed entry, and when a majority
 * works. Not thread-safe.
 */
public final class Applications {
    /** With a working majority and healthy applications for this time at the end of a run, each time limit can run out. */
    public static final Duration SETTLING_TIME =
            Patience.AFTER_RESTORE.plus(Patience.RECOVERY).plusSeconds(2);

    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    private static final String OPERATOR = "operator";

    private final Stage stage;
    private final List<Application> applications = new ArrayList<>();
    private final Periods.Recorder working = new Periods.Recorder();

    public Applications(Scheduler scheduler, SimulatedNetwork network) {
        this.stage = new Stage(scheduler, network);
    }

    /** Returns the kinds of outcomes that applications count. */
    public static List<String> outcomes() {
        return Stream.of(Occurrence.values()).map(Occurrence::title).toList();
    }

    /** Starts so many applications, and an operator. All of them know these endpoints. */
    public void start(int count, List<String> endpoints) {
        new Operator(new ClientProcess(
                        stage, OPERATOR, Application.options(OPERATOR, endpoints, Judge.PATIENT_TIMEOUT, true)))
                .start();
        for (int i = 1; i <= count; i++) {
            applications.add(new Application(stage, "app" + i, "app" + (i % count + 1), List.copyOf(endpoints)));
        }
        sampleRegularly();
    }

    /** Returns the applications, for faults. */
    public List<Application> all() {
        return List.copyOf(applications);
    }

    /** Records the state after an entry of any cluster, at the moment of its commit, before a client can learn of it. */
    public void committed(RegistryState state) {
        stage.truth.committed(state);
    }

    /**
     * Records whether progress is due from now on: a majority of the newest cluster works and answers in the usual time, and no replaced
     * cluster serves beside it. Faults of a minority do not change that. It is false at first.
     */
    public void registryWorks(boolean works) {
        working.set(works, stage.scheduler.nanoTime());
    }

    /** Records that a fault has ended, so that keep-alives arrive which it has held back. */
    public void repaired() {
        stage.observations.repairs.add(stage.scheduler.nanoTime());
    }

    /** Records that a majority has a leader again after a common restart. */
    public void majorityRestarted() {
        stage.observations.majorityRestarts.add(stage.scheduler.nanoTime());
    }

    /** Begins no further calls. Calls under way end, and registrations, views and elections go on. */
    public void stopLoad() {
        stage.loaded = false;
    }

    /** Judges the run up to now. Returns the violations, the earliest first. */
    public List<Violation> verdict() {
        stage.observations.sample();
        long now = stage.scheduler.nanoTime();
        return new Judge(stage.observations, stage.truth, working.until(now), now).violations();
    }

    private void sampleRegularly() {
        stage.observations.sample();
        var _ = stage.scheduler.schedule(SAMPLE_INTERVAL, this::sampleRegularly);
    }
}
