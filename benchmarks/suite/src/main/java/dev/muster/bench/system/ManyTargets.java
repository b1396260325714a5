// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Distributes operations evenly over several clients. Thread-safe. */
public final class ManyTargets implements Target {
    private final List<Target> all;
    private final AtomicInteger next = new AtomicInteger();

    private ManyTargets(List<Target> all) {
        this.all = all;
    }

    /** Connects this number of clients. */
    public static Target connect(Cluster cluster, int count) throws Exception {
        List<Target> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(cluster.connect(count));
        }
        return new ManyTargets(all);
    }

    private Target next() {
        return all.get(Math.floorMod(next.getAndIncrement(), all.size()));
    }

    @Override
    public CompletableFuture<?> register(String service, String id, byte[] payload) {
        return next().register(service, id, payload);
    }

    @Override
    public CompletableFuture<?> update(String service, String id, byte[] payload) {
        return next().update(service, id, payload);
    }

    @Override
    public CompletableFuture<?> lookupOne(String service, String id) {
        return next().lookupOne(service, id);
    }

    @Override
    public CompletableFuture<Integer> lookupService(String service) {
        return next().lookupService(service);
    }

    @Override
    public void close() {
        all.parallelStream().forEach(Target::close);
    }
}
