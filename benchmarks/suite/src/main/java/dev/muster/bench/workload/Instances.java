// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.system.Target;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A set of instances with 200 bytes of data each. They are numbered from 0 and distributed over services. Immutable.
 *
 * @param service the prefix of the names of the services
 * @param services the number of services
 * @param count the total number of instances
 */
record Instances(String service, int services, int count) {
    private static final int PAYLOAD_BYTES = 200;
    /** The maximum number of concurrent registrations in {@link #fill}. */
    private static final int MAX_IN_FLIGHT = 1000;

    private static final int MAX_SERVICES = 10_000;
    /** The approximate rate of registrations that all systems reach, for estimates. */
    private static final int REGISTERED_PER_SECOND = 5_000;

    /** Creates services with 100 instances each. If that were too many services, they get more instances. */
    static Instances inServices(String service, int count) {
        return new Instances(service, Math.min(MAX_SERVICES, count / 100), count);
    }

    /** Creates one service with this name. */
    static Instances ofOne(String service, int count) {
        return new Instances(service, 1, count);
    }

    /** Estimates how long the registration of {@code count} instances takes. */
    static Duration fillDuration(int count) {
        return Duration.ofSeconds(count / REGISTERED_PER_SECOND);
    }

    String service(long number) {
        return services == 1 ? service : service + "-" + number % services;
    }

    String id(long number) {
        return "i-" + number;
    }

    /** Returns the number of the instance with this id. */
    static int number(String id) {
        return Integer.parseInt(id, 2, id.length(), 10);
    }

    private static byte[] payload() {
        byte[] bytes = new byte[PAYLOAD_BYTES];
        Arrays.fill(bytes, (byte) 'x');
        return bytes;
    }

    /** Returns unique data, because a write that changes nothing creates no event. */
    static byte[] newPayload() {
        byte[] bytes = payload();
        byte[] text = Long.toString(System.nanoTime()).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(text, 0, bytes, 0, text.length);
        return bytes;
    }

    CompletableFuture<?> register(Target target, long number) {
        return target.register(service(number), id(number), payload());
    }

    /** Changes the data of an instance. Consecutive numbers select one instance after the other. */
    CompletableFuture<?> update(Target target, long number) {
        long instance = number % count;
        return target.update(service(instance), id(instance), newPayload());
    }

    CompletableFuture<?> lookupOne(Target target, long number) {
        return target.lookupOne(service(number), id(number));
    }

    /**
     * Registers all instances.
     *
     * @throws IllegalStateException if a registration fails; the cause is the first failure
     */
    void fill(Target target) throws InterruptedException {
        fill(target, 0, count);
    }

    /** Like {@link #fill(Target)}, with at most so many registrations in flight. */
    void fill(Target target, int inFlight) throws InterruptedException {
        for (int from = 0; from < count; from += inFlight) {
            fill(target, from, Math.min(count, from + inFlight));
        }
    }

    /**
     * Registers the instances from one number (inclusive) to another (exclusive).
     *
     * @throws IllegalStateException if a registration fails; the cause is the first failure
     */
    private void fill(Target target, int from, int to) throws InterruptedException {
        Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        AtomicReference<@Nullable Throwable> first = new AtomicReference<>();
        for (int i = from; i < to && first.get() == null; i++) {
            permits.acquire();
            var _ = register(target, i).whenComplete((result, failure) -> {
                if (failure != null) {
                    first.compareAndSet(null, failure);
                }
                permits.release();
            });
        }
        permits.acquire(MAX_IN_FLIGHT);
        Throwable failure = first.get();
        if (failure != null) {
            throw new IllegalStateException(
                    "not all instances from " + from + " to " + to + " were registered", failure);
        }
    }
}
