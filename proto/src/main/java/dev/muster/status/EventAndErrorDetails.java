// SPDX-License-Identifier: Apache-2.0
package dev.muster.status;

import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Restore;
import dev.muster.v1.UpdateKind;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads those details of events on which the behaviour of programs depends. Each detail has a field of its own.
 * Events that were stored below feature level 5 have it only in their text. No other class may base a
 * decision on the message text of a node. Stateless.
 */
public final class EventAndErrorDetails {
    private static final Pattern RESTORE = Pattern.compile(
            "epoch (\\d{1,18}) begins with revision (\\d{1,18}) of epoch (\\d{1,18}) of cluster ([^;]+);.*");
    private static final Pattern CLOCK_JUMP = Pattern.compile(" to (\\d{1,18}) ms");
    private static final String REGISTERED_AGAIN = "registered again with other data";

    private EventAndErrorDetails() {}

    /** Returns the restore that the event reports; empty for other events. */
    public static Optional<Restore> restore(Event event) {
        if (event.hasRestore()) {
            return Optional.of(event.getRestore());
        }
        Matcher cause = RESTORE.matcher(event.getCause());
        if (event.getType() != EventType.EVENT_TYPE_RESTORED || !cause.matches()) {
            return Optional.empty();
        }
        return Optional.of(Restore.newBuilder()
                .setEpochOrdinal(Long.parseLong(cause.group(1)))
                .setBackupRevision(Long.parseLong(cause.group(2)))
                .setBackupEpochOrdinal(Long.parseLong(cause.group(3)))
                .setBackupClusterId(cause.group(4))
                .build());
    }

    /** Returns the time to which the leader's clock has jumped; empty for other events. */
    public static OptionalLong leaderTimeMillis(Event event) {
        if (event.getType() != EventType.EVENT_TYPE_CLOCK_JUMP) {
            return OptionalLong.empty();
        }
        if (event.getLeaderTimeMillis() != 0) {
            return OptionalLong.of(event.getLeaderTimeMillis());
        }
        Matcher cause = CLOCK_JUMP.matcher(event.getCause());
        return cause.find() ? OptionalLong.of(Long.parseLong(cause.group(1))) : OptionalLong.empty();
    }

    /** Returns whether the event is an update that is known to keep the endpoints, the zone and the version of its instance. */
    public static boolean isUpdateInPlace(Event event) {
        if (event.getUpdate() != UpdateKind.UPDATE_KIND_UNSPECIFIED) {
            return event.getUpdate() == UpdateKind.UPDATE_KIND_IN_PLACE;
        }
        return event.getType() == EventType.EVENT_TYPE_INSTANCE_UPDATED
                && !event.getCause().equals(REGISTERED_AGAIN);
    }
}
