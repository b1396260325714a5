// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Creates load for {@code muster archive}, in which the JVM of the first node records the classes and methods that it
 * uses. Each node is the leader for a while, the first node last. Single-threaded.
 */
final class Training {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MILLIS = 100;
    private static final int ROUNDS = 200;
    private static final int IN_FLIGHT = 64;

    private final MusterClient client;

    Training(MusterClient client) {
        this.client = client;
    }

    /**
     * Makes each node the leader under load, from the last to the first. Fails if one is not leader within a minute.
     */
    void run(List<String> nodes) throws InterruptedException {
        for (int i = nodes.size() - 1; i >= 0; i--) {
            transferLeadership(nodes.get(i));
            for (int round = 0; round < ROUNDS; round++) {
                writeAndRead(nodes.get(i) + "-" + round);
            }
        }
    }

    private void transferLeadership(String node) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                client.cluster().transferLeadership(node);
                return;
            } catch (MusterException notYet) {
                if (System.nanoTime() - start > TIMEOUT_NANOS) {
                    throw notYet;
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private void writeAndRead(String round) {
        String service = "training-" + round;
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            calls.add(client.writeAsync(Change.register(
                    ServiceInstance.of(InstanceKey.of(service, "i-" + i)).endpoint("grpc", "127.0.0.1", 9_000))));
        }
        calls.forEach(CompletableFuture::join);
        calls.clear();
        for (int i = 0; i < IN_FLIGHT; i++) {
            InstanceKey key = InstanceKey.of(service, "i-" + i);
            calls.add(client.lookupAsync(LookupQuery.of(service)));
            calls.add(client.lookupAsync(LookupQuery.of(service).id(key.id())));
            calls.add(client.writeAsync(Change.update(key, InstanceUpdate.none().metadata(Map.of("round", round)))));
        }
        calls.forEach(CompletableFuture::join);
    }
}
