// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.testing.simulation.kernel.Host;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Decides whether a follower is ready: it has applied a commit index that it heard from a leader a short time ago. */
final class FollowerContact {
    private static final long MAX_AGE_NANOS =
            SimulatedLog.ELECTION_TIMEOUT_MAX.multipliedBy(3).toNanos();

    private record Heard(long term, long commitIndex, long nanos) {}

    private final Host host;
    /** What was heard and is not applied yet, the oldest first. */
    private final Queue<Heard> pending = new ArrayDeque<>();

    private @Nullable Heard applied;

    FollowerContact(Host host) {
        this.host = host;
    }

    void onHeard(long term, long commitIndex) {
        pending.add(new Heard(term, commitIndex, host.nanoTime()));
    }

    /** Must be called after {@link #onHeard} and after each change of the state. */
    void update(StateAtLogPosition state) {
        while (!pending.isEmpty()
                && pending.element().commitIndex() <= state.index()
                && pending.element().term() <= state.term()) {
            applied = pending.remove();
        }
    }

    Optional<String> notReady() {
        if (applied != null && host.nanoTime() - applied.nanos() <= MAX_AGE_NANOS) {
            return Optional.empty();
        }
        return Optional.of(pending.isEmpty() ? "it has not heard from the leader" : "it is catching up");
    }
}
