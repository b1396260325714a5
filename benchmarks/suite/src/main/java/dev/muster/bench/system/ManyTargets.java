// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;

/**
 * Gives each operation to the client that got the latest answer, among those without an operation in flight. In a closed loop, a
 * client thus starts its next operation itself, and needs no other thread for that. Thread-safe.
 */
public final class ManyTargets implements Target {
    private final List<Target> all;
    private final Deque<Target> idle;

    ManyTargets(List<Target> all) {
        this.all = all;
        this.idle = new ConcurrentLinkedDeque<>(all);
    }

    /** Connects this number of clients. It is also the most operations that may be in flight. */
    public static Target connect(Cluster cluster, int count) throws Exception {
        List<Target> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(cluster.connect(count));
        }
        return new ManyTargets(all);
    }

    private <T> CompletableFuture<T> start(Function<Target, CompletableFuture<T>> operation) {
        Target client = idle.pollFirst();
        if (client == null) {
            throw new IllegalStateException(
                    "more than " + all.size() + " operations in flight (expected: one for each client)");
        }
        return operation.apply(client).whenComplete((result, failure) -> idle.addFirst(client));
    }

    @Override
    public CompletableFuture<?> register(String service, String id, byte[] payload) {
        return start(client -> client.register(service, id, payload));
    }

    @Override
    public CompletableFuture<?> update(String service, String id, byte[] payload) {
        return start(client -> client.update(service, id, payload));
    }

    @Override
    public CompletableFuture<?> lookupOne(String service, String id) {
        return start(client -> client.lookupOne(service, id));
    }

    @Override
    public CompletableFuture<Integer> lookupService(String service) {
        return start(client -> client.lookupService(service));
    }

    @Override
    public void close() {
        all.parallelStream().forEach(Target::close);
    }
}
