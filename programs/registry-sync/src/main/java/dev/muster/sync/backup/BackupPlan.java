// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Kind;
import dev.muster.config.ValueParsers;
import dev.muster.config.system.BackupIntervals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** How often regular backups are saved, and what happens to them. {@code program} receives each backup. Immutable. */
public record BackupPlan(Duration every, int keep, Optional<Path> program) {
    private static final int MAX_KEPT = 10_000;

    /** How many backups after changes are kept in addition to the scheduled ones. */
    static final int KEPT_AFTER_CHANGES = 3;
    /**
     * The minimum time between two backups that are triggered by changes. It limits the load and the number of copies
     * during a flood of changes. A change is promised to be in a backup within a minute, which leaves 30 s to notice
     * and save it.
     */
    static final Duration CHANGE_GAP = Duration.ofSeconds(30);

    private static final int RETRIES_PER_INTERVAL = 10;
    private static final Duration MIN_RETRY = Duration.ofSeconds(1);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(10);
    private static final Duration MAX_RETRY = Duration.ofMinutes(10);

    private static final Duration MAX_PROGRAM_TIME = Duration.ofHours(1);

    /** @throws IllegalArgumentException if a value is invalid */
    public BackupPlan {
        if (!BackupIntervals.isValid(every)) {
            throw new IllegalArgumentException("--every: " + ValueParsers.text(every) + " (expected: 1s to 365d)");
        }
        if (keep < 1 || keep > MAX_KEPT) {
            throw new IllegalArgumentException("--keep: " + keep + " (expected: 1 to " + MAX_KEPT + ")");
        }
        if (program.isPresent() && (Files.isDirectory(program.get()) || !Files.isExecutable(program.get()))) {
            throw new IllegalArgumentException(
                    "--then: " + program.get() + " (expected: the path of a program that can be executed)");
        }
    }

    /** Returns how long the program may run. */
    Duration programTime() {
        return min(every, MAX_PROGRAM_TIME);
    }

    /** Returns the time after which a round is reported as hanging. */
    public Duration roundTime() {
        return max(every, BackupIntervals.MIN_ROUND_TIME);
    }

    /**
     * Returns the exponential backoff after this number of consecutive failures. It starts short, because the first
     * failure is often only a failover or a busy host.
     */
    Duration retry(int failures) {
        Duration longest = min(max(every.dividedBy(RETRIES_PER_INTERVAL), MIN_RETRY), MAX_RETRY);
        return min(FIRST_RETRY.multipliedBy(1L << Math.min(failures - 1, Integer.SIZE)), longest);
    }

    /** Returns the time until the next backup is due: zero or less if it is due now. */
    Duration untilDue(Instant newest, Instant now) {
        // A future backup time is ignored: a clock that was wrong for a while must not delay the next backup.
        return newest.isAfter(now) ? Duration.ZERO : Duration.between(now, newest.plus(every));
    }

    /**
     * Returns whether enough time has passed since the newest backup to save another one for a change. The gap is
     * always long enough for the new file name to have a later second.
     */
    static boolean mayFollow(Entry newest, Instant now) {
        Duration gap = newest.kind() == Kind.AFTER_CHANGE ? CHANGE_GAP : BackupIntervals.MIN;
        return newest.time().isAfter(now) || !newest.time().plus(gap).isAfter(now);
    }

    /** Returns the options for another command with the same plan. */
    public List<String> arguments() {
        List<String> arguments =
                new ArrayList<>(List.of("--every", ValueParsers.text(every), "--keep", Integer.toString(keep)));
        program.ifPresent(path -> arguments.addAll(List.of("--then", path.toString())));
        return arguments;
    }
}
