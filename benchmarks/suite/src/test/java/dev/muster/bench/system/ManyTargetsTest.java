// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ManyTargetsTest {
    private static final byte[] PAYLOAD = {};

    private final List<Recording> clients = List.of(new Recording(), new Recording(), new Recording());
    private final Target many = new ManyTargets(List.copyOf(clients));

    @Test
    void clientThatGetsAnAnswerStartsTheNextWrite() {
        clients.forEach(client -> writeInALoop());

        clients.get(1).answers.get(0).complete(1);
        clients.get(1).answers.get(1).completeExceptionally(new IOException("lost"));
        clients.get(2).answers.get(0).complete(1);

        assertThat(clients).extracting(client -> client.answers.size()).containsExactly(1, 3, 2);
    }

    @Test
    void refusesMoreWritesInFlightThanClients() {
        clients.forEach(client -> writeInALoop());

        assertThatThrownBy(this::writeInALoop).hasMessageContaining("more than 3 operations in flight");
    }

    private void writeInALoop() {
        var _ = many.register("service", "id", PAYLOAD).whenComplete((result, failure) -> writeInALoop());
    }

    private static final class Recording implements Target {
        private final List<CompletableFuture<Integer>> answers = new ArrayList<>();

        @Override
        public CompletableFuture<?> register(String service, String id, byte[] payload) {
            return lookupService(service);
        }

        @Override
        public CompletableFuture<?> update(String service, String id, byte[] payload) {
            return lookupService(service);
        }

        @Override
        public CompletableFuture<?> lookupOne(String service, String id) {
            return lookupService(service);
        }

        @Override
        public CompletableFuture<Integer> lookupService(String service) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            answers.add(answer);
            return answer;
        }

        @Override
        public void close() {}
    }
}
