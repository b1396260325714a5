// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.server.task.EventLoop;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this node has caught up with its cluster at least once since its start. Until then, its state may be
 * empty, or older than the state that clients have read from it before. A node has one instance for all its ports.
 * Thread-safe.
 */
public final class CatchUpTracker {
    /**
     * The interval of the readiness checks. It is shorter than the time for which a node stays ready after it has lost
     * the majority, so that the checks do not miss a short period of readiness.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private record Followed(Replica replica, BooleanSupplier isReady) {}

    private volatile @Nullable Followed followed;
    private volatile @Nullable Replica caughtUp;

    /**
     * Checks the replica until it is ready for the first time, whether or not clients ask. Must be called once.
     *
     * @param isReady whether the node is a member whose state is current
     */
    public void follow(Replica replica, BooleanSupplier isReady, EventLoop loop) {
        followed = new Followed(replica, isReady);
        checkLater(loop);
    }

    /** Returns the replica, however old its state is by now. Fails with UNAVAILABLE if the node has not caught up yet. */
    public Replica replica() {
        Replica replica = update();
        if (replica == null) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE, "this node has not caught up since its start; ask another one");
        }
        return replica;
    }

    /** Fails with UNAVAILABLE if the node has not caught up yet. */
    public void check() {
        replica();
    }

    private void checkLater(EventLoop loop) {
        loop.schedule(CHECK_INTERVAL, () -> {
            if (update() == null) {
                checkLater(loop);
            }
        });
    }

    private @Nullable Replica update() {
        Followed node = followed;
        if (caughtUp == null && node != null && node.isReady().getAsBoolean()) {
            caughtUp = node.replica();
        }
        return caughtUp;
    }
}
