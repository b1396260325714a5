// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.load;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.Keyspace;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Registers 200 instances per second and takes up to 50 numbers per second from a keyspace. It records every
 * acknowledgement, so that a test can count lost registrations, numbers that were issued twice, and the longest time without
 * an acknowledgement. No write waits for another one, so only the registry can cause such a gap. The instances are removed
 * when the client is closed. Thread-safe.
 */
public final class AckedLoad implements AutoCloseable {
    /** The prefix of the service names. The instances are distributed over several services to keep their lists short. */
    private static final String SERVICE = "drill-";

    private static final int SERVICES = 10;
    private static final String KEYSPACE = "muster-drill";
    /** The width of the keyspace in bits. It leaves room for the epoch field, so that a restored cluster issues other numbers. */
    private static final int WIDTH = 128;

    private static final long MICROS_BETWEEN_WRITES = 5_000;
    private static final long MILLIS_BETWEEN_NUMBERS = 20;
    private static final int MAX_IN_FLIGHT = 10_000;

    private final MusterClient client;
    private final Keyspace keys;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledExecutorService taker = Executors.newSingleThreadScheduledExecutor();
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Queue<Long> times = new ConcurrentLinkedQueue<>();
    private final Set<Key> numbers = ConcurrentHashMap.newKeySet();
    private final AtomicLong duplicates = new AtomicLong();
    private final AtomicLong unacknowledged = new AtomicLong();
    private long written;

    /**
     * Starts the load.
     *
     * @throws MusterException if the keyspace cannot be created
     */
    public AckedLoad(MusterClient client) {
        this.client = client;
        client.keyspaces().create(KeyspaceSpec.of(KEYSPACE).width(WIDTH));
        this.keys = client.keyspace(KEYSPACE);
        var _ = timer.scheduleAtFixedRate(this::register, 0, MICROS_BETWEEN_WRITES, TimeUnit.MICROSECONDS);
        var unusedToo =
                taker.scheduleWithFixedDelay(this::takeNumber, 0, MILLIS_BETWEEN_NUMBERS, TimeUnit.MILLISECONDS);
    }

    /** The number of acknowledged registrations so far. */
    public long acknowledged() {
        return acknowledged.size();
    }

    /** The ids of the acknowledged registrations so far. */
    public Set<String> ids() {
        return Set.copyOf(acknowledged);
    }

    /** The number of writes that failed or whose outcome is unknown. */
    public long unacknowledged() {
        return unacknowledged.get();
    }

    /** The number of times that a number was issued again. */
    public long duplicates() {
        return duplicates.get();
    }

    /** Takes numbers with another client, for example of a restored cluster, and checks them for duplicates. */
    public void takeThrough(MusterClient other, int count) {
        try (Keyspace same = other.keyspace(KEYSPACE)) {
            recordIssued(same.nextSet(count));
        }
    }

    /** The longest time without an acknowledgement that ended after this value of {@link System#nanoTime}. */
    public Duration longestGapSince(long moment) {
        List<Long> sorted = times.stream().sorted().toList();
        long longest = 0;
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i) - moment > 0) {
                longest = Math.max(longest, sorted.get(i) - sorted.get(i - 1));
            }
        }
        return Duration.ofNanos(longest);
    }

    /**
     * Counts the ids that linearizable lookups do not find.
     *
     * @throws MusterException if a lookup fails
     */
    public static long missing(Collection<String> ids, MusterClient client) {
        Set<String> found = new HashSet<>();
        for (int i = 0; i < SERVICES; i++) {
            client.lookup(LookupQuery.of(SERVICE + i)
                            .namespace(SystemNames.NAMESPACE)
                            .withNotServing())
                    .instances()
                    .forEach(instance -> found.add(instance.id()));
        }
        return ids.stream().filter(id -> !found.contains(id)).count();
    }

    /** Starts no further requests. Returns whether all running ones were answered within the timeout. */
    public boolean stop(Duration timeout) {
        timer.shutdown();
        taker.shutdown();
        try {
            return timer.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    && taker.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    && inFlight.tryAcquire(MAX_IN_FLIGHT, timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops without waiting for answers. */
    @Override
    public void close() {
        timer.shutdownNow();
        taker.shutdownNow();
        keys.close();
    }

    private void register() {
        if (!inFlight.tryAcquire()) {
            return;
        }
        long number = written++;
        InstanceKey key = InstanceKey.of(SystemNames.NAMESPACE, SERVICE + number % SERVICES, "i-" + number);
        // Nobody connects to this endpoint.
        ServiceInstance instance = ServiceInstance.of(key).endpoint("none", "127.0.0.1", 1);
        var _ = client.writeAsync(Change.register(instance)).whenComplete((result, failure) -> {
            if (failure == null) {
                acknowledged.add(key.id());
                times.add(System.nanoTime());
            } else {
                unacknowledged.incrementAndGet();
            }
            inFlight.release();
        });
    }

    private void takeNumber() {
        try {
            recordIssued(keys.nextSet(1));
        } catch (MusterException e) {
            unacknowledged.incrementAndGet();
        }
    }

    private void recordIssued(KeySet set) {
        set.forEach(number -> duplicates.addAndGet(numbers.add(number) ? 0 : 1));
    }
}
