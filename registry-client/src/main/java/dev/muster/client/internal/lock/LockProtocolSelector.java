// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.internal.lock.hold.AcquireParameters;
import dev.muster.client.internal.lock.hold.Attempt;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.lock.legacy.WatchingAttempt;
import dev.muster.client.internal.lock.service.QueuedAttempt;
import dev.muster.client.internal.view.LiveView;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates attempts to acquire a lock, with the lock service or with the legacy protocol. If the cluster lacks the lock service, this
 * class remembers that for a while. Confined to the event loop.
 */
final class LockProtocolSelector {
    static final Duration MEMORY = Duration.ofSeconds(10);

    private final LockContext client;
    private final Supplier<UUID> contenders;
    private final Function<String, LiveView> views;
    private long legacyUntil;

    LockProtocolSelector(LockContext client, Supplier<UUID> contenders, Function<String, LiveView> views) {
        this.client = client;
        this.contenders = contenders;
        this.views = views;
        this.legacyUntil = client.loop().nanoTime();
    }

    boolean mayHaveService() {
        return client.loop().nanoTime() - legacyUntil >= 0;
    }

    /** Records that a node has refused a call of the lock service as unsupported. */
    void serviceMissing() {
        legacyUntil = client.loop().nanoTime() + MEMORY.toNanos();
    }

    Attempt service(AcquireParameters parameters) {
        return new QueuedAttempt(parameters, contenders.get().toString(), client);
    }

    Attempt legacy(AcquireParameters parameters) {
        return new WatchingAttempt(parameters, client, views.apply(parameters.name()));
    }
}
