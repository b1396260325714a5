// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.reserved.AutomaticKey;
import dev.muster.v1.Header;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Creates the idempotency keys of direct writes (writes outside the session). Each key contains the newest registry position (epoch and
 * revision) that the client has seen in a response. Confined to the event loop.
 */
final class IdempotencyKeyGenerator {
    /** How long the cached position is used. A key with an older position expires sooner in the registry. */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final LongSupplier nanos;
    private final RandomGenerator random;
    private Header position = Header.getDefaultInstance();
    private long validUntil;

    IdempotencyKeyGenerator(LongSupplier nanos, RandomGenerator random) {
        this.nanos = nanos;
        this.random = random;
        this.validUntil = nanos.getAsLong();
    }

    /** Whether a node's status has to be fetched before the next key can be created. */
    boolean needsStatus() {
        return validUntil - nanos.getAsLong() <= 0;
    }

    /** Returns a new key; empty without a recent position. */
    Optional<AutomaticKey> next() {
        return needsStatus()
                ? Optional.empty()
                : Optional.of(new AutomaticKey(
                        position.getEpochId(), position.getRevision(), Long.toHexString(random.nextLong())));
    }

    /** Learns the position from any response. */
    void observe(Object response) {
        Header header = ClusterIdentityCheck.header(response);
        if (header.getEpochId() == 0) {
            return;
        }
        if (header.getEpochId() != position.getEpochId() || header.getRevision() > position.getRevision()) {
            position = header;
        }
        validUntil = nanos.getAsLong() + MAX_AGE.toNanos();
    }
}
