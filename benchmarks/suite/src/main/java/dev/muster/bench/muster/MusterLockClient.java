// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.LockClient;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import java.time.Duration;

/** The locks of the Java client, with the default ttl. */
final class MusterLockClient implements LockClient {
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private final MusterClient client;

    MusterLockClient(MusterClient client) {
        this.client = client;
    }

    @Override
    public Contender contender(String lock) {
        return () -> {
            MusterLock held = client.lock(lock, MAX_WAIT);
            return new Grant(held.token(), held);
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
