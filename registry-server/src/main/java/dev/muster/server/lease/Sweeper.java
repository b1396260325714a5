// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.core.RegistryState;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.internal.v1.AdvanceMaintenance;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.SweepLeases;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.OnDemandTimer;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finishes on the leader the work that did not fit into one command: it removes the remaining instances of ended leases, and applies
 * the start or end of maintenance to the remaining instances. It also ends maintenance whose time is over.
 *
 * <p>Each command changes a limited number of instances, and is followed by a short pause. The pause lets the waiting writes of
 * clients go into a log entry of their own; if they shared an entry with the next command, they would have to wait for that
 * command, too. The pause is only a fraction of the duration of the command, because dead instances get calls until they are
 * removed.
 *
 * <p>The commands contain no instance ids and can be repeated safely. All work is confined to the event loop.
 */
public final class Sweeper implements ReplicaListener {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** The ratio of the duration of a command to the pause after it. */
    private static final int COMMAND_TO_PAUSE = 4;

    private final Replica replica;
    private final EventLoop loop;
    private final LongSupplier epochMillis;
    private final OnDemandTimer ends;
    private boolean sweeping;

    /** The maintenance of the last applied state. Confined to the thread that applies the log. */
    private Maintenances seen = Maintenances.empty();

    private Sweeper(Replica replica, EventLoop loop, LongSupplier epochMillis) {
        this.replica = replica;
        this.loop = loop;
        this.epochMillis = epochMillis;
        this.ends = new OnDemandTimer(loop, INTERVAL, this::sweep, this::awaitsEnd);
    }

    /**
     * Starts a sweeper. It runs until the event loop is closed. {@code epochMillis} is the wall clock with which the leader
     * timestamps commands.
     */
    public static void start(Replica replica, EventLoop loop, LongSupplier epochMillis) {
        Sweeper sweeper = new Sweeper(replica, loop, epochMillis);
        replica.addListener(sweeper);
        loop.execute(sweeper::sweep);
    }

    @Override
    public void onApplied(RegistryState state) {
        if (state.leases().hasEndedLeases() || state.maintenance() != seen) {
            seen = state.maintenance();
            loop.execute(this::sweep);
        }
    }

    @Override
    public void onLeadership(Leadership leadership) {
        loop.execute(this::sweep);
    }

    private boolean awaitsEnd() {
        return replica.leadership().leads() && replica.state().maintenance().hasTimed();
    }

    private void sweep() {
        if (awaitsEnd()) {
            ends.start();
        }
        Leadership leadership = replica.leadership();
        Command.Builder command = sweeping || !leadership.leads() ? null : next(replica.state());
        if (command == null) {
            return;
        }
        sweeping = true;
        Stamp.Builder stamp = Stamp.newBuilder()
                .setTerm(leadership.term())
                .setNode(replica.node())
                .setPrincipal(replica.node());
        long start = loop.nanos();
        var _ = replica.submit(command.setStamp(stamp).build())
                .whenComplete((result, failure) -> loop.execute(() -> {
                    if (failure == null && !result.hasError()) {
                        long pause = Math.min((loop.nanos() - start) / COMMAND_TO_PAUSE, INTERVAL.toNanos());
                        loop.schedule(Duration.ofNanos(pause), this::resume);
                    } else {
                        sweeping = false;
                        loop.schedule(INTERVAL, this::sweep);
                    }
                }));
    }

    private void resume() {
        sweeping = false;
        sweep();
    }

    /**
     * Returns the next command, or null if there is no work. Dead instances come first, because they receive traffic until they are
     * removed.
     */
    private Command.@Nullable Builder next(RegistryState state) {
        if (state.leases().hasEndedLeases()) {
            return Command.newBuilder().setSweepLeases(SweepLeases.getDefaultInstance());
        }
        Maintenances maintenance = state.maintenance();
        return maintenance.firstPending() == null && maintenance.firstDue(epochMillis.getAsLong()) == null
                ? null
                : Command.newBuilder().setAdvanceMaintenance(AdvanceMaintenance.getDefaultInstance());
    }
}
