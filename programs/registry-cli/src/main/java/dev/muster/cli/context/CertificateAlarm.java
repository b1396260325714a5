// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.tls.CertificateExpiry;
import dev.muster.tls.TlsFiles;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Warns when the certificate of a running command expires. The nodes then just close its connections, which looks like an outage. Used by
 * one timer task at a time.
 */
final class CertificateAlarm implements Runnable {
    /** The check interval. Shorter than the time in which a command loses a lock or a registration with the default TTL. */
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final Function<Instant, Optional<String>> problemAt;
    private final InstantSource clock;
    private final Consumer<String> warn;
    private final Executor later;

    /**
     * The time of the previous check. Only a later expiry is reported: a command that starts with an expired certificate reports that
     * itself.
     */
    private Instant lastCheck;

    CertificateAlarm(
            Function<Instant, Optional<String>> problemAt, InstantSource clock, Consumer<String> warn, Executor later) {
        this.problemAt = problemAt;
        this.clock = clock;
        this.lastCheck = clock.instant();
        this.warn = warn;
        this.later = later;
    }

    /**
     * Checks the TLS files periodically on a daemon thread, until the process ends. The first check is delayed, so a short command
     * does not pay for reading the files.
     */
    static void start(TlsFiles files, Consumer<String> warn) {
        Executor later = CompletableFuture.delayedExecutor(INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        later.execute(new CertificateAlarm(
                time -> CertificateExpiry.problem(files, time), InstantSource.system(), warn, later));
    }

    @Override
    public void run() {
        Instant now = clock.instant();
        problemAt
                .apply(now)
                .filter(problem -> problemAt.apply(lastCheck).isEmpty())
                .ifPresent(warn);
        lastCheck = now;
        later.execute(this);
    }
}
