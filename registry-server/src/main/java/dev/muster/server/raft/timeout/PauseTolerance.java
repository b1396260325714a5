// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * Hides pauses of the process from Ratis if they are shorter than the current election timeout. Ratis 3.3.1 ends the
 * leadership after each pause that is long compared with the configured timeout. With longer timeouts the followers still
 * wait for this leader, so the cluster would have none for many seconds. Thread-safe.
 */
public final class PauseTolerance implements CheckedConsumer<TimeDuration, IOException> {
    private final CheckedConsumer<TimeDuration, IOException> ratis;
    private final ElectionTimeouts timeouts;

    private PauseTolerance(CheckedConsumer<TimeDuration, IOException> ratis, ElectionTimeouts timeouts) {
        this.ratis = ratis;
        this.timeouts = timeouts;
    }

    /** Puts an instance between the pause monitor of the server and its handler. */
    static void install(RaftServer server, ElectionTimeouts timeouts) throws ReflectiveOperationException {
        Object monitor = monitor(server);
        field(monitor, "handler").set(monitor, new PauseTolerance(handler(server), timeouts));
    }

    /** Returns what the pause monitor of the server calls after a pause. */
    @SuppressWarnings("unchecked") // Justification: this is the declared type of the field.
    public static CheckedConsumer<TimeDuration, IOException> handler(RaftServer server)
            throws ReflectiveOperationException {
        Object monitor = monitor(server);
        return (CheckedConsumer<TimeDuration, IOException>)
                field(monitor, "handler").get(monitor);
    }

    private static Object monitor(RaftServer server) throws ReflectiveOperationException {
        return field(server, "pauseMonitor").get(server);
    }

    /**
     * Makes a private field of Ratis accessible. {@code LiveTimeoutsTest} fails if a later Ratis renames one of these
     * fields.
     */
    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Override
    public void accept(TimeDuration pause) throws IOException {
        if (pause.toLong(TimeUnit.MILLISECONDS) > timeouts.max().toMillis()) {
            ratis.accept(pause);
        }
    }
}
