// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Measures the use of a keyspace, and decides when and by how much its reserve is refilled. The measurement covers only
 * seconds, so that the reserve follows a rising load at once. After a peak the stock simply lasts longer. A default
 * reserve is also limited by what the process has used, because a short job would otherwise waste ten minutes of its
 * peak rate. Confined to the event loop.
 */
final class ReserveSizing {
    /** The largest set that the registry issues for a reserve. */
    static final int MAX_SIZE = 1 << 30;

    static final int MAX_SETS = 256;
    static final Duration SCARCITY_PAUSE = Duration.ofSeconds(5);

    private static final Duration DEFAULT_RESERVE = Duration.ofMinutes(10);
    private static final int MAX_TIMES_USED = 10;
    /** The initial reserve of a server, so that it has numbers even if it is idle when an outage begins. */
    private static final int SERVER_SIZE = 1_000;
    /**
     * The number of process starts for which the remaining numbers of a keyspace have to last. This limits the initial size of the
     * reserve, because each start can waste that many numbers.
     */
    private static final int SERVER_STARTS = 100_000;

    private static final double REFILL_BELOW = 0.9;
    private static final long MIN_WINDOW_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_WINDOW_NANOS = Duration.ofSeconds(5).toNanos();

    private final long reserveNanos;
    private final boolean isDefault;
    private int initialSize;
    private KeyStock.Level level = new KeyStock.Level(0, 0, 0);
    private long measuredNanos;
    private long windowNanos;
    /** The numbers taken in the measurement window. Starts at -1, because the first number says nothing about a rate. */
    private double takenInWindow = -1;

    private long scarceNanos;
    private long stockWhenScarce = Long.MAX_VALUE;

    /** Creates a sizing for a reserve that lasts this long; null selects the default. */
    ReserveSizing(@Nullable Duration reserve) {
        reserveNanos = Objects.requireNonNullElse(reserve, DEFAULT_RESERVE).toNanos();
        isDefault = reserve == null;
        initialSize = reserveNanos == 0 ? 1 : KeySetSizing.MIN_SIZE;
    }

    /**
     * Raises the initial size of the reserve towards {@link #SERVER_SIZE}, as far as the keyspace's remaining numbers allow. Does nothing
     * if the application has asked for a shorter reserve than the default.
     */
    void sizeForServer(BigInteger remaining) {
        if (reserveNanos >= DEFAULT_RESERVE.toNanos()) {
            BigInteger affordable = remaining.divide(BigInteger.valueOf(SERVER_STARTS));
            initialSize = Math.max(
                    initialSize, affordable.min(BigInteger.valueOf(SERVER_SIZE)).intValue());
        }
    }

    /**
     * Updates the measured consumption from the current counts of the stock. Time with an empty stock does not count, because nobody
     * could take a number then.
     */
    void measure(KeyStock.Level next, long nowNanos) {
        takenInWindow += (double) (next.taken() - level.taken());
        if (level.remaining() > 0) {
            windowNanos += nowNanos - measuredNanos;
        }
        if (windowNanos > MAX_WINDOW_NANOS) {
            takenInWindow *= (double) MAX_WINDOW_NANOS / windowNanos;
            windowNanos = MAX_WINDOW_NANOS;
        }
        level = next;
        measuredNanos = nowNanos;
    }

    /** Returns how many numbers to request, based on the last measurement; 0 if no request is needed now. */
    int wanted() {
        double use = takenInWindow * reserveNanos / Math.max(MIN_WINDOW_NANOS, windowNanos);
        double limit = isDefault ? (double) MAX_TIMES_USED * level.taken() : Double.POSITIVE_INFINITY;
        long target = Math.max(initialSize, (long) Math.min(use, limit));
        long stock = level.remaining();
        boolean pauses = stock > stockWhenScarce / 2 && measuredNanos - scarceNanos < SCARCITY_PAUSE.toNanos();
        boolean isFull = stock >= target * REFILL_BELOW || level.sets() >= MAX_SETS;
        return pauses || isFull ? 0 : (int) Math.min(MAX_SIZE, target - stock);
    }

    /**
     * Records that the registry issued fewer numbers than requested. Refills then pause for {@link #SCARCITY_PAUSE}, or until half of the
     * stock is used if that is sooner.
     */
    void gotLess() {
        scarceNanos = measuredNanos;
        stockWhenScarce = level.remaining();
    }
}
