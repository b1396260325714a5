// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import com.google.protobuf.ByteString;
import dev.muster.core.Limits;
import dev.muster.core.NamespaceShares;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.CatalogBuilder;
import dev.muster.core.catalog.ExpiryBudget;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.event.OpenPair;
import dev.muster.core.event.OpenPairs;
import dev.muster.core.event.Outage;
import dev.muster.core.event.Outages;
import dev.muster.core.keyspace.KeyRange;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.Keyspaces;
import dev.muster.core.lease.EndedLease;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;
import dev.muster.core.lock.EventBudget;
import dev.muster.core.lock.LockHold;
import dev.muster.core.lock.LockHolds;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.session.AutomaticResult;
import dev.muster.core.session.AutomaticResults;
import dev.muster.core.session.KeyedResult;
import dev.muster.core.session.KeyedResults;
import dev.muster.core.session.Session;
import dev.muster.core.session.Session.StoredOutcome;
import dev.muster.core.session.Sessions;
import dev.muster.core.snapshot.SnapshotCodec.Snapshot;
import dev.muster.internal.v1.AutomaticResultRecord;
import dev.muster.internal.v1.BudgetRecord;
import dev.muster.internal.v1.KeyRangeRecord;
import dev.muster.internal.v1.KeyedResultRecord;
import dev.muster.internal.v1.KeyspaceRecord;
import dev.muster.internal.v1.LeaseRecord;
import dev.muster.internal.v1.LockBudgetRecord;
import dev.muster.internal.v1.LockRecord;
import dev.muster.internal.v1.MaintenanceEntry;
import dev.muster.internal.v1.NamespaceRecord;
import dev.muster.internal.v1.OutcomeRecord;
import dev.muster.internal.v1.PairRecord;
import dev.muster.internal.v1.ServiceRecord;
import dev.muster.internal.v1.SessionRecord;
import dev.muster.internal.v1.SnapshotHeader;
import dev.muster.internal.v1.StateRecord;
import dev.muster.internal.v1.TombstoneRecord;
import dev.muster.v1.AccessRole;
import dev.muster.v1.Event;
import dev.muster.v1.Principal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state from snapshot records.
 *
 * <p>All counts, sums and indexes are computed again, and the hash of the result must match the header. Not
 * thread-safe.
 */
final class StateReader implements FrameReader.Sink {
    private @Nullable SnapshotHeader header;
    private @Nullable StateRecord stateRecord;
    private final SnapshotReuse known;
    private final CatalogBuilder instances = new CatalogBuilder();
    private final List<EventRecord> events = new ArrayList<>();
    private @Nullable Catalog catalog;
    private Leases leases = Leases.empty();
    private Sessions sessions = Sessions.empty();
    private Keyspaces keyspaces = Keyspaces.empty();
    private OpenPairs pairs = OpenPairs.empty();
    private Outages outages = Outages.empty();
    private AccessControl access = AccessControl.empty();
    private KeyedResults results = KeyedResults.empty();
    private AutomaticResults automaticResults = AutomaticResults.empty();
    private LockHolds locks = LockHolds.empty();
    private Maintenances maintenance = Maintenances.empty();
    private NamespaceShares shares = NamespaceShares.NONE;

    StateReader(RegistryState known) {
        this.known = new SnapshotReuse(known);
    }

    @Override
    public void accept(SnapshotSection section, ByteString record) throws IOException {
        switch (section) {
            case HEADER -> add(SnapshotHeader.parseFrom(record));
            case STATE -> add(StateRecord.parseFrom(record));
            case SESSIONS -> add(SessionRecord.parseFrom(record));
            case LEASES -> add(LeaseRecord.parseFrom(record));
            case INSTANCES -> addInstance(record);
            case TOMBSTONES -> add(TombstoneRecord.parseFrom(record));
            case SERVICES -> add(ServiceRecord.parseFrom(record));
            case BUDGETS -> add(BudgetRecord.parseFrom(record));
            case EVENTS -> addEvent(record);
            case KEYSPACES -> keyspaces = keyspaces.with(KeyspaceRecordMapper.read(KeyspaceRecord.parseFrom(record)));
            case KEY_RANGES -> add(KeyRangeRecord.parseFrom(record));
            case PAIRS -> add(PairRecord.parseFrom(record));
            case ROLES -> access = access.with(AccessRole.parseFrom(record));
            case PRINCIPALS -> access = access.with(Principal.parseFrom(record));
            case RESULTS -> add(KeyedResultRecord.parseFrom(record));
            case LOCKS -> add(LockRecord.parseFrom(record));
            case LOCK_BUDGET -> add(LockBudgetRecord.parseFrom(record));
            case MAINTENANCE -> maintenance = maintenance.with(MaintenanceEntry.parseFrom(record));
            case AUTOMATIC_RESULTS -> add(AutomaticResultRecord.parseFrom(record));
            case NAMESPACES -> add(NamespaceRecord.parseFrom(record));
            case OUTAGES -> outages = outages.with(Outage.of(Event.parseFrom(record)));
            case END -> throw new IllegalStateException("the end has no records");
        }
    }

    /** Builds the snapshot after the last record. */
    Snapshot finish() {
        SnapshotHeader header = require(this.header, SnapshotSection.HEADER);
        StateRecord stateRecord = require(this.stateRecord, SnapshotSection.STATE);
        RegistryState state = RegistryState.empty().toBuilder()
                .identity(
                        header.getClusterId(), header.getEpochId(), header.getEpochOrdinal(), stateRecord.getSettings())
                .featureLevel(header.getFeatureLevel())
                .revision(header.getRevision())
                .clockMillis(stateRecord.getClockMillis())
                .term(stateRecord.getTerm(), stateRecord.getLeader())
                .catalog(catalog().withCompactedRevision(stateRecord.getCompactedRevision()))
                .leases(leases)
                .sessions(sessions)
                .keyspaces(keyspaces.closingNewOnes(stateRecord.getNewKeyspacesClosed()))
                .events(EventRing.of(header.getFirstEvent(), events))
                .pairs(pairs)
                .outages(outages)
                .access(access)
                .results(results)
                .automaticResults(automaticResults.withCompleteFrom(stateRecord.getAutomaticResultsFrom()))
                .locks(locks)
                .maintenance(maintenance)
                .quota(new Quota(
                        stateRecord.getQuotaBytes(),
                        stateRecord.getQuotaReserveFrom(),
                        stateRecord.getQuotaByOperator()))
                .shares(shares)
                .chain(header.getChain())
                .stateHash(header.getStateHash())
                .build();
        check("last event", header.getLastEvent(), state.events().lastSequence());
        check("content hash", header.getContentHash(), state.contentHash());
        return new Snapshot(header, state);
    }

    private void add(SnapshotHeader record) throws NewerSnapshotException {
        if (header != null) {
            throw new IllegalStateException("a second header");
        }
        if (record.getFeatureLevel() > Limits.FEATURE_LEVEL) {
            throw new NewerSnapshotException("the snapshot has feature level " + record.getFeatureLevel()
                    + ", this version knows " + Limits.FEATURE_LEVEL);
        }
        header = record;
    }

    private void add(StateRecord record) {
        if (stateRecord != null) {
            throw new IllegalStateException("a second state record");
        }
        stateRecord = record;
    }

    private void add(NamespaceRecord record) {
        String namespace = record.getNamespace();
        shares = record.getQuotaBytes() == 0
                ? shares.withBaseline(shares.baseline().plus(namespace, record.getBaselineBytes()))
                : shares.withQuota(namespace, new Quota(record.getQuotaBytes(), record.getQuotaReserveFrom(), true));
    }

    private void add(SessionRecord record) {
        Session session = sessions.get(record.getId());
        if (session == null) {
            session = Session.stored(
                    record.getId(),
                    new Session.Client(record.getClientName(), record.getOwner()),
                    record.getGeneration(),
                    record.getAckBelow());
        }
        for (OutcomeRecord outcome : record.getOutcomesList()) {
            session = session.withOutcome(
                    StoredOutcome.of(outcome.getSequence(), outcome.getDigest(), outcome.getResult()));
        }
        sessions = sessions.with(session);
    }

    private void add(LeaseRecord record) {
        if (record.getEnded() != LeaseRecord.End.END_UNSPECIFIED) {
            boolean expired = record.getEnded() == LeaseRecord.End.END_EXPIRED;
            leases = leases.with(new EndedLease(record.getId(), record.getSession(), expired, record.getEndCause()));
            return;
        }
        leases = leases.with(new Lease(
                record.getId(),
                record.getTtlMillis(),
                record.getSession(),
                record.getHeldSinceMillis(),
                record.getOwner()));
        if (record.getSession() != 0) {
            Session session = sessions.get(record.getSession());
            if (session == null) {
                throw new IllegalStateException("lease " + record.getId() + " is of an unknown session");
            }
            sessions = sessions.with(session.withLease(record.getId()));
        }
    }

    private void addInstance(ByteString record) throws IOException {
        if (catalog != null) {
            throw new IllegalStateException("an instance after what follows all of them");
        }
        if (!known.matchesNextInstance(record)) {
            known.forEachMatchedInstance(instances::add);
            instances.add(instances.read(record));
        }
    }

    /** Returns the catalog. After the first call no more instances can be added. */
    private Catalog catalog() {
        Catalog result = catalog;
        if (result == null) {
            if (known.matchedAllInstances()) {
                result = known.state().catalog().instancesOnly();
            } else {
                known.forEachMatchedInstance(instances::add);
                result = instances.build();
            }
            catalog = result;
        }
        return result;
    }

    private void add(TombstoneRecord record) {
        catalog = catalog()
                .with(
                        new ServiceName(record.getNamespace(), record.getService()),
                        new Tombstone(
                                record.getId(),
                                record.getIncarnation(),
                                record.getRevision(),
                                ByteString.copyFrom(record.getOverridden().asReadOnlyByteBuffer())));
    }

    private void add(ServiceRecord record) {
        catalog = catalog()
                .withServiceRevision(new ServiceName(record.getNamespace(), record.getService()), record.getRevision());
    }

    private void add(BudgetRecord record) {
        catalog = catalog()
                .with(
                        new ServiceName(record.getNamespace(), record.getService()),
                        new ExpiryBudget(record.getWindowStartMillis(), record.getSizeAtStart(), record.getExpired()));
    }

    private void add(KeyRangeRecord record) {
        Keyspace keyspace = keyspaces.get(record.getKeyspace());
        if (keyspace == null) {
            throw new IllegalStateException("a range of an unknown keyspace");
        }
        keyspaces = keyspaces.with(keyspace.with(KeyRange.of(record.getRange())));
    }

    private void add(PairRecord record) {
        pairs = pairs.with(new OpenPair(
                new OpenPair.Name(record.getOwner(), record.getId()),
                record.getBefore(),
                record.getLease(),
                record.getKind(),
                record.hasKey() ? InstanceName.of(record.getKey()) : null));
    }

    private void add(AutomaticResultRecord record) {
        AutomaticResult.Id id = new AutomaticResult.Id(record.getRevision(), record.getHash());
        automaticResults = automaticResults.with(new AutomaticResult(id, record.getCaller(), record.getResult()));
    }

    private void add(KeyedResultRecord record) {
        results = results.with(
                new KeyedResult(record.getOwner(), record.getKey(), record.getDigest(), record.getResult()));
    }

    private void add(LockRecord record) {
        LockHold.Holder holder = new LockHold.Holder(
                record.getOwner(), record.getAcquiredAtMillis(), record.getIdentity(), record.getContender());
        locks = locks.with(new LockHold(
                record.getName(),
                record.getIncarnation(),
                holder,
                record.getLogged(),
                record.getTtlMillis(),
                record.getKeepSequence()));
    }

    private void add(LockBudgetRecord record) {
        locks = locks.with(locks.budget().with(new EventBudget.Bucket(record.getBucket(), record.getFullAtMillis())));
    }

    private void addEvent(ByteString record) throws IOException {
        EventRecord event = known.matchingEvent(record);
        events.add(event == null ? EventRecord.parse(record) : event);
    }

    private static <T> T require(@Nullable T record, SnapshotSection section) {
        if (record == null) {
            throw new IllegalStateException("no " + section);
        }
        return record;
    }

    private static void check(String what, long stored, long found) {
        if (stored != found) {
            throw new IllegalStateException(
                    what + " is " + Long.toHexString(found) + " (expected: " + Long.toHexString(stored) + ")");
        }
    }
}
