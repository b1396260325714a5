// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.testing.history.History;
import dev.muster.testing.history.LockHistory;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** A client that competes with others for a lock, holds it for a while, and releases it. Not thread-safe. */
final class LockClient {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(5);
    private static final int MAX_POLLS = 100;

    private final String name;
    private final MusterClient client;
    private final String lock;
    private final History history;
    private final Random random;

    LockClient(String name, MusterClient client, String lock, History history, Random random) {
        this.name = name;
        this.client = client;
        this.lock = lock;
        this.history = history;
        this.random = random;
    }

    /** Acquires the lock and holds it for up to half a second, if no other client holds it for too long. */
    void lock() {
        try (MusterLock acquired =
                client.lock(LockRequest.of(lock).maxWait(MAX_WAIT).ttl(TTL))) {
            if (!acquired.isHeld()) {
                return;
            }
            long from = System.nanoTime();
            long until = from;
            for (int polls = random.nextInt(MAX_POLLS); polls > 0; polls--) {
                long before = System.nanoTime();
                if (!acquired.isHeld()) {
                    break;
                }
                until = before;
                LockSupport.parkNanos(POLL.toNanos());
            }
            // The first check may have been the last one that succeeded.
            if (until > from) {
                history.add(new LockHistory(name, lock, acquired.token(), from, until));
            }
        } catch (MusterException e) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
