// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.client.Keyspace;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Clients that take numbers of one keyspace, each on its own thread. Not thread-safe. */
public final class NumberTakers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /**
     * The pause between two numbers of a client. It is short enough for several key sets per test, and each key set
     * lasts for several numbers.
     */
    private static final Duration PAUSE = Duration.ofMillis(1);

    private final List<Taker> takers = new ArrayList<>();

    /** Starts one thread per client. The caller closes the clients. */
    public static NumberTakers start(List<MusterClient> clients, String keyspace) {
        NumberTakers all = new NumberTakers();
        clients.forEach(client -> all.takers.add(new Taker(client.keyspace(keyspace))));
        all.takers.forEach(taker -> taker.thread.start());
        return all;
    }

    /** Waits until each client has taken this many further numbers. */
    public NumberTakers awaitMore(int count) {
        List<Long> targets =
                takers.stream().map(taker -> taker.count.get() + count).toList();
        await("each client takes " + count + " further numbers").atMost(TIMEOUT).until(() -> {
            for (int i = 0; i < takers.size(); i++) {
                if (takers.get(i).count.get() < targets.get(i)) {
                    return false;
                }
            }
            return true;
        });
        return this;
    }

    /** Stops the threads. Returns the numbers of each client in the order in which it received them. */
    public List<List<Long>> stop() {
        takers.forEach(taker -> taker.stopped = true);
        for (Taker taker : takers) {
            await("a thread ends").atMost(TIMEOUT).until(() -> !taker.thread.isAlive());
        }
        return takers.stream().map(taker -> taker.numbers).toList();
    }

    @Override
    public void close() {
        stop();
    }

    /** Takes numbers in a loop and retries after errors. */
    private static final class Taker implements Runnable {
        private final Keyspace keyspace;
        private final List<Long> numbers = new ArrayList<>();
        private final AtomicLong count = new AtomicLong();
        private final Thread thread = new Thread(this, "taker");
        private volatile boolean stopped;

        Taker(Keyspace keyspace) {
            this.keyspace = keyspace;
            thread.setDaemon(true);
        }

        @Override
        public void run() {
            while (!stopped) {
                try {
                    numbers.add(keyspace.nextLong());
                    count.incrementAndGet();
                } catch (MusterException refused) {
                    // No number was issued. The loop retries.
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
