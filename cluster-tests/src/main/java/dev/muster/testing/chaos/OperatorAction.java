// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static dev.muster.testing.chaos.Nemesis.BLOCK_FOLLOWER_PORT;
import static dev.muster.testing.chaos.Nemesis.HANG_ONE_DISK;
import static dev.muster.testing.chaos.Nemesis.ISOLATE_FOLLOWER;
import static dev.muster.testing.chaos.Nemesis.ISOLATE_LEADER;
import static dev.muster.testing.chaos.Nemesis.KILL_ALL;
import static dev.muster.testing.chaos.Nemesis.KILL_FOLLOWER;
import static dev.muster.testing.chaos.Nemesis.KILL_LEADER;
import static dev.muster.testing.chaos.Nemesis.LOSE_PACKETS;
import static dev.muster.testing.chaos.Nemesis.PAUSE_FOLLOWER;
import static dev.muster.testing.chaos.Nemesis.PAUSE_LEADER;
import static dev.muster.testing.chaos.Nemesis.SILENCE_FOLLOWER;
import static dev.muster.testing.chaos.Nemesis.SILENCE_LEADER;
import static dev.muster.testing.chaos.Nemesis.SLOW_FOLLOWER;

import java.util.Locale;
import java.util.Set;

/** What an operator does at the same time as a fault. {@link Operator} executes it. */
public enum OperatorAction {
    /** Transfers the leadership to a follower that was killed, or whose host has vanished. */
    TRANSFER_TO_DEAD,
    /** Transfers the leadership to a paused follower. */
    TRANSFER_TO_FROZEN,
    /** Transfers the leadership to a follower that confirms its entries late, or not at all. */
    TRANSFER_TO_LAGGING,
    /** Lets the leader choose its successor. */
    TRANSFER_TO_ANY,
    /** Adds a node that was removed before the fault. */
    ADD_MEMBER,
    /** Removes a member, which is added again after the fault. */
    REMOVE_MEMBER,
    /** Makes a node write a snapshot. */
    SNAPSHOT,
    /** Saves a backup. */
    BACKUP,
    /** Stops a node with SIGTERM, and starts it again. */
    RESTART;

    /** The faults that can hit a change of the members. The others need each node to be a member with data. */
    private static final Set<Nemesis> OF_MEMBERS = Set.of(
            KILL_LEADER,
            KILL_FOLLOWER,
            KILL_ALL,
            PAUSE_LEADER,
            PAUSE_FOLLOWER,
            ISOLATE_LEADER,
            ISOLATE_FOLLOWER,
            SILENCE_LEADER,
            SILENCE_FOLLOWER,
            SLOW_FOLLOWER,
            LOSE_PACKETS);

    /** Returns the action with this title. */
    public static OperatorAction fromTitle(String title) {
        return valueOf(title.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /** Returns the name for the output and for options. */
    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the action can run together with this fault. */
    boolean fits(Nemesis fault) {
        return switch (this) {
            case TRANSFER_TO_DEAD -> fault == KILL_FOLLOWER || fault == SILENCE_FOLLOWER;
            case TRANSFER_TO_FROZEN -> fault == PAUSE_FOLLOWER;
            case TRANSFER_TO_LAGGING ->
                Set.of(SLOW_FOLLOWER, HANG_ONE_DISK, ISOLATE_FOLLOWER, BLOCK_FOLLOWER_PORT)
                        .contains(fault);
            case TRANSFER_TO_ANY, RESTART -> fault.sparesMajority();
            case ADD_MEMBER, REMOVE_MEMBER -> OF_MEMBERS.contains(fault);
            case SNAPSHOT, BACKUP -> true;
        };
    }

    /** Returns whether the action begins first, so that the fault interrupts it. Otherwise it begins right after the fault. */
    boolean precedesFault() {
        return this == ADD_MEMBER || this == SNAPSHOT || this == BACKUP;
    }
}
