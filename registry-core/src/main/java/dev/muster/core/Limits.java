// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.internal.v1.Settings;
import dev.muster.reserved.FeatureLevels;

/**
 * The constant limits of the registry. The class checks at load time that they are consistent.
 *
 * <p>Limits that may differ between clusters are in the {@link Settings}, which are part of the state. Stateless, thus
 * thread-safe.
 */
public final class Limits {
    /**
     * The highest feature level that this version supports. The active level is part of the state.
     */
    public static final int FEATURE_LEVEL = FeatureLevels.NEWEST;

    /** Maximum length of a namespace, a service name and an instance id. */
    public static final int MAX_NAME_CHARS = 128;

    /** Maximum length of the name and protocol of an endpoint, and of a node name. */
    public static final int MAX_SHORT_NAME_CHARS = 63;

    /** Maximum length of a host, which is the maximum length of a DNS name. */
    public static final int MAX_HOST_CHARS = 253;

    public static final int MAX_PORT = 65_535;

    /** Maximum number of endpoints of an instance. */
    public static final int MAX_ENDPOINTS = 16;

    /** Maximum length of a zone, a version and a client name. */
    public static final int MAX_LABEL_CHARS = 128;

    /** Maximum length of a principal, a cluster id and a group id. */
    public static final int MAX_PRINCIPAL_CHARS = 256;

    public static final int MAX_ROLES = 1_000;

    public static final int MAX_RULES_PER_ROLE = 64;

    public static final int MAX_PRINCIPALS = 10_000;

    public static final int MAX_ROLES_PER_PRINCIPAL = 32;

    public static final int MAX_CREDENTIALS_PER_PRINCIPAL = 16;

    /** Maximum length of the idempotency key of a request. */
    public static final int MAX_REQUEST_KEY_CHARS = 255;

    /** Maximum number of stored results of requests with an idempotency key. */
    public static final int MAX_KEYED_RESULTS = 10_000;

    /**
     * Maximum number of stored results of writes with an automatic idempotency key, which a client library generates. They do not count
     * towards {@link #MAX_KEYED_RESULTS}.
     */
    public static final int MAX_AUTOMATIC_RESULTS = 10_000;

    /** Maximum length of the text that a node reports about itself to the event log. */
    public static final int MAX_REPORT_CHARS = 1024;

    /** Maximum length of the text of an event that a client appends. */
    public static final int MAX_EVENT_TEXT_CHARS = 1024;

    /** Maximum number of event types in a filter. */
    public static final int MAX_EVENT_TYPES = 32;

    /** Maximum weight of an instance. */
    public static final int MAX_WEIGHT = 65_535;

    /** The weight if a request contains none. */
    public static final int DEFAULT_WEIGHT = 100;

    /** Maximum number of metadata entries of an instance. */
    public static final int MAX_METADATA_ENTRIES = 64;

    /** Maximum length of a metadata key. */
    public static final int MAX_METADATA_KEY_CHARS = 128;

    /** Maximum size of all metadata keys and values of an instance in UTF-8. */
    public static final int MAX_METADATA_BYTES = 4 * 1024;

    /** Minimum TTL of a lease. */
    public static final int MIN_TTL_MILLIS = 1_000;

    /** Maximum TTL of a lease. */
    public static final int MAX_TTL_MILLIS = 3_600_000;

    /** Maximum number of changes in a batch. */
    public static final int MAX_BATCH_CHANGES = 128;

    /** Maximum number of leases in one command that expires or resumes leases. */
    public static final int MAX_LEASES_PER_COMMAND = 4_096;

    /**
     * Maximum number of instances that one command removes because their leases have ended. This limits the command to
     * a few milliseconds.
     */
    public static final int MAX_REMOVALS_PER_COMMAND = 1_000;

    /**
     * Maximum number of tombstones that one command evicts for lack of memory. This is more than a command adds, and
     * bounds the work of a command after the quota was lowered.
     */
    public static final int MAX_EVICTIONS_PER_COMMAND = 4 * MAX_REMOVALS_PER_COMMAND;

    /** Maximum number of maintenance entries, each for one host, service or instance. */
    public static final int MAX_MAINTENANCES = 10_000;

    /** Maximum number of aliases of a host in maintenance. */
    public static final int MAX_ALIASES = 15;

    /** Maximum of the number of serving instances that a request to start maintenance can require each service to keep. */
    public static final int MAX_KEEP = 10_000;

    /**
     * Maximum number of services that a preview of maintenance lists, and that a request to start maintenance can exempt from its
     * minimum of serving instances.
     */
    public static final int MAX_NAMED_SERVICES = 100;

    /** Maximum length of the reason for maintenance. */
    public static final int MAX_REASON_CHARS = 256;

    public static final long MIN_MAINTENANCE_MILLIS = 1_000;

    public static final long MAX_MAINTENANCE_MILLIS = 366 * 86_400_000L;

    /** Maximum number of instances that one command changes for maintenance. This limits the command to a few milliseconds. */
    public static final int MAX_MAINTENANCE_CHANGES = 50;

    /** Maximum number of instances that one command examines for maintenance. */
    public static final int MAX_MAINTENANCE_CANDIDATES = 5_000;

    /** Maximum number of leases in one keep-alive. */
    public static final int MAX_LEASES_PER_KEEP_ALIVE = 10_000;

    public static final int MAX_KEYSPACES = 1_000;

    /** Maximum number of namespaces with a quota of their own. */
    public static final int MAX_NAMESPACE_QUOTAS = 1_000;

    /** Minimum width of a keyspace's numbers in bits, which fits a signed integer. Below feature level 6 it is 32. */
    public static final int MIN_KEY_BITS = 31;

    /** Maximum width of a keyspace's numbers in bits. */
    public static final int MAX_KEY_BITS = 128;

    /** The width if a request contains none. The numbers fit a signed integer of 64 bits. */
    public static final int DEFAULT_KEY_BITS = 63;

    /** Maximum size of a key set. */
    public static final int MAX_KEYSET_SIZE = 1_048_576;

    /**
     * Maximum size of a key set that refills a client's reserve, the numbers that it prefetches for an outage. The limit is needed
     * because clients of earlier releases read the size in an event as an int.
     */
    public static final int MAX_RESERVE_SET_SIZE = 1 << 30;

    /** Maximum rate of a keyspace, in numbers a second. */
    public static final long MAX_KEY_RATE = 1_000_000_000;

    /**
     * Maximum burst of a keyspace (the numbers that it can issue ahead of its rate), and maximum count of numbers that a caller can
     * report as prefetched.
     */
    public static final long MAX_KEY_BURST = 1_000_000_000_000_000L;

    /** Maximum number of disjoint parts (shares) into which the range of a keyspace can be divided among sites. */
    public static final int MAX_KEY_SHARES = 1_024;

    /**
     * Maximum number of key sets that one session holds in one keyspace. When it takes another one, the oldest counts
     * as used.
     */
    public static final int MAX_KEYSETS_PER_SESSION = 16;

    /** Maximum number of key sets that all sessions hold in one keyspace. */
    public static final int MAX_HELD_KEYSETS = 16_384;

    /**
     * Maximum number of ranges in the ledger of a keyspace, not counting those that sessions hold. Of older ranges, only the counts are
     * kept.
     */
    public static final int MAX_LEDGER_RANGES = 1_024;

    /** Maximum number of numbers that an operator can skip when a keyspace without a rate resumes. */
    public static final long MAX_SKIPPED_KEYS = 1_000_000_000_000_000L;

    /** Maximum number of services that one watch stream follows. */
    public static final int MAX_WATCHES_PER_STREAM = 16_384;

    /** Maximum number of services or ranges on a page. */
    public static final int MAX_PAGE_SIZE = 1_000;

    /** The page size if a request contains none. */
    public static final int DEFAULT_PAGE_SIZE = 100;

    /** Maximum age that a BOUNDED read can accept. */
    public static final int MAX_READ_AGE_MILLIS = 3_600_000;

    /** Maximum size of an encoded operation. */
    public static final int MAX_OPERATION_BYTES = 64 * 1024;

    /** Maximum size of an encoded log entry. */
    public static final int MAX_ENTRY_BYTES = 1024 * 1024;

    /** Maximum number of commands in one log entry. */
    public static final int MAX_ENTRY_COMMANDS = 16_384;

    /** Maximum size of a message on a stream. */
    public static final int MAX_FRAME_BYTES = 1024 * 1024;

    /** Maximum size of a command: an operation with the leader's stamp (time, term and caller) and its session fields. */
    public static final int MAX_COMMAND_BYTES = MAX_OPERATION_BYTES + 2 * 1024;

    /**
     * Total size of unstamped commands at which a log entry is full. With all stamps added, the entry stays below
     * {@link #MAX_ENTRY_BYTES}.
     */
    public static final int MAX_ENTRY_FILL_BYTES = MAX_ENTRY_BYTES / 2;

    /** Maximum size of the commands that wait on the leader for a log entry. */
    public static final int MAX_QUEUED_BYTES = 32 * 1024 * 1024;

    /** Maximum forward step of the registry's clock. A larger step is capped at this value and reported as an event. */
    public static final long MAX_CLOCK_STEP_MILLIS = 3_600_000;

    /** The last millisecond of the year 9999. The first command of a cluster is rejected if its stamp is later. */
    public static final long MAX_CLOCK_MILLIS = 253_402_300_799_999L;

    /**
     * The shortest time after a restore in which no lock is granted. It exceeds the skew between two clocks that are
     * each accurate to a second, so a restore begins above every fencing token of an earlier one.
     */
    public static final int MIN_LOCK_PAUSE_MILLIS = 3_000;

    public static final int DEFAULT_LOCK_TTL_MILLIS = 15_000;

    /** The default time after a restore in which no lock is granted. It outlasts holders with the default TTL. */
    public static final int DEFAULT_LOCK_PAUSE_MILLIS = DEFAULT_LOCK_TTL_MILLIS;

    /** The longest wait of one request for a lock. */
    public static final int MAX_LOCK_WAIT_MILLIS = 3_600_000;

    public static final int MAX_LOCKS_PER_PAGE = 1_000;

    /** Maximum of the counts in {@link Settings}. Sums of them fit an int. */
    public static final int MAX_SETTING_COUNT = 100_000_000;

    /** Maximum of {@link Settings#getMaxOutcomes()}. */
    public static final int MAX_SETTING_OUTCOMES = 65_536;

    /** Maximum of the durations in {@link Settings}. */
    public static final int MAX_SETTING_MILLIS = 86_400_000;

    private static final int MAX_VARINT_BYTES = 10;
    private static final int MAX_UTF8_BYTES_PER_CHAR = 4;

    static {
        require(DEFAULT_WEIGHT <= MAX_WEIGHT, "the default weight is a weight");
        require(MAX_SHORT_NAME_CHARS <= MAX_NAME_CHARS, "a short name is shorter than a name");
        require(MIN_TTL_MILLIS < MAX_TTL_MILLIS, "the shortest lease is shorter than the longest");
        require(
                MIN_KEY_BITS <= DEFAULT_KEY_BITS && DEFAULT_KEY_BITS <= MAX_KEY_BITS,
                "the default width of keys is a width");
        require(
                MAX_KEYSETS_PER_SESSION < MAX_HELD_KEYSETS,
                "a session does not hold all the key sets that may be held");
        require(DEFAULT_PAGE_SIZE <= MAX_PAGE_SIZE, "the default page is a page");
        require(
                (MAX_NAME_CHARS * 3 + MAX_LABEL_CHARS * 2) * MAX_UTF8_BYTES_PER_CHAR
                                + MAX_ENDPOINTS * (MAX_SHORT_NAME_CHARS * 2 + MAX_HOST_CHARS + 16)
                                + MAX_METADATA_BYTES
                                + MAX_METADATA_ENTRIES * 8
                        < MAX_OPERATION_BYTES,
                "the largest instance fits an operation");
        require(
                MAX_LEASES_PER_COMMAND * (MAX_VARINT_BYTES + 1) < MAX_OPERATION_BYTES,
                "the leases of a command fit an operation");
        require(
                (MAX_PRINCIPAL_CHARS + MAX_SHORT_NAME_CHARS) * MAX_UTF8_BYTES_PER_CHAR + 16 * MAX_VARINT_BYTES
                        < MAX_COMMAND_BYTES - MAX_OPERATION_BYTES,
                "the largest stamp fits a command beside the largest operation");
        require(
                MAX_ENTRY_FILL_BYTES + MAX_COMMAND_BYTES < MAX_ENTRY_BYTES,
                "a log entry that still takes commands takes the largest one");
        require(MAX_OPERATION_BYTES < MAX_FRAME_BYTES, "the largest operation fits a frame");
    }

    private Limits() {}

    /** The settings of a new cluster unless its operator defines others. */
    public static Settings defaultSettings() {
        return Settings.newBuilder()
                .setMaxInstances(1_000_000)
                .setMaxInstancesPerService(100_000)
                .setMaxSessions(100_000)
                .setMaxLeases(200_000)
                .setMaxOutcomes(4_096)
                .setMaxTombstones(100_000)
                .setMaxEvents(10_000)
                .setExpiryBudgetPercent(50)
                .setExpiryBudgetMinInstances(4)
                .setExpiryWindowMillis(30_000)
                .setHoldMillis(60_000)
                .setMaxPairs(10_000)
                .setPairGraceMillis(300_000)
                .build();
    }

    private static void require(boolean holds, String claim) {
        if (!holds) {
            throw new IllegalStateException("limits contradict each other; expected: " + claim);
        }
    }
}
