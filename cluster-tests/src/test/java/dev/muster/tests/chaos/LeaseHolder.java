// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import dev.muster.testing.chaos.ClientThreads;
import dev.muster.testing.history.History;
import dev.muster.testing.history.LeaseHistory;
import dev.muster.testing.history.LeaseHistory.KeepAlive;
import dev.muster.testing.history.LeaseHistory.Lookup;
import dev.muster.tests.RawNode;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegisterRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Renews a lease for a while, stops, and observes when its instance disappears. Calls the gRPC services directly, so
 * that the time and the outcome of each keep-alive are known. Not thread-safe.
 */
final class LeaseHolder {
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final long TIMEOUT_MILLIS = 600;
    private static final int MAX_KEEP_ALIVES = 20;

    /** After a restart of a majority, a lease may stay for a minute. Further leases are observed meanwhile. */
    private static final int MAX_LOOKUPS = 50;

    private final String name;
    private final List<RawNode> nodes;
    private final History history;
    private final ClientThreads threads;
    private final Random random;
    private final List<LeaseHistory> lasting = new ArrayList<>();
    private int count;

    LeaseHolder(String name, List<RawNode> nodes, History history, ClientThreads threads, Random random) {
        this.name = name;
        this.nodes = nodes;
        this.history = history;
        this.threads = threads;
        this.random = random;
    }

    /** Observes one lease from its grant until its instance is gone or the run ends. One that lasts gets a lookup in each further call. */
    void observeLease() {
        lasting.removeIf(this::hasEnded);
        count++;
        String service = name + "-" + count;
        List<KeepAlive> keepAlives = new ArrayList<>();
        List<Lookup> lookups = new ArrayList<>();
        long granted = System.nanoTime();
        Optional<Long> lease = tryCall(() -> grant(service));
        if (lease.isEmpty()) {
            return;
        }
        keepAlives.add(new KeepAlive(granted, System.nanoTime(), true));
        int remainingKeepAlives = random.nextInt(MAX_KEEP_ALIVES);
        boolean present = true;
        while (present && lookups.size() < MAX_LOOKUPS && !threads.isStopped()) {
            if (remainingKeepAlives-- > 0) {
                keepAlives.add(keepAlive(lease.get()));
            }
            long start = System.nanoTime();
            Optional<Boolean> found = tryCall(() -> lookup(service));
            if (found.isPresent()) {
                present = found.get();
                lookups.add(new Lookup(start, System.nanoTime(), present));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        LeaseHistory observed = new LeaseHistory(service, TTL, keepAlives, lookups);
        history.add(observed);
        if (present) {
            lasting.add(observed);
        }
    }

    private boolean hasEnded(LeaseHistory lease) {
        long start = System.nanoTime();
        Optional<Boolean> found = tryCall(() -> lookup(lease.key()));
        found.ifPresent(present -> history.add(new LeaseHistory(
                lease.key(), TTL, lease.keepAlives(), List.of(new Lookup(start, System.nanoTime(), present)))));
        return !found.orElse(true);
    }

    /** Grants a lease and registers an instance under it. */
    private Long grant(String service) {
        RawNode node = anyNode();
        long lease = node.leases()
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .grant(GrantLeaseRequest.newBuilder()
                        .setTtlMillis((int) TTL.toMillis())
                        .build())
                .getLease();
        var _ = node.registry()
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .register(RegisterRequest.newBuilder()
                        .setLease(lease)
                        .setInstance(Instance.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService(service)
                                        .setId("i"))
                                .addEndpoints(Endpoint.newBuilder()
                                        .setName("grpc")
                                        .setProtocol("grpc")
                                        .setHost("10.0.0.1")
                                        .setPort(8080)))
                        .build());
        return lease;
    }

    private KeepAlive keepAlive(long lease) {
        long sent = System.nanoTime();
        Optional<Boolean> known = tryCall(() -> anyNode()
                .leases()
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .keepAlive(KeepAliveRequest.newBuilder().addLeases(lease).build())
                .getUnknownList()
                .isEmpty());
        return new KeepAlive(sent, System.nanoTime(), known.orElse(false));
    }

    private Boolean lookup(String service) {
        return anyNode()
                        .registry()
                        .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .lookup(LookupRequest.newBuilder().setService(service).build())
                        .getInstancesCount()
                > 0;
    }

    private RawNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static <T> Optional<T> tryCall(java.util.function.Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }
}
