// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns before the credential of a client expires: {@link #FIRST_WARNING} before, and again each time that half of the
 * remaining time has passed. Confined to the event loop.
 */
final class CredentialExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialExpiry.class);

    static final Duration FIRST_WARNING = Duration.ofDays(14);
    private static final Duration LAST_WARNING = Duration.ofSeconds(10);
    /** The cap on the remaining time, because a nanosecond clock overflows after 292 years. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final EventLoop loop;
    private final Consumer<Duration> warning;
    private EventLoop.Timer timer = EventLoop.Timer.NONE;
    private long expiryNanos;
    /** The next warning is due when the credential's remaining lifetime falls to this value. */
    private Duration threshold = FIRST_WARNING;

    /** {@code warning} receives the remaining time. */
    CredentialExpiry(EventLoop loop, Consumer<Duration> warning) {
        this.loop = loop;
        this.warning = warning;
    }

    /** Logs the remaining time. */
    static void log(Duration remaining) {
        LOG.warn(
                "the token or certificate of this client expires in {}; the registry will then refuse the client and"
                        + " remove its instances (expected: a new one from an operator before that time)",
                remaining.toHours() > 48
                        ? remaining.toDays() + " days"
                        : remaining.toMinutes() > 120 ? remaining.toHours() + " hours" : remaining.toSeconds() + " s");
    }

    /** Records the time until the credential of the current stream expires; null if it does not expire. */
    void remains(@Nullable Duration remaining) {
        close();
        if (remaining == null) {
            threshold = FIRST_WARNING;
            return;
        }
        Duration time = remaining.compareTo(LONGEST) < 0 ? remaining : LONGEST;
        expiryNanos = loop.nanoTime() + time.toNanos();
        if (time.compareTo(threshold.multipliedBy(2)) > 0) {
            // The credential has been replaced since the last warning, so start over.
            threshold = FIRST_WARNING;
        }
        check();
    }

    void close() {
        timer.cancel();
    }

    private void check() {
        Duration remaining = Duration.ofNanos(expiryNanos - loop.nanoTime());
        if (remaining.compareTo(threshold) <= 0) {
            warning.accept(remaining);
            threshold = remaining.dividedBy(2);
        }
        if (threshold.compareTo(LAST_WARNING) >= 0) {
            timer = loop.schedule(remaining.minus(threshold), this::check);
        }
    }
}
