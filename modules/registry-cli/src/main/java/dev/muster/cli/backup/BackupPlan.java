// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.config.Values;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How often regular backups are saved, and what happens to them. Filled by picocli. */
final class BackupPlan {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofDays(365);
    private static final int MAX_KEPT = 10_000;

    private static final int RETRIES_PER_INTERVAL = 10;
    private static final Duration MIN_RETRY = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY = Duration.ofMinutes(10);

    private static final Duration MAX_PROGRAM_TIME = Duration.ofHours(1);
    /** With shorter intervals, a round may take longer than one, so that a busy machine raises no false alarm. */
    private static final Duration MIN_ROUND_TIME = Duration.ofMinutes(1);
    /** The alert MusterBackupTooOld waits as long. */
    private static final Duration MAX_DELAY = Duration.ofHours(2);

    @Option(
            names = "--every",
            paramLabel = "DURATION",
            defaultValue = "24h",
            description = "The time between two backups, 1s to 365d. Default: 24h")
    private Duration every = Duration.ofHours(24);

    @Option(
            names = "--keep",
            paramLabel = "COUNT",
            defaultValue = "30",
            description = "The number of backups to keep. Default: 30")
    private int keep = 30;

    @Option(
            names = "--then",
            paramLabel = "PROGRAM",
            description =
                    "A program that copies each backup elsewhere. Its argument is the path of the backup. It may run for "
                            + "an hour, or for the time between two backups if that is shorter.")
    private @Nullable Path then;

    /** Returns whether backups can be saved at this interval. */
    static boolean isInterval(Duration interval) {
        return interval.compareTo(MIN_INTERVAL) >= 0 && interval.compareTo(MAX_INTERVAL) <= 0;
    }

    /** Returns from which age on the newest backup is too old. Leaves time to save and copy the next one. */
    static Duration maxAge(Duration interval) {
        return interval.plus(min(max(interval, MIN_ROUND_TIME), MAX_DELAY));
    }

    /** @throws CliException if a value is invalid */
    void validate() {
        if (!isInterval(every)) {
            throw new CliException(ExitCode.INVALID, "--every: " + Values.text(every) + " (expected: 1s to 365d)");
        }
        if (keep < 1 || keep > MAX_KEPT) {
            throw new CliException(ExitCode.INVALID, "--keep: " + keep + " (expected: 1 to " + MAX_KEPT + ")");
        }
        program()
                .filter(program -> Files.isDirectory(program) || !Files.isExecutable(program))
                .ifPresent(program -> {
                    throw new CliException(
                            ExitCode.INVALID,
                            "--then: " + program + " (expected: the path of a program that can be executed)");
                });
    }

    Duration every() {
        return every;
    }

    int keep() {
        return keep;
    }

    /** Returns the absolute path of the program that receives each backup. */
    Optional<Path> program() {
        return Optional.ofNullable(then).map(Path::toAbsolutePath);
    }

    /** Returns how long the program may run. */
    Duration programTime() {
        return min(every, MAX_PROGRAM_TIME);
    }

    /** Returns after which time a round is reported as hanging. */
    Duration roundTime() {
        return max(every, MIN_ROUND_TIME);
    }

    /** Returns the pause after a failure. */
    Duration retry() {
        return min(max(every.dividedBy(RETRIES_PER_INTERVAL), MIN_RETRY), MAX_RETRY);
    }

    /** Returns the time until the next backup is due: zero or less if it is due now. */
    Duration untilDue(Instant newest, Instant now) {
        // A clock that was wrong for a while must not delay the next backup.
        return newest.isAfter(now) ? Duration.ZERO : Duration.between(now, newest.plus(every));
    }

    /** Returns the options for another command with the same plan. */
    List<String> arguments() {
        List<String> arguments =
                new ArrayList<>(List.of("--every", Values.text(every), "--keep", Integer.toString(keep)));
        program().ifPresent(program -> arguments.addAll(List.of("--then", program.toString())));
        return arguments;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
