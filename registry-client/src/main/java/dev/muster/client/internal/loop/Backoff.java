// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Computes the pause before a retry: exponential backoff with full jitter.
 *
 * <p>The first retry is immediate. Later pauses are random, up to a ceiling that doubles from 20 ms to 1 s. The
 * randomness keeps clients that failed together from returning together. The ceiling doubles only after every known
 * node has been tried once more: during a leader election all nodes refuse immediately, and that is no more information
 * than one refusal. Confined to the event loop.
 */
public final class Backoff {
    static final Duration MIN_CEILING = Duration.ofMillis(20);
    static final Duration MAX_CEILING = Duration.ofSeconds(1);

    private final RandomGenerator random;
    private final IntSupplier nodeCount;
    private int failures;

    /** {@code nodeCount} returns how many nodes are tried in turn; 1 if the target is fixed. */
    public Backoff(RandomGenerator random, IntSupplier nodeCount) {
        this.random = random;
        this.nodeCount = nodeCount;
    }

    /** Records a failure and returns the pause before the next attempt. */
    public Duration next() {
        int before = failures++;
        if (before == 0) {
            return Duration.ZERO;
        }
        int doublings = Math.min((before - 1) / nodeCount.getAsInt(), 10);
        long ceiling = Math.min(MIN_CEILING.toNanos() << doublings, MAX_CEILING.toNanos());
        return Duration.ofNanos(random.nextLong(ceiling + 1));
    }

    /** Records a success. */
    public void reset() {
        failures = 0;
    }
}
