// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.Hang;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(Hang.SECONDS)
final class ChannelPoolTest {
    /**
     * gRPC runs what has gathered for a channel on the thread that tells it something, also what hears of the end of other
     * calls. That may wait for a lock whose owner gives its place back at this moment.
     */
    @Test
    void placesAreTakenAndGivenBackWhileAChannelIsBusy() throws Exception {
        Busy channel = new Busy();
        ChannelPool pool = new ChannelPool(() -> channel);
        ChannelPool.Lease place = pool.take();
        CompletableFuture<Void> connecting = CompletableFuture.runAsync(pool::resetBackoff);
        channel.told.get(Hang.SECONDS, TimeUnit.SECONDS);

        CompletableFuture.runAsync(() -> {
                    place.close();
                    pool.take().close();
                })
                .get(Hang.SECONDS, TimeUnit.SECONDS);

        assertThat(connecting).isNotDone();
        channel.goesOn.complete(null);
        connecting.get(Hang.SECONDS, TimeUnit.SECONDS);
    }

    /** Does not come back before it may go on. */
    private static final class Busy extends ManagedChannel {
        private final CompletableFuture<Void> told = new CompletableFuture<>();
        private final CompletableFuture<Void> goesOn = new CompletableFuture<>();

        @Override
        public void resetConnectBackoff() {
            told.complete(null);
            goesOn.join();
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            throw new UnsupportedOperationException("it is busy");
        }

        @Override
        public String authority() {
            return "busy";
        }
    }
}
