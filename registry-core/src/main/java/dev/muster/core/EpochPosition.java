// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import java.util.Optional;

/**
 * A position in the registry's history across restores: the ordinal of an epoch, and a revision in it. Fencing tokens and the index of
 * the Consul API are computed from these two numbers and must not fall. So a restored cluster has to begin above every position that an
 * earlier cluster has reached, even after the backup was taken.
 *
 * <p>From feature level 4 on, the clock provides such a position: the ordinal is the day, and the revision is the microsecond of
 * that day. A cluster makes far fewer than a million revisions a second, so it never catches up with the clock. Immutable.
 *
 * @param ordinal the number of the epoch
 * @param revision a revision of that epoch
 */
public record EpochPosition(long ordinal, long revision) {
    /** The highest epoch ordinal, which stands for a day in August 2049. It keeps the index of the Consul API below 2^53. */
    static final long MAX_ORDINAL = 8_999;

    /** The first revision of a restore at midnight. Lower revisions are left for the contents of the backup. */
    private static final long MIDNIGHT_REVISION = 10_000_000_000L;

    /** 1 January 2025, UTC. */
    private static final long DAY_ZERO_MILLIS = 1_735_689_600_000L;

    private static final long DAY_MILLIS = 86_400_000;
    private static final long REVISIONS_PER_MILLI = 1_000;

    /** The position of the state. */
    public static EpochPosition of(RegistryState state) {
        return new EpochPosition(state.epochOrdinal(), state.revision());
    }

    /** Returns the first position of a cluster that is restored from the backup at this time of its leader's clock. */
    public static EpochPosition afterRestore(RegistryState backup, long timeMillis) {
        EpochPosition next = new EpochPosition(backup.epochOrdinal() + 1, backup.revision() + 1);
        if (!backup.pastRules().hasSafeRestores()) {
            return next;
        }
        // Without a usable clock the position rises at least above that of the backup.
        long ordinal = backup.epochOrdinal() < MAX_ORDINAL ? next.ordinal : backup.epochOrdinal();
        return byClock(backup, timeMillis).orElse(new EpochPosition(ordinal, next.revision));
    }

    /**
     * Returns the first position of a restored cluster as derived from the clock. Empty if the time is out of range, or
     * precedes the epoch of the backup by more than the skew between two correct clocks.
     */
    public static Optional<EpochPosition> byClock(RegistryState backup, long timeMillis) {
        EpochPosition last = of(backup);
        EpochPosition now = at(timeMillis);
        if (now.ordinal < 2 || now.ordinal > MAX_ORDINAL) {
            return Optional.empty();
        }
        if (now.isAbove(last)) {
            return Optional.of(now);
        }
        // The backup's position is ahead of the clock. If the difference is within the clock skew, the backup's epoch
        // has only just begun, so keep its ordinal. With a higher ordinal, later restores on the same day would begin
        // below this one.
        return at(timeMillis + Limits.MIN_LOCK_PAUSE_MILLIS).isAbove(last)
                ? Optional.of(new EpochPosition(last.ordinal, last.revision + 1))
                : Optional.empty();
    }

    private static EpochPosition at(long timeMillis) {
        long millis = timeMillis - DAY_ZERO_MILLIS;
        return new EpochPosition(
                Math.floorDiv(millis, DAY_MILLIS),
                MIDNIGHT_REVISION + Math.floorMod(millis, DAY_MILLIS) * REVISIONS_PER_MILLI);
    }

    /** Whether the epoch has taken its first position from the clock. */
    public boolean isFromClock() {
        return ordinal > 1 && revision >= MIDNIGHT_REVISION;
    }

    /**
     * Whether this position belongs to a later epoch than that of another cluster. With equal ordinals, this can be
     * decided only if both revisions come from the clock.
     */
    public boolean isOfLaterEpochThan(EpochPosition other) {
        return isAbove(other) && (ordinal > other.ordinal || (isFromClock() && other.isFromClock()));
    }

    private boolean isAbove(EpochPosition other) {
        return ordinal == other.ordinal ? revision > other.revision : ordinal > other.ordinal;
    }
}
