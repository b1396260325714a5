// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.testing.simulation.client.Application;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork.Cut;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Faults of applications, one after the other, whatever happens to the nodes meanwhile. Not thread-safe. */
final class ApplicationFaults {
    private static final Duration LONGEST_BREAK = Duration.ofSeconds(30);

    /** With the first value most restarts fail, too. With the last one, an error hits a client that works. */
    private static final List<Integer> ALLOCATIONS_PER_ERROR = List.of(15, 100, 100, 400);

    private final World world;
    private final Scheduler scheduler;
    /** Each begins a fault, and returns its repair. */
    private final List<Function<Application, Runnable>> faults;

    private Runnable repair = () -> {};
    private boolean stopped;

    private ApplicationFaults(World world, boolean ofHeap) {
        this.world = world;
        this.scheduler = world.scheduler;
        this.faults = ofHeap
                ? List.of(this::fillHeap)
                : List.of(this::pause, this::kill, this::cutOff, this::resetConnections);
    }

    /** Returns the faults of processes and their networks. */
    static ApplicationFaults ofProcesses(World world) {
        return new ApplicationFaults(world, false);
    }

    /** Returns full heaps, which can coincide with those faults. */
    static ApplicationFaults ofHeaps(World world) {
        return new ApplicationFaults(world, true);
    }

    void start() {
        var _ = scheduler.schedule(scheduler.between(Duration.ZERO, LONGEST_BREAK), this::inject);
    }

    /** Ends the current fault, and begins no further one. */
    void stop() {
        stopped = true;
        end();
    }

    private void inject() {
        if (!stopped) {
            repair = world.anyOf(faults).apply(world.anyOf(world.applications.all()));
            var _ = scheduler.schedule(world.faultTime(), () -> {
                end();
                start();
            });
        }
    }

    private void end() {
        repair.run();
        repair = () -> {};
    }

    private Runnable pause(Application application) {
        Fault.APPLICATION_PAUSED.note(scheduler, application.name());
        application.pause();
        return traced(application, application::resume);
    }

    private Runnable fillHeap(Application application) {
        int oneOf = world.anyOf(ALLOCATIONS_PER_ERROR);
        Fault.APPLICATION_HEAP_FULL.note(scheduler, application.name() + ", one of " + oneOf + " allocations fails");
        return traced(application, application.fillHeap(oneOf));
    }

    private Runnable kill(Application application) {
        Fault.APPLICATION_KILLED.note(scheduler, application.name());
        application.kill();
        return application::restart;
    }

    private Runnable cutOff(Application application) {
        Fault.APPLICATION_CUT_OFF.note(scheduler, application.name());
        Cut cut = world.network.isolate(application.name());
        Runnable calm = application.disturb();
        return traced(application, () -> {
            cut.repair();
            world.applications.repaired();
            calm.run();
        });
    }

    private Runnable resetConnections(Application application) {
        Fault.APPLICATION_CONNECTIONS_RESET.note(scheduler, application.name());
        world.network.reset(application.name());
        return () -> {};
    }

    private Runnable traced(Application application, Runnable repairing) {
        return () -> {
            scheduler.trace("REPAIRED", application.name());
            repairing.run();
        };
    }
}
