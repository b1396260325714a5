// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.backup.BackupArchive;
import dev.muster.backup.BackupArchive.Contents;
import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Kind;
import dev.muster.backup.BackupArchive.Whole;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.config.FileProblem;
import dev.muster.host.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One round of regular backups: saves a backup if one is due or a change needs one, reads all kept backups,
 * test-restores the new one, passes it to the program of {@code --then}, deletes old ones, and registers the new one as
 * the last good backup. After a failure, the next round continues where this one has stopped. Only backups of the
 * current epoch of the cluster count. Not thread-safe.
 *
 * <p>The program may run for an hour, so the round saves further changes meanwhile. Those backups wait for the next
 * round. Only one run of the program is active at a time, and its backup is not deleted while it runs. A backup that
 * newer ones replace before its turn is skipped.
 *
 * <p>After a failure no scheduled backup is deleted: a folder that grows is better than one without a good backup.
 * Backups of other epochs stay, so that a cluster that has lost its data does not replace them. The last good backup is
 * an instance without a lease, because the event log is too long to search for each {@code muster status}, and drops
 * old events.
 */
final class BackupRound {
    private final BackupContext context;
    private final MusterClient client;
    private final Path folder;
    private final BackupPlan plan;
    private final BackupArchive archive;
    private final Optional<CopyProgram> program;
    private final ChangePoller changes;
    private final Consumer<GoodBackups> progress;
    private Optional<GoodBackups> newest = Optional.empty();
    /** The number of backups of other epochs in the folder. */
    private int foreign;
    /** The last backups that this process has saved. */
    private final Map<Kind, Entry> saved = new EnumMap<>(Kind.class);
    /** The newest backups that have passed the test restore and were passed to the program or are queued for it. */
    private final Set<Entry> accepted = new HashSet<>();
    /** The backups that are queued for the program, oldest first. */
    private final Set<Entry> waiting = new LinkedHashSet<>();
    /** The end of the backoff after a failure to save a backup while the program runs. */
    private Deadline retry;

    private boolean isUnfinished;

    /**
     * Creates a round. While the program runs, {@code progress} is called repeatedly with the newest backups, on the
     * thread of the round.
     */
    BackupRound(
            BackupContext context,
            MusterClient client,
            Path folder,
            BackupPlan plan,
            ChangePoller changes,
            Consumer<GoodBackups> progress) {
        this.context = context;
        this.client = client;
        this.folder = folder;
        this.plan = plan;
        this.archive = new BackupArchive(folder);
        this.program = plan.program().map(path -> new CopyProgram(path, plan.programTime()));
        this.changes = changes;
        this.progress = progress;
        this.retry = context.deadline(Duration.ZERO);
    }

    /**
     * The result of a round.
     *
     * @param newest the newest good backups, if there are any
     * @param foreign the number of backups of other epochs in the folder
     * @param problem why the round failed; empty if it succeeded
     */
    record Result(Optional<GoodBackups> newest, int foreign, String problem) {}

    /** Runs the round. Never throws, because the next round may succeed. */
    Result run() {
        isUnfinished = false;
        String problem = attempt(this::runSteps);
        return new Result(newest, foreign, problem);
    }

    /** Returns whether the last round saved a change while the program was running, or tried to. The next round is then due at once. */
    boolean isUnfinished() {
        return isUnfinished;
    }

    private interface Steps {
        void run() throws IOException;
    }

    /** Returns why the steps have failed; empty if they have succeeded. */
    private String attempt(Steps steps) {
        try {
            steps.run();
            return "";
        } catch (IOException e) {
            return context.describe(new UncheckedIOException(FileProblem.text(e), e));
        } catch (RuntimeException | OutOfMemoryError e) {
            return context.describe(e);
        }
    }

    private void runSteps() throws IOException {
        Checked checked = saveIfDue(Optional.empty());
        GoodBackups current = checked.current();
        Contents contents = checked.contents();
        // Run the program even if an old backup is damaged, because copies elsewhere are then needed most.
        handOver();
        if (!contents.problems().isEmpty()) {
            throw damage(contents.problems());
        }
        keep(plan.keep(), current.scheduled(), checked.epochId(), contents);
        client.writeDirect(Change.register(BackupInstance.last(folder, plan.every(), current)));
    }

    /** The epoch that the cluster has reported, its newest backups, and the contents of the directory at that time. */
    private record Checked(long epochId, GoodBackups current, Contents contents) {}

    /** Saves a backup if one is due, reads all backups, and test-restores new ones. Does not delete {@code inUse}. */
    private Checked saveIfDue(Optional<Entry> inUse) throws IOException {
        long epochId = ClusterEpoch.ask(client);
        newest = newest.filter(backups -> backups.epochId() == epochId);
        archive.deleteLeftovers(epochId);
        GoodBackups current = current(epochId, Instant.now());
        Contents contents = archive.read();
        // Prune before any later step can fail, because a flood of changes would otherwise fill the disk.
        if (current.afterChange().isPresent()) {
            Contents unused = inUse.map(contents::without).orElse(contents);
            keep(BackupPlan.KEPT_AFTER_CHANGES, current.afterChange().get(), epochId, unused);
        }
        accepted.retainAll(current.all().stream().map(Whole::entry).toList());
        waiting.removeIf(backup -> Files.notExists(backup.file()));
        for (Whole backup : current.all()) {
            if (!accepted.contains(backup.entry())) {
                archive.tryRestore(backup);
                accepted.add(backup.entry());
                waiting.add(backup.entry());
            }
        }
        newest = Optional.of(current);
        countForeign(contents, current.scheduled());
        return new Checked(epochId, current, contents);
    }

    /** Runs the program for the backups that are queued now. Later ones are left to the next round, so that this one ends. */
    private void handOver() {
        try {
            for (Entry backup : List.copyOf(waiting)) {
                if (program.isPresent() && !Files.notExists(backup.file())) {
                    program.get().run(backup.file(), ChangePoller.INTERVAL, () -> saveChange(backup));
                }
                waiting.remove(backup);
            }
        } catch (RuntimeException e) {
            // Clear the queue: the next round begins with the newest backups, so that one which the program refuses
            // blocks no other.
            accepted.removeAll(waiting);
            waiting.clear();
            throw e;
        }
    }

    /** Saves a change while the program copies a backup. A failure is only logged, because the next round runs into it, too. */
    private void saveChange(Entry inUse) {
        if (!retry.isExpired()) {
            return;
        }
        String problem = attempt(() -> {
            changes.poll();
            if (changes.isChangeDue(newest, Instant.now()) || hasOtherEpoch()) {
                isUnfinished = true;
                var _ = saveIfDue(Optional.of(inUse));
            }
            newest.ifPresent(progress);
        });
        if (!problem.isEmpty()) {
            retry = context.deadline(plan.retry(1));
            context.log("failed to save a change while the program of --then runs: " + problem);
        }
    }

    /**
     * Whether the cluster has another epoch than the newest backups. If the last poll suggests that, the cluster is
     * asked again, because the polled node can be left over from a former cluster.
     */
    private boolean hasOtherEpoch() {
        return changes.hasSeenOtherEpoch(newest)
                && !newest.map(GoodBackups::epochId).equals(Optional.of(ClusterEpoch.ask(client)));
    }

    /**
     * Deletes old backups down to {@code count}, but only if this process has saved {@code backup} and it belongs to
     * the given epoch. The first condition is needed because the time of any other backup can come from a wrong clock,
     * so that backup may really be older than those that would be deleted. The second is needed if the endpoints lead
     * to two clusters: each round then saves a backup, and these would soon replace all others.
     */
    private void keep(int count, Whole backup, long epochId, Contents contents) throws IOException {
        if (backup.entry().equals(saved.get(backup.entry().kind()))
                && backup.summary().epochId() == epochId) {
            archive.keep(count, backup, contents);
        }
    }

    private void countForeign(Contents contents, Whole own) {
        int count =
                contents.whole().size() - contents.of(own.summary().epochId()).size();
        if (count > 0 && count != foreign) {
            context.log("warning: " + folder + ": " + RegularBackups.foreignText(count)
                    + "; they are never deleted: see with 'muster backup inspect' whether the cluster has lost its"
                    + " data, and otherwise move them to another folder");
        }
        foreign = count;
    }

    /** Returns the newest backups of the epoch. Saves one if there is none, the last one is too old, or it lacks a change. */
    private GoodBackups current(long epochId, Instant now) throws IOException {
        Optional<Whole> scheduled = archive.newestWhole(Kind.SCHEDULED, epochId, now);
        if (scheduled.isPresent()) {
            GoodBackups found = new GoodBackups(scheduled.get(), archive.newestWhole(Kind.AFTER_CHANGE, epochId, now));
            newest = Optional.of(found);
            if (plan.untilDue(scheduled.get().entry().time(), now).compareTo(Duration.ZERO) > 0) {
                return changes.isChangeDue(newest, now)
                        ? new GoodBackups(scheduled.get(), Optional.of(save(Kind.AFTER_CHANGE, epochId, now)))
                        : found;
            }
        }
        return new GoodBackups(save(Kind.SCHEDULED, epochId, now), Optional.empty());
    }

    private Whole save(Kind kind, long epochId, Instant now) throws IOException {
        Whole added = archive.add(kind, epochId, now, file -> context.save(client, file));
        saved.put(kind, added.entry());
        context.saved(added.entry().file(), added.summary());
        return added;
    }

    private static UncheckedIOException damage(List<IOException> damaged) {
        String others = damaged.size() == 1 ? "" : "; " + (damaged.size() - 1) + " more backups are damaged, too";
        return new UncheckedIOException(
                FileProblem.text(damaged.get(0)) + others
                        + "; no old backup is deleted until you have removed what is damaged",
                damaged.get(0));
    }
}
