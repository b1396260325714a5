// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Finds the backups that lack a change of keyspaces, of the feature level or of access. The nodes use it for the list of problems, and
 * {@code muster status} for its warnings. Pure functions.
 *
 * <p>Each directory with regular backups is judged by its own report, because a restore takes the newest file of any one of them. Without
 * such a directory, a followed backup is enough, or one that a node has sent, and access is not judged: each cluster with TLS would have
 * that warning from its start.
 */
public final class BackupCoverage {
    public static final String KEYSPACE_CHANGE = "the last change of keyspaces or of the feature level";
    private static final String ACCESS_CHANGE = "the last change of access";
    private static final String SAVE_BY_HAND = "run 'muster backup save FILE' after such a change";

    private static final String RISK = ", so a restore can lose that change and issue numbers twice";
    private static final String SAVED_SOON = "'muster backup run' saves one within a minute, otherwise read its log";
    private static final int MAX_VALUE_CHARS = 200;

    private BackupCoverage() {}

    /**
     * How recent a backup must be to contain all changes of one kind. Immutable.
     *
     * @param revision a backup with this or a later revision contains all changes
     * @param exact whether each earlier backup lacks a change; otherwise one with the {@code fingerprint} contains all of them
     * @param changed whether there is any such change
     */
    public record Need(long revision, boolean exact, long fingerprint, boolean changed) {
        /** Returns the need for changes of access, whose fingerprint at this revision covers all of them. */
        public static Need ofAccess(long revision, long fingerprint) {
            return new Need(revision, false, fingerprint, true);
        }

        private boolean isMetBy(long backupRevision, OptionalLong backupFingerprint) {
            return backupRevision >= revision || (!exact && backupFingerprint.equals(OptionalLong.of(fingerprint)));
        }
    }

    /** The newest backup that a node has sent since its start. Immutable. */
    public record Sent(long revision, long fingerprint) {}

    /** An instance of the service {@code muster/backup}. Anybody who may register that service can write any metadata. Immutable. */
    public record Report(String id, Map<String, String> metadata) {
        public String host() {
            return value(BackupNames.HOST);
        }

        /** Returns {@code HOST:DIRECTORY}. */
        public String place() {
            return host() + ":" + value(BackupNames.FOLDER);
        }

        /** Returns the revision of the newest backup; 0 if it is missing or malformed. */
        public long revision() {
            String text = value(BackupNames.REVISION);
            return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
        }

        private OptionalLong fingerprint(String key) {
            String text = value(key);
            return text.matches("[0-9a-f]{1,16}")
                    ? OptionalLong.of(Long.parseUnsignedLong(text, 16))
                    : OptionalLong.empty();
        }

        private String value(String key) {
            String value = metadata.getOrDefault(key, "");
            return value.substring(0, Math.min(value.length(), MAX_VALUE_CHARS));
        }
    }

    /** Why a change is not known to be in a backup. */
    public enum Reason {
        /** The directory has no backup with the change. */
        BEHIND,
        /** The program that fills the directory is too old to save a backup after the change. */
        OLD_PROGRAM,
        /** The cluster has no regular backups, and no other backup is known to contain the change. */
        NO_BACKUP
    }

    /**
     * A change that a restore could undo. Immutable.
     *
     * @param directory the report of the directory that lacks the change; empty for {@link Reason#NO_BACKUP}
     */
    public record Gap(Reason reason, Optional<Report> directory, String text, String remedy) {}

    /** Returns the newest report of each directory with regular backups. */
    public static Collection<Report> regular(List<Report> reports) {
        Map<String, Report> regular = new TreeMap<>();
        for (Report report : reports) {
            if (report.metadata().containsKey(BackupNames.INTERVAL)) {
                regular.merge(report.place(), report, (one, other) -> other.revision() > one.revision() ? other : one);
            }
        }
        return regular.values();
    }

    /** Returns the gaps for changes of keyspaces and of the feature level. */
    public static List<Gap> ofKeyspaces(Need need, List<Report> reports, List<Sent> sent) {
        Collection<Report> regular = regular(reports);
        if (!regular.isEmpty()) {
            return regular.stream()
                    .flatMap(directory -> keyspaceGap(need, directory).stream())
                    .toList();
        }
        boolean isFollowed = reports.stream()
                .anyMatch(follower -> !follower.id().endsWith(BackupNames.LAST)
                        && need.isMetBy(follower.revision(), OptionalLong.empty()));
        boolean isSent = sent.stream()
                .anyMatch(backup -> need.isMetBy(backup.revision(), OptionalLong.of(backup.fingerprint())));
        return !need.changed() || isFollowed || isSent
                ? List.of()
                : List.of(new Gap(
                        Reason.NO_BACKUP,
                        Optional.empty(),
                        "no backup is known to contain " + KEYSPACE_CHANGE + RISK,
                        "run 'muster backup save FILE', or let 'muster backup schedule' take care of it"));
    }

    private static Optional<Gap> keyspaceGap(Need need, Report directory) {
        OptionalLong fingerprint = directory.fingerprint(BackupNames.FINGERPRINT);
        if (need.isMetBy(directory.revision(), fingerprint) || (fingerprint.isEmpty() && !need.changed())) {
            return Optional.empty();
        }
        if (fingerprint.isEmpty() && directory.revision() > 0) {
            return Optional.of(new Gap(
                    Reason.OLD_PROGRAM,
                    Optional.of(directory),
                    "the newest backup in " + directory.place() + (need.exact() ? " lacks " : " may lack ")
                            + KEYSPACE_CHANGE + RISK,
                    "upgrade its 'muster backup run', and until then run 'muster backup save FILE'"));
        }
        return Optional.of(behind(directory, KEYSPACE_CHANGE + " yet" + RISK));
    }

    /** Returns the gaps for changes of access. Omits a directory without any backup, which is a problem of its own. */
    public static List<Gap> ofAccess(Need need, List<Report> reports) {
        return regular(reports).stream()
                .filter(directory -> directory.revision() > 0)
                .flatMap(directory -> accessGap(need, directory).stream())
                .toList();
    }

    private static Optional<Gap> accessGap(Need need, Report directory) {
        OptionalLong fingerprint = directory.fingerprint(BackupNames.ACCESS);
        if (fingerprint.isEmpty()) {
            return Optional.of(new Gap(
                    Reason.OLD_PROGRAM,
                    Optional.of(directory),
                    "the newest backup in " + directory.place() + " may lack " + ACCESS_CHANGE
                            + ", because its 'muster backup run' is too old",
                    "until it is upgraded, " + SAVE_BY_HAND));
        }
        return need.isMetBy(directory.revision(), fingerprint)
                ? Optional.empty()
                : Optional.of(behind(directory, ACCESS_CHANGE + " yet, so a restore can undo that change"));
    }

    private static Gap behind(Report directory, String change) {
        return new Gap(
                Reason.BEHIND,
                Optional.of(directory),
                "no backup in " + directory.place() + " contains " + change,
                SAVED_SOON);
    }
}
