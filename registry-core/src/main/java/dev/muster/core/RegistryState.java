// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.event.OpenPairs;
import dev.muster.core.event.Outages;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.keyspace.Keyspaces;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;
import dev.muster.core.lock.LockHolds;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.core.replay.PastRules;
import dev.muster.core.session.AutomaticResults;
import dev.muster.core.session.KeyedResults;
import dev.muster.core.session.Sessions;
import dev.muster.internal.v1.Settings;
import dev.muster.v1.Header;

/**
 * The complete state of the registry at one log index.
 *
 * <p>A state is created from the previous one by {@code Registry#apply}, or read from a snapshot. Two nodes that
 * applied the same commands have equal states. Immutable over persistent maps, thus thread-safe: a reader can use a
 * state while newer ones are created.
 */
public final class RegistryState {
    /** Estimated fixed heap overhead of a state, including the one replaced value that each of its large maps may retain. */
    private static final int FIXED_BYTES = 64 << 10;

    private static final RegistryState EMPTY = new Builder().build();

    private final ClusterIdentity identity;
    private final int featureLevel;
    private final long revision;
    private final long clockMillis;
    private final long term;
    private final String leader;
    private final Catalog catalog;
    private final Leases leases;
    private final Sessions sessions;
    private final Keyspaces keyspaces;
    private final EventRing events;
    private final OpenPairs pairs;
    private final Outages outages;
    private final AccessControl access;
    private final KeyedResults results;
    private final AutomaticResults automaticResults;
    private final LockHolds locks;
    private final Maintenances maintenance;
    private final Quota quota;
    private final NamespaceShares shares;
    private final long chain;
    private final StateHash stateHash;

    private RegistryState(Builder builder) {
        this.identity = builder.identity;
        this.featureLevel = builder.featureLevel;
        this.revision = builder.revision;
        this.clockMillis = builder.clockMillis;
        this.term = builder.term;
        this.leader = builder.leader;
        this.catalog = builder.catalog;
        this.leases = builder.leases;
        this.sessions = builder.sessions;
        this.keyspaces = builder.keyspaces;
        this.events = builder.events;
        this.pairs = builder.pairs;
        this.outages = builder.outages;
        this.access = builder.access;
        this.results = builder.results;
        this.automaticResults = builder.automaticResults;
        this.locks = builder.locks;
        this.maintenance = builder.maintenance;
        this.quota = builder.quota;
        this.shares = builder.shares;
        this.chain = builder.chain;
        this.stateHash = builder.createsRevision ? StateHash.of(this) : builder.stateHash;
    }

    /** The state before the first command: no cluster, term 0, revision 0. */
    public static RegistryState empty() {
        return EMPTY;
    }

    /** The id of the cluster, empty before the first command. */
    public String clusterId() {
        return identity.clusterId();
    }

    /** The random id of the epoch: the history since the cluster was created or restored. */
    public long epochId() {
        return identity.epochId();
    }

    /** The ordinal of the epoch: 1 until the first restore. {@link EpochPosition} describes how a restore derives it from the date. */
    public long epochOrdinal() {
        return identity.epochOrdinal();
    }

    /** The settings that {@code Registry#apply} uses. */
    public Settings settings() {
        return identity.settings();
    }

    /** The active feature level. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Returns how the active feature level differs from the present. */
    public PastRules pastRules() {
        return PastRules.at(featureLevel);
    }

    /** The revision, which rises by one with each command that changes something. A restore can set it; see {@link EpochPosition}. */
    public long revision() {
        return revision;
    }

    /**
     * The registry's clock in milliseconds since 1970. It follows the leader's timestamps in the commands, but never goes back, and
     * each forward step is limited.
     */
    public long clockMillis() {
        return clockMillis;
    }

    /** The current term. Only its commands are accepted. */
    public long term() {
        return term;
    }

    /** The leader of the current term. */
    public String leader() {
        return leader;
    }

    /** The lowest revision from which a watch can resume. The tombstones of removals up to this revision may have been evicted. */
    public long compactedRevision() {
        return catalog.compactedRevision();
    }

    public Catalog catalog() {
        return catalog;
    }

    public Leases leases() {
        return leases;
    }

    /** Whether the lease of the instance has expired, but is kept because too many instances of a service would expire at once. */
    public boolean isHeld(InstanceRecord instance) {
        Lease lease = instance.lease() == 0 ? null : leases.get(instance.lease());
        return lease != null && lease.held();
    }

    public Sessions sessions() {
        return sessions;
    }

    public Keyspaces keyspaces() {
        return keyspaces;
    }

    public EventRing events() {
        return events;
    }

    public OpenPairs pairs() {
        return pairs;
    }

    public Outages outages() {
        return outages;
    }

    public AccessControl access() {
        return access;
    }

    /** The stored results of requests with an idempotency key. */
    public KeyedResults results() {
        return results;
    }

    public AutomaticResults automaticResults() {
        return automaticResults;
    }

    public LockHolds locks() {
        return locks;
    }

    public Maintenances maintenance() {
        return maintenance;
    }

    public Quota quota() {
        return quota;
    }

    public NamespaceShares shares() {
        return shares;
    }

    /**
     * The heap that counts against the {@link Quota}: all but events, tombstones, {@link #storedResultBytes}, and the history of keyspaces. An estimate that is equal on all nodes.
     */
    public long usedBytes() {
        return usedBytes(
                featureLevel(), catalog, leases, sessions, keyspaces, pairs, access, results, locks, maintenance);
    }

    public static long usedBytes(
            int featureLevel,
            Catalog catalog,
            Leases leases,
            Sessions sessions,
            Keyspaces keyspaces,
            OpenPairs pairs,
            AccessControl access,
            KeyedResults results,
            LockHolds locks,
            Maintenances maintenance) {
        return catalog.heapBytes()
                + leases.heapBytes()
                + sessions.heapBytes()
                + keyspaces.usedBytes(featureLevel)
                + pairs.heapBytes()
                + access.heapBytes()
                + countedBytes(featureLevel, results)
                + locks.heapBytes()
                + maintenance.heapBytes();
    }

    /**
     * Returns how many bytes of the stored results of idempotency keys count against the quota. From feature level 6 on none do: these
     * results must not be evicted early, so nobody could free a quota that they have filled.
     */
    private static long countedBytes(int featureLevel, KeyedResults results) {
        return PastRules.at(featureLevel).hasNamespaceShares() ? 0 : results.heapBytes();
    }

    /** The heap that the stored results of idempotency keys take without counting against the quota. */
    public long storedResultBytes() {
        return automaticResults.heapBytes() + results.heapBytes() - countedBytes(featureLevel, results);
    }

    /** An upper bound for the heap of the whole state. */
    public long estimatedBytes() {
        return FIXED_BYTES
                + usedBytes()
                + catalog.tombstoneBytes()
                + outages.heapBytes()
                + events.heapBytes()
                + storedResultBytes()
                + catalog.namespaces().heapBytes()
                + shares.heapBytes()
                + keyspaces.historyBytes(featureLevel());
    }

    /** The hash chain over all commands and their results, including rejected commands. */
    public long chain() {
        return chain;
    }

    /**
     * The content hash at the time when {@link #revision()} was created. It is equal on all nodes with the same
     * revision, even if one of them has applied further commands that changed nothing.
     */
    public long stateHash() {
        return stateHash.get();
    }

    /**
     * The hash of the current content. Outages, keyspaces, open pairs, access control, locks, the quota, maintenance and the results of
     * requests with an idempotency key are included only if there are any, so that a state without them has the same hash as before
     * these features existed.
     */
    public long contentHash() {
        long base = outages.isEmpty() ? baseHash() : Fingerprint.mix(baseHash(), outages.fingerprint());
        long withKeyspaces = keyspaces.isEmpty() ? base : Fingerprint.mix(base, keyspaces.fingerprint());
        long withPairs = pairs.size() == 0 ? withKeyspaces : Fingerprint.mix(withKeyspaces, pairs.fingerprint());
        long withAccess = access.isEmpty() ? withPairs : Fingerprint.mix(withPairs, access.fingerprint());
        long withResults = results.size() == 0 ? withAccess : Fingerprint.mix(withAccess, results.fingerprint());
        long withLocks = locks.isEmpty() ? withResults : Fingerprint.mix(withResults, locks.fingerprint());
        long withShares = shares.isEmpty() ? withLocks : Fingerprint.mix(withLocks, shares.fingerprint());
        long withQuota = quota.isNone() ? withShares : Fingerprint.mix(withShares, quota.fingerprint());
        long withMaintenance =
                maintenance.isEmpty() ? withQuota : Fingerprint.mix(withQuota, maintenance.fingerprint());
        return automaticResults.isUnused()
                ? withMaintenance
                : Fingerprint.mix(withMaintenance, automaticResults.fingerprint());
    }

    private long baseHash() {
        return Fingerprint.mix(
                identity.fingerprint(),
                featureLevel,
                revision,
                clockMillis,
                term,
                Fingerprint.of(leader),
                catalog.fingerprint(),
                leases.fingerprint(),
                sessions.fingerprint(),
                events.fingerprint(),
                chain);
    }

    /** The header of a response from this state. The age is that of the data, -1 if it is unknown. */
    public Header header(long ageMillis) {
        return header(revision, ageMillis);
    }

    public Header header(long revision, long ageMillis) {
        return Header.newBuilder()
                .setEpochId(epochId())
                .setEpochOrdinal(epochOrdinal())
                .setRevision(revision)
                .setAgeMillis(ageMillis)
                .build();
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a state from the previous one or from a snapshot. Not thread-safe. */
    public static final class Builder {
        private ClusterIdentity identity = ClusterIdentity.NONE;
        private int featureLevel;
        private long revision;
        private long clockMillis;
        private long term;
        private String leader = "";
        private Catalog catalog = Catalog.empty();
        private Leases leases = Leases.empty();
        private Sessions sessions = Sessions.empty();
        private Keyspaces keyspaces = Keyspaces.empty();
        private EventRing events = EventRing.empty();
        private OpenPairs pairs = OpenPairs.empty();
        private Outages outages = Outages.empty();
        private AccessControl access = AccessControl.empty();
        private KeyedResults results = KeyedResults.empty();
        private AutomaticResults automaticResults = AutomaticResults.empty();
        private LockHolds locks = LockHolds.empty();
        private Maintenances maintenance = Maintenances.empty();
        private Quota quota = Quota.NONE;
        private NamespaceShares shares = NamespaceShares.NONE;
        private long chain;
        private StateHash stateHash = StateHash.of(0);
        private boolean createsRevision;

        private Builder() {}

        private Builder(RegistryState state) {
            this.identity = state.identity;
            this.featureLevel = state.featureLevel;
            this.revision = state.revision;
            this.clockMillis = state.clockMillis;
            this.term = state.term;
            this.leader = state.leader;
            this.catalog = state.catalog;
            this.leases = state.leases;
            this.sessions = state.sessions;
            this.keyspaces = state.keyspaces;
            this.events = state.events;
            this.pairs = state.pairs;
            this.outages = state.outages;
            this.access = state.access;
            this.results = state.results;
            this.automaticResults = state.automaticResults;
            this.locks = state.locks;
            this.maintenance = state.maintenance;
            this.quota = state.quota;
            this.shares = state.shares;
            this.chain = state.chain;
            this.stateHash = state.stateHash;
        }

        /** Sets the identity and the settings that the cluster was created with. */
        public Builder identity(String clusterId, long epochId, long epochOrdinal, Settings settings) {
            this.identity = ClusterIdentity.of(clusterId, epochId, epochOrdinal, settings);
            return this;
        }

        public Builder featureLevel(int featureLevel) {
            this.featureLevel = featureLevel;
            return this;
        }

        public Builder revision(long revision) {
            this.revision = revision;
            return this;
        }

        public Builder clockMillis(long clockMillis) {
            this.clockMillis = clockMillis;
            return this;
        }

        public Builder term(long term, String leader) {
            this.term = term;
            this.leader = leader;
            return this;
        }

        public Builder catalog(Catalog catalog) {
            this.catalog = catalog;
            return this;
        }

        public Builder leases(Leases leases) {
            this.leases = leases;
            return this;
        }

        public Builder sessions(Sessions sessions) {
            this.sessions = sessions;
            return this;
        }

        public Builder keyspaces(Keyspaces keyspaces) {
            this.keyspaces = keyspaces;
            return this;
        }

        public Builder events(EventRing events) {
            this.events = events;
            return this;
        }

        public Builder pairs(OpenPairs pairs) {
            this.pairs = pairs;
            return this;
        }

        public Builder outages(Outages outages) {
            this.outages = outages;
            return this;
        }

        public Builder access(AccessControl access) {
            this.access = access;
            return this;
        }

        public Builder results(KeyedResults results) {
            this.results = results;
            return this;
        }

        public Builder automaticResults(AutomaticResults automaticResults) {
            this.automaticResults = automaticResults;
            return this;
        }

        public Builder locks(LockHolds locks) {
            this.locks = locks;
            return this;
        }

        public Builder maintenance(Maintenances maintenance) {
            this.maintenance = maintenance;
            return this;
        }

        public Builder quota(Quota quota) {
            this.quota = quota;
            return this;
        }

        public Builder shares(NamespaceShares shares) {
            this.shares = shares;
            return this;
        }

        public Builder chain(long chain) {
            this.chain = chain;
            return this;
        }

        public Builder stateHash(long stateHash) {
            this.stateHash = StateHash.of(stateHash);
            return this;
        }

        /** Sets a new revision. The state hash of the built state is then the hash of its own content. */
        public Builder newRevision(long revision) {
            this.revision = revision;
            this.createsRevision = true;
            return this;
        }

        public RegistryState build() {
            return new RegistryState(this);
        }
    }
}
