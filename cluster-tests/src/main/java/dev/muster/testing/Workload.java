// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Writers that register instances with new ids and deregister every fifth one, until they are stopped. Each writer has
 * one write in flight. Records all outcomes. Thread-safe.
 */
public final class Workload implements AutoCloseable {
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final int SERVICES = 16;
    private static final int DEREGISTER_INTERVAL = 5;
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final MusterClient client;
    private final WriteOutcomes outcomes;
    private final List<Thread> writers = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean running = true;

    private Workload(MusterClient client, WriteOutcomes outcomes) {
        this.client = client;
        this.outcomes = outcomes;
    }

    static Workload start(MusterClient client, WriteOutcomes outcomes, int writers) {
        Workload workload = new Workload(client, outcomes);
        for (int i = 0; i < writers; i++) {
            Writer writer = workload.new Writer(NUMBERS.incrementAndGet());
            Thread thread = new Thread(writer::write, "writer-" + writer.number);
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((dead, failure) -> workload.failures.add(failure));
            workload.writers.add(thread);
        }
        workload.writers.forEach(Thread::start);
        return workload;
    }

    /** Waits until this many further writes are acknowledged. */
    public Workload awaitMore(int writes) {
        int target = outcomes.acknowledged() + writes;
        await(writes + " further acknowledged writes")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> outcomes.acknowledged() >= target);
        return this;
    }

    /** Waits for the writes in flight and starts no further ones. Idempotent. */
    public void stop() {
        running = false;
        await("the writers stop")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> writers.stream().noneMatch(Thread::isAlive));
        failures.forEach(failure -> {
            throw new AssertionError("a writer threw an unexpected exception", failure);
        });
    }

    @Override
    public void close() {
        running = false;
        writers.forEach(Thread::interrupt);
    }

    /** The loop of one thread. */
    private final class Writer {
        final int number;
        private final Deque<InstanceKey> own = new ArrayDeque<>();
        private int count;

        Writer(int number) {
            this.number = number;
        }

        void write() {
            while (running) {
                count++;
                InstanceKey oldest = count % DEREGISTER_INTERVAL == 0 ? own.poll() : null;
                boolean done = oldest == null ? register(nextKey()) : deregister(oldest);
                LockSupport.parkNanos((done ? PAUSE : PAUSE_AFTER_FAILURE).toNanos());
            }
        }

        private InstanceKey nextKey() {
            return InstanceKey.of("load-" + (number + count) % SERVICES, "w" + number + "-" + count);
        }

        private boolean register(InstanceKey key) {
            long start = System.nanoTime();
            try {
                WriteResult result =
                        client.write(Change.register(ServiceInstance.of(key).endpoint("grpc", "10.0.0.1", 8080)));
                outcomes.registered(key, start, result.position().revision());
                own.add(key);
                return true;
            } catch (MusterException e) {
                if (e.fate() == Fate.NOT_APPLIED) {
                    outcomes.refused(key);
                } else {
                    outcomes.unknown(key);
                }
                return false;
            }
        }

        private boolean deregister(InstanceKey key) {
            long start = System.nanoTime();
            try {
                WriteResult result = client.write(Change.deregister(key));
                outcomes.deregistered(key, start, result.position().revision());
                return true;
            } catch (MusterException e) {
                if (e.fate() == Fate.NOT_APPLIED) {
                    own.add(key);
                } else {
                    outcomes.unknown(key);
                }
                return false;
            }
        }
    }
}
