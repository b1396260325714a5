// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.reserved.AutomaticKey;
import dev.muster.v1.Header;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Creates the idempotency keys of direct writes (writes outside the session). Each key contains the newest registry position (epoch and
 * revision) that the client has seen in a response. Confined to the event loop.
 */
final class IdempotencyKeyGenerator {
    /**
     * How long the cached position and feature level are used. A key with an older position expires sooner in the registry, and the
     * feature level may have been raised since.
     */
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final LongSupplier nanos;
    private final RandomGenerator random;
    private Header position = Header.getDefaultInstance();
    private int featureLevel;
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

    /** Returns a new key; empty unless the cluster is known to support automatic keys. */
    Optional<AutomaticKey> next() {
        return needsStatus() || !isSupported()
                ? Optional.empty()
                : Optional.of(new AutomaticKey(
                        position.getEpochId(), position.getRevision(), Long.toHexString(random.nextLong())));
    }

    /** Learns the position from any response, and the feature level from a status. */
    void observe(Object response) {
        Header header = ClusterIdentityCheck.header(response);
        if (header.getEpochId() == 0) {
            return;
        }
        if (header.getEpochId() != position.getEpochId()) {
            // A new epoch resets both the position and the feature level. Within an epoch they only rise, but a restore
            // can lower them.
            position = header;
            featureLevel = 0;
            validUntil = nanos.getAsLong();
        } else if (header.getRevision() > position.getRevision()) {
            position = header;
        }
        if (response instanceof StatusResponse status) {
            featureLevel = Math.max(featureLevel, status.getFeatureLevel());
        }
        if (response instanceof StatusResponse || isSupported()) {
            validUntil = nanos.getAsLong() + MAX_AGE.toNanos();
        }
    }

    private boolean isSupported() {
        return featureLevel >= AutomaticKey.FEATURE_LEVEL;
    }
}
