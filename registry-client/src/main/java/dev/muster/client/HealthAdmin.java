// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Shows what should run and what is wrong. Results cover what the caller may read.
 *
 * <p>All methods block, and throw a {@link MusterException} if they fail. Thread-safe.
 */
public interface HealthAdmin {
    /** Returns the open problems. */
    Problems problems(Consistency consistency);

    /**
     * Returns the units of all keepers, by host and name. Needs the permission to read the service {@code muster/keeper}.
     *
     * @param host only those of the keeper with this name or address; empty for all
     * @param unit only those with this name, or of the manifest with this name; empty for all
     */
    List<Unit> units(String host, String unit, Consistency consistency);

    /**
     * Exchanges the record of sent notifications (the {@link Note}) with the other notifiers. Sends the caller's note to each endpoint,
     * and returns the newest note that any of these nodes has. Works without a majority. Needs the permission to register the service
     * {@code muster/notifier}.
     *
     * @param notifier the name of the caller
     * @param failing whether its last attempt to deliver a message has failed
     */
    Note share(Note note, String notifier, boolean failing);

    /** How much a problem matters. The first constant matters most. */
    enum Severity {
        /** Something that should work does not. */
        CRITICAL,
        /** Everything works, but something needs attention. */
        WARNING,
        /** Expected during maintenance, a deployment or an upgrade. */
        NOTE
    }

    /**
     * The open problems.
     *
     * @param entries the worst 1000, the worst first
     * @param critical the number of all critical problems
     * @param omitted the number of problems that are not among the entries
     * @param partial whether the caller may not read all services, so that it may not see all problems
     */
    record Problems(List<Problem> entries, int critical, int omitted, boolean partial) {
        /** Copies the list. */
        public Problems {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Something that is wrong now.
     *
     * @param id stays the same while the problem lasts
     * @param kind such as {@code host-lost}; it is a string, because later releases add kinds
     * @param severity how much it matters
     * @param since when it began, as far as the node knows
     * @param text what is wrong, for people
     * @param remedy what to do, for people
     * @param cause the same for all problems with a common cause
     * @param subject what it concerns
     */
    record Problem(
            String id,
            String kind,
            Severity severity,
            Instant since,
            String text,
            String remedy,
            String cause,
            Subject subject) {}

    /**
     * What a problem concerns. Each name is empty if it does not apply.
     *
     * @param host the name of a keeper
     * @param unit a unit or a manifest
     * @param namespace that of the service
     * @param service a service
     * @param node a node
     */
    record Subject(String host, String unit, String namespace, String service, String node) {
        /** The registry as a whole. */
        public static final Subject NONE = new Subject("", "", "", "", "");
    }

    /** Whether a unit does what it should. */
    enum UnitState {
        /** It is wanted and ready. */
        OK,
        /** An operator has stopped it. */
        STOPPED,
        /** It should run and is not ready yet, but is still within the limits of its manifest; or it is being stopped. */
        CHANGING,
        /** Its keeper has given up on it, or it is in a crash loop, has not been ready for too long, or is invalid. */
        FAILED,
        /** Its host has no keeper. */
        LOST,
        /** It would be changing, failed or lost, but maintenance covers its host or its instance. */
        MAINTENANCE,
        /** Its keeper does not publish its units. */
        UNKNOWN;

        /** Returns whether the unit is known to be in the state that the operator wants, or is covered by maintenance. */
        public boolean isAsWanted() {
            return this == OK || this == STOPPED || this == MAINTENANCE;
        }
    }

    /**
     * A program that a keeper supervises.
     *
     * @param host the name of its keeper
     * @param name the name of the unit; empty if the units of the host are unknown, and this entry stands for all of them
     * @param manifest the name of its manifest, which its copies share
     * @param state whether it does what it should
     * @param wanted false if an operator has stopped it
     * @param phase as in {@code muster keeper ps}; for a lost host the last known one
     * @param since when the unit entered its {@code state}, or else its {@code phase}
     * @param release the release id, or else the version; empty if the manifest has neither
     * @param deployedBy the name that the deploying command has given; empty if unknown
     * @param instance the instance that the keeper registers for it
     * @param note why it is not as wanted, or what else needs attention, for people
     */
    record Unit(
            String host,
            String name,
            String manifest,
            UnitState state,
            boolean wanted,
            String phase,
            Instant since,
            String release,
            String deployedBy,
            Optional<InstanceKey> instance,
            String note) {}

    /**
     * The record of which notifications have been sent, which the notifiers share through the nodes. Nodes keep the newest note in
     * memory, and do not interpret it.
     *
     * @param version higher in a newer note
     * @param author the notifier that has written it
     * @param content at most 256 KiB in UTF-8
     */
    record Note(long version, String author, String content) {
        /** The initial value, before any notifier has written a note. */
        public static final Note NONE = new Note(0, "", "");

        /** Returns whether this note replaces the other one. If the versions are equal, the note whose author name sorts last wins. */
        public boolean isNewerThan(Note other) {
            int order = Long.compareUnsigned(version, other.version);
            return order == 0 ? author.compareTo(other.author) > 0 : order > 0;
        }
    }
}
