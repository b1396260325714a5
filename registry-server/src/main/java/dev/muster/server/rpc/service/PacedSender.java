// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.memory.EarlierStates;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.backup.PacedOutput;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.Reason;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sends messages of a backup at the speed of the client. {@link #send} blocks while the client is not ready, so no messages
 * accumulate on this node. Confined to one thread, except for the callbacks of gRPC.
 */
final class PacedSender<T> implements PacedOutput<T> {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ServerCallStreamObserver<T> client;
    private final EarlierStates states;
    private final Runnable checkAccess;
    private volatile boolean isTooSlow;

    /**
     * Must be called on the thread of the handler, because this sets callbacks of the call.
     *
     * @param checkAccess runs before each message, and throws an exception if the client has lost its permission
     */
    PacedSender(ServerCallStreamObserver<T> client, EarlierStates states, Runnable checkAccess) {
        this.checkAccess = checkAccess;
        this.states = states;
        this.client = client;
        client.setOnReadyHandler(this::wake);
        client.setOnCancelHandler(this::wake);
    }

    @Override
    public void send(T message) throws IOException {
        awaitClient();
        if (isTooSlow) {
            throw new ReplicaException(EarlierStates.tooSlow());
        }
        checkAccess.run();
        client.onNext(message);
    }

    @Override
    public MemoryBudget.Share holdState() {
        return states.hold(() -> {
            isTooSlow = true;
            wake();
        });
    }

    void end() {
        client.onCompleted();
    }

    void fail(Throwable failure) {
        if (!client.isCancelled()) {
            client.onError(Statuses.of(failure));
        }
    }

    @Override
    public boolean isCancelled() {
        return client.isCancelled();
    }

    private synchronized void awaitClient() throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!client.isReady() && !isTooSlow) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (client.isCancelled()) {
                throw new IOException("the client has ended the backup");
            }
            if (left <= 0) {
                throw ReplicaException.of(
                        Reason.REASON_UNAVAILABLE,
                        "the client has not received any data of the backup for " + TIMEOUT.toSeconds()
                                + " s; start again");
            }
            try {
                wait(left);
            } catch (InterruptedException stopNow) {
                Thread.currentThread().interrupt();
                throw ReplicaException.nodeStops();
            }
        }
    }

    private synchronized void wake() {
        notifyAll();
    }
}
