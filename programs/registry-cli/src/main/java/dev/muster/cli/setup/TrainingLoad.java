// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Creates load for {@code muster archive}, in which the JVM of the first node records the classes and methods that it
 * uses. Each node is the leader for a while, the first node last. Single-threaded.
 *
 * <p>JDK 25 compiles a method much later if it was not compiled in training. So the load covers what runs once for each command, for each
 * log entry, for each read barrier and for each connection.
 */
final class TrainingLoad {
    private static final String SERVICE = "training";
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MILLIS = 100;
    private static final int BATCHES = 120;
    private static final int IN_FLIGHT = 64;
    private static final int LONE_CALLS = 500;
    private static final int LOCKS = 100;
    private static final int CONNECTIONS = 40;

    private final MusterClient client;
    private final Consumer<Consumer<MusterClient>> withNewClient;

    /** {@code withNewClient} runs its argument with a client of the first node, and closes that client. */
    TrainingLoad(MusterClient client, Consumer<Consumer<MusterClient>> withNewClient) {
        this.client = client;
        this.withNewClient = withNewClient;
    }

    /**
     * Makes each node the leader under load, from the last to the first. Fails if one is not leader within a minute.
     */
    void run(List<String> nodes) throws InterruptedException {
        for (int i = nodes.size() - 1; i >= 0; i--) {
            transferLeadership(nodes.get(i));
            for (int round = 0; round < BATCHES; round++) {
                writeAndRead(nodes.get(i) + "-" + round);
            }
            withNewClient.accept(this::callOneByOne);
            for (int round = 0; round < LOCKS; round++) {
                client.lock("training", Duration.ofNanos(TIMEOUT_NANOS)).close();
            }
            for (int round = 0; round < CONNECTIONS; round++) {
                withNewClient.accept(TrainingLoad::registerAndWatch);
            }
        }
    }

    private void callOneByOne(MusterClient watcher) {
        try (ServiceView view = watcher.view(SERVICE)) {
            view.ready().join();
            for (int i = 0; i < LONE_CALLS; i++) {
                InstanceKey key = InstanceKey.of(SERVICE, "i-" + i % 8);
                client.writeAsync(Change.register(instance(key))).join();
                client.lookup(LookupQuery.of(SERVICE).id(key.id()));
            }
        }
    }

    private static void registerAndWatch(MusterClient member) {
        member.register(instance(InstanceKey.of(SERVICE, "member")));
        member.view(SERVICE).ready().join();
    }

    private static ServiceInstance instance(InstanceKey key) {
        return ServiceInstance.of(key).endpoint("grpc", "127.0.0.1", 9_000);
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
        String service = SERVICE + "-" + round;
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            calls.add(client.writeAsync(Change.register(instance(InstanceKey.of(service, "i-" + i)))));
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
