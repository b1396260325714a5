// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.testing.history.Tenure;
import dev.muster.testing.history.Tenure.End;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Follows for how long an application counts on a lock. Not thread-safe. */
final class Holding {
    private final ClientProcess process;
    private final String lock;
    private final long token;
    private final BooleanSupplier counted;
    private final long from;
    private Duration ttl;
    private long until;
    private long ended;
    private @Nullable End end;

    /** {@code counted} tells whether the application counts on the lock at the moment. */
    Holding(ClientProcess process, String lock, long token, Duration ttl, BooleanSupplier counted) {
        this.process = process;
        this.lock = lock;
        this.token = token;
        this.ttl = ttl;
        this.counted = counted;
        this.from = process.now();
        this.until = from;
        Observations observations = process.stage.observations;
        // This is the moment at which an earlier holder must not count on the lock any more.
        observations.holdings.stream().filter(other -> other.lock.equals(lock)).forEach(Holding::sample);
        observations.holdings.add(this);
        observations.addSampler(() -> {
            sample();
            return !hasEnded();
        });
        process.onKill(() -> end(End.LEFT));
    }

    /** Records that the lock may get a lease of this length. */
    void keptFor(Duration time) {
        ttl = time.compareTo(ttl) > 0 ? time : ttl;
    }

    /** Records the end. Only the first one counts. */
    void end(End how) {
        sample();
        if (end == null) {
            end = how;
            ended = process.now();
        }
    }

    boolean hasEnded() {
        return end != null;
    }

    Tenure tenure() {
        return new Tenure(
                process.name(),
                lock,
                token,
                from,
                until,
                end == null ? process.now() : ended,
                end == null ? End.LEFT : end,
                ttl);
    }

    private void sample() {
        if (end == null && !process.isKilled() && counted.getAsBoolean()) {
            until = process.now();
        }
    }
}
