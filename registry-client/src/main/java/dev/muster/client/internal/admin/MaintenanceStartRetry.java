// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import dev.muster.client.Maintenance;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.MaintenanceAdmin.Assessment;
import dev.muster.client.MaintenanceRequest;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.routing.RoutingTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Retries the start of a maintenance until its condition holds. Between attempts it polls with previews, because they add nothing to the
 * replicated log. A preview is only a hint: the start request itself checks the condition. Nodes keep no state for a waiting caller, so a
 * leader change has no effect. Used for one call. Not thread-safe.
 */
final class MaintenanceStartRetry {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);
    private static final Set<Reason> PASSING =
            Set.of(Reason.CONFLICT, Reason.UNAVAILABLE, Reason.UNKNOWN_OUTCOME, Reason.NOT_LEADER, Reason.STALE_TERM);

    private final MaintenanceAdmin admin;
    private final BlockingCalls blocking;
    private final MaintenanceRequest request;
    private final long deadline;
    private Duration pause = FIRST_PAUSE;
    private boolean isWorthWaiting;

    /** The failure of an attempt that may have been executed. */
    private @Nullable MusterException unknown;

    MaintenanceStartRetry(MaintenanceAdmin admin, BlockingCalls blocking, MaintenanceRequest request) {
        this.admin = admin;
        this.blocking = blocking;
        this.request = request.maxWait(Duration.ZERO);
        this.deadline = blocking.nanoTime() + request.maxWait().toNanos();
    }

    Maintenance run() {
        try {
            return repeat();
        } catch (MusterException e) {
            throw unknown == null ? e : unknown;
        }
    }

    private Maintenance repeat() {
        while (true) {
            try {
                return admin.start(request);
            } catch (MusterException e) {
                if (e.fate() == Fate.UNKNOWN) {
                    unknown = e;
                }
                if (timeLeft().isZero() || !mayPass(e)) {
                    throw e;
                }
            }
            do {
                blocking.pause(RoutingTimeouts.shorter(pause, timeLeft()));
                pause = RoutingTimeouts.shorter(pause.multipliedBy(2), LONGEST_PAUSE);
            } while (!timeLeft().isZero() && !mayHaveRoom());
        }
    }

    private static boolean mayPass(MusterException failure) {
        return (PASSING.contains(failure.reason())
                        || ErrorMapper.retryAfter(failure).isPresent())
                && !failure.detail().equals(ErrorMapper.clientClosed().detail());
    }

    private boolean mayHaveRoom() {
        Assessment now;
        try {
            now = admin.assess(request);
        } catch (MusterException unreadable) {
            // Try the write anyway. The caller may only lack the permission to read, and the write reports any other
            // cause.
            return true;
        }
        if (request.keep() == 0 || request.mayEmpty().containsAll(now.preview().emptied())) {
            return true;
        }
        List<String> tooSmall = now.tooSmall().stream()
                .filter(service -> !request.mayEmpty().contains(service))
                .toList();
        // Fail for a service with too few instances only at the first check. A service that shrinks later is probably
        // being restarted, so waiting may help.
        if (!isWorthWaiting && !tooSmall.isEmpty()) {
            String advice =
                    request.scope().host().isEmpty() && request.scope().id().isEmpty()
                            ? "it covers new instances, too, so start it without this condition"
                            : "add instances, or keep fewer";
            throw new MusterException(
                    Reason.CONFLICT,
                    Fate.NOT_APPLIED,
                    "waiting is of no use: too few instances of " + String.join(", ", tooSmall) + " exist outside of "
                            + request.scope() + " (expected: at least " + request.keep()
                            + "); " + advice);
        }
        isWorthWaiting = true;
        return false;
    }

    private Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadline - blocking.nanoTime()));
    }
}
