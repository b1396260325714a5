// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.Keyspace;
import dev.muster.client.internal.keyspace.PrefetchedKeys.Wait;
import java.time.Duration;
import java.util.Objects;

/**
 * The keyspace that {@link Keyspace#failFast} returns: it fails at once if no number is left during a long outage. Callers that use the
 * underlying keyspace directly still wait for their full timeout. Thread-safe.
 */
final class FailFastKeys implements Keyspace {
    private final PrefetchedKeys keys;
    private final Wait usual;

    FailFastKeys(PrefetchedKeys keys, Duration timeout) {
        this.keys = keys;
        this.usual = new Wait(timeout, true);
    }

    @Override
    public String name() {
        return keys.name();
    }

    @Override
    public Key next() {
        return keys.next(usual);
    }

    @Override
    public Key next(Duration timeout) {
        return keys.next(new Wait(Objects.requireNonNull(timeout, "timeout"), true));
    }

    @Override
    public void prefetch() {
        keys.prefetch(usual);
    }

    @Override
    public KeySet nextSet(int size) {
        return keys.nextSet(size);
    }

    @Override
    public Keyspace failFast() {
        return this;
    }

    @Override
    public void close() {
        keys.close();
    }
}
