// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.MusterException;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.session.SessionListener;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Tracks how long the client has been waiting for an answer from a leader. The keep-alives of the session reveal an outage while
 * nobody asks for numbers. While a request for a key set is in flight, only the answer to such a request ends the wait, because a
 * leader can acknowledge keep-alives although it cannot commit.
 *
 * <p>Confined to the event loop, except for {@link #silence}.
 */
final class LeaderSilenceTracker implements SessionListener, Resumable {
    private final RestartingLoop loop;
    private final Supplier<ClientSession> session;

    private volatile OptionalLong waitsSinceNanos = OptionalLong.empty();
    private int openRequests;
    private boolean watches;

    LeaderSilenceTracker(RestartingLoop loop, Supplier<ClientSession> session) {
        this.loop = loop;
        this.session = session;
    }

    /**
     * Opens the session, and starts measuring how long the client waits for a leader. The session is needed for its keep-alives: after a
     * failed request, nothing else would show that a leader answers again.
     */
    void watch() {
        if (!watches) {
            loop.add(this);
            watches = true;
            session.get().addListener(this);
            session.get().open();
            if (!session.get().isOpen() || hasOpenRequests()) {
                beginWait();
            }
        }
    }

    @Override
    public void resume(MusterException cause) {
        openRequests = 0;
        if (watches) {
            session.get().addListener(this);
            session.get().resume(cause);
        }
    }

    /** Returns for how long no leader has answered; zero if no answer is due. Thread-safe. */
    Duration silence() {
        OptionalLong since = waitsSinceNanos;
        return since.isEmpty() ? Duration.ZERO : Duration.ofNanos(loop.nanoTime() - since.getAsLong());
    }

    boolean hasOpenRequests() {
        return openRequests > 0;
    }

    void requestSent() {
        loop.add(this);
        openRequests++;
        beginWait();
    }

    /** Records the end of a request. A refusal also counts as {@code answered}. */
    void requestEnded(boolean answered) {
        openRequests--;
        if (answered) {
            waitsSinceNanos = OptionalLong.empty();
        }
        if (hasOpenRequests()) {
            beginWait();
        }
    }

    @Override
    public void renewalSent() {
        beginWait();
    }

    @Override
    public void renewalRejected() {
        keepAliveAcknowledged();
    }

    @Override
    public void keepAliveAcknowledged() {
        if (!hasOpenRequests()) {
            waitsSinceNanos = OptionalLong.empty();
        }
    }

    @Override
    public void sessionLost() {}

    @Override
    public void clientClosed() {}

    private void beginWait() {
        if (watches && waitsSinceNanos.isEmpty()) {
            waitsSinceNanos = OptionalLong.of(loop.nanoTime());
        }
    }
}
