// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the current {@link ElectionTimeouts} to Ratis. Ratis 3.3.1 copies the configured timeouts when a group starts.
 * This class takes the place of the copy in the running group; to restart the group with other timeouts would make an
 * overloaded node read its log again.
 *
 * <p>It would not be enough if followers replayed the last heartbeat of a silent leader to reset their election timers:
 * the leader's own check for a majority would still end its leadership.
 */
public final class LiveTimeouts implements DivisionProperties {
    private static final Logger LOG = LoggerFactory.getLogger(LiveTimeouts.class);

    /** The private field of the group with its timeouts. {@code LiveTimeoutsTest} fails if a later Ratis renames it. */
    private static final String FIELD = "divisionProperties";

    private final DivisionProperties configured;
    private final ElectionTimeouts timeouts;

    private LiveTimeouts(DivisionProperties configured, ElectionTimeouts timeouts) {
        this.configured = configured;
        this.timeouts = timeouts;
    }

    /** Makes the group use the current timeouts from now on. If that is impossible, it keeps the configured ones. */
    public static void install(RaftServer.Division group, ElectionTimeouts timeouts) {
        try {
            Field field = group.getClass().getDeclaredField(FIELD);
            field.setAccessible(true);
            field.set(group, new LiveTimeouts(group.properties(), timeouts));
            PauseTolerance.install(group.getRaftServer(), timeouts);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("Ratis keeps timeouts that are too short on this machine; please report it: {}", e.toString());
        }
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return duration(timeouts.min());
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return duration(timeouts.max());
    }

    private static TimeDuration duration(Duration timeout) {
        return TimeDuration.valueOf(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}
