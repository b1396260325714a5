// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.snapshot;

import dev.muster.core.NamespaceShares;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ExpiryBudget;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.OpenPair;
import dev.muster.core.event.Outage;
import dev.muster.core.keyspace.KeyRange;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.lease.EndedLease;
import dev.muster.core.lease.Lease;
import dev.muster.core.lock.EventBudget;
import dev.muster.core.lock.LockHold;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.core.session.AutomaticResult;
import dev.muster.core.session.KeyedResult;
import dev.muster.core.session.Session;
import dev.muster.core.session.Session.StoredOutcome;
import dev.muster.core.snapshot.SnapshotCodec.Position;
import dev.muster.internal.v1.AutomaticResultRecord;
import dev.muster.internal.v1.BudgetRecord;
import dev.muster.internal.v1.KeyRangeRecord;
import dev.muster.internal.v1.KeyedResultRecord;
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
import dev.muster.v1.Principal;
import java.io.IOException;

/** Writes a state as snapshot records, section by section. Not thread-safe. */
final class StateWriter {
    /** Maximum number of outcomes in one session record, which keeps each record smaller than a frame. */
    private static final int OUTCOMES_PER_RECORD = 64;

    private final RegistryState state;
    private final FrameWriter out;

    StateWriter(RegistryState state, FrameWriter out) {
        this.state = state;
        this.out = out;
    }

    void writeAll(Position position) throws IOException {
        out.write(SnapshotSection.HEADER, header(position));
        out.write(SnapshotSection.STATE, stateRecord());
        for (Session session : state.sessions().all()) {
            write(session);
        }
        for (Lease lease : state.leases().all()) {
            out.write(SnapshotSection.LEASES, record(lease));
        }
        for (EndedLease lease : state.leases().ended()) {
            out.write(SnapshotSection.LEASES, record(lease));
        }
        writeCatalog();
        for (EventRecord event : state.events().from(state.events().firstSequence())) {
            out.write(SnapshotSection.EVENTS, event.encoded());
        }
        writeKeyspaces();
        for (OpenPair pair : state.pairs().all()) {
            out.write(SnapshotSection.PAIRS, record(pair));
        }
        for (AccessRole role : state.access().roles()) {
            out.write(SnapshotSection.ROLES, role);
        }
        for (Principal principal : state.access().principals()) {
            out.write(SnapshotSection.PRINCIPALS, principal);
        }
        for (KeyedResult result : state.results().all()) {
            out.write(SnapshotSection.RESULTS, record(result));
        }
        writeLocks();
        for (MaintenanceEntry entry : state.maintenance().after(Scope.LOWEST)) {
            out.write(SnapshotSection.MAINTENANCE, entry);
        }
        for (AutomaticResult result : state.automaticResults().all()) {
            out.write(SnapshotSection.AUTOMATIC_RESULTS, record(result));
        }
        writeShares(state.shares());
        for (Outage outage : state.outages().all()) {
            out.write(SnapshotSection.OUTAGES, outage.toEvent());
        }
        out.end();
    }

    private void writeShares(NamespaceShares shares) throws IOException {
        for (String namespace : shares.limited()) {
            Quota quota = shares.quotaOf(namespace);
            out.write(
                    SnapshotSection.NAMESPACES,
                    NamespaceRecord.newBuilder()
                            .setNamespace(namespace)
                            .setQuotaBytes(quota.bytes())
                            .setQuotaReserveFrom(quota.reserveFrom())
                            .build());
        }
        for (String namespace : shares.baseline().names()) {
            out.write(
                    SnapshotSection.NAMESPACES,
                    NamespaceRecord.newBuilder()
                            .setNamespace(namespace)
                            .setBaselineBytes(shares.baseline().of(namespace))
                            .build());
        }
    }

    private void writeLocks() throws IOException {
        for (LockHold hold : state.locks().all()) {
            out.write(SnapshotSection.LOCKS, record(hold));
        }
        for (EventBudget.Bucket bucket : state.locks().budget().buckets()) {
            out.write(
                    SnapshotSection.LOCK_BUDGET,
                    LockBudgetRecord.newBuilder()
                            .setBucket(bucket.number())
                            .setFullAtMillis(bucket.fullAtMillis())
                            .build());
        }
    }

    private void writeCatalog() throws IOException {
        for (ServiceEntry service : state.catalog().services()) {
            for (InstanceRecord instance : service.unordered()) {
                out.write(SnapshotSection.INSTANCES, instance);
            }
        }
        for (ServiceEntry service : state.catalog().services()) {
            for (Tombstone tombstone : service.removedSince(0)) {
                out.write(SnapshotSection.TOMBSTONES, record(service, tombstone));
            }
        }
        for (ServiceEntry service : state.catalog().services()) {
            out.write(SnapshotSection.SERVICES, record(service));
        }
        for (ServiceEntry service : state.catalog().services()) {
            ExpiryBudget budget = service.budget();
            if (budget != null) {
                out.write(SnapshotSection.BUDGETS, record(service, budget));
            }
        }
    }

    private void writeKeyspaces() throws IOException {
        for (Keyspace keyspace : state.keyspaces().all()) {
            out.write(SnapshotSection.KEYSPACES, KeyspaceRecordMapper.write(keyspace));
        }
        for (Keyspace keyspace : state.keyspaces().retired()) {
            out.write(SnapshotSection.KEYSPACES, KeyspaceRecordMapper.write(keyspace));
        }
        for (Keyspace keyspace : state.keyspaces().all()) {
            for (KeyRange range : keyspace.held()) {
                out.write(SnapshotSection.KEY_RANGES, record(keyspace, range));
            }
            for (KeyRange range : keyspace.settled()) {
                out.write(SnapshotSection.KEY_RANGES, record(keyspace, range));
            }
        }
    }

    private void write(Session session) throws IOException {
        SessionRecord.Builder record = SessionRecord.newBuilder()
                .setId(session.id())
                .setClientName(session.clientName())
                .setOwner(session.owner())
                .setGeneration(session.generation())
                .setApplied(session.applied())
                .setAckBelow(session.ackBelow());
        for (StoredOutcome outcome : session.outcomes()) {
            if (record.getOutcomesCount() == OUTCOMES_PER_RECORD) {
                out.write(SnapshotSection.SESSIONS, record.build());
                record.clear().setId(session.id());
            }
            record.addOutcomes(OutcomeRecord.newBuilder()
                    .setSequence(outcome.sequence())
                    .setDigest(outcome.digest())
                    .setResult(outcome.result()));
        }
        out.write(SnapshotSection.SESSIONS, record.build());
    }

    private SnapshotHeader header(Position position) {
        return SnapshotHeader.newBuilder()
                .setClusterId(state.clusterId())
                .setGroupId(position.groupId())
                .setTerm(position.term())
                .setIndex(position.index())
                .setRevision(state.revision())
                .setEpochId(state.epochId())
                .setEpochOrdinal(state.epochOrdinal())
                .setFeatureLevel(state.featureLevel())
                .setFirstEvent(state.events().firstSequence())
                .setLastEvent(state.events().lastSequence())
                .setStateHash(state.stateHash())
                .setChain(state.chain())
                .setContentHash(state.contentHash())
                .build();
    }

    private StateRecord stateRecord() {
        return StateRecord.newBuilder()
                .setClockMillis(state.clockMillis())
                .setTerm(state.term())
                .setLeader(state.leader())
                .setSettings(state.settings())
                .setCompactedRevision(state.compactedRevision())
                .setQuotaBytes(state.quota().bytes())
                .setQuotaReserveFrom(state.quota().reserveFrom())
                .setQuotaByOperator(state.quota().byOperator())
                .setNewKeyspacesClosed(state.keyspaces().closesNewOnes())
                .setAutomaticResultsFrom(state.automaticResults().completeFrom())
                .build();
    }

    private static KeyRangeRecord record(Keyspace keyspace, KeyRange range) {
        return KeyRangeRecord.newBuilder()
                .setKeyspace(keyspace.spec().name())
                .setRange(range.toProto())
                .build();
    }

    private static AutomaticResultRecord record(AutomaticResult result) {
        return AutomaticResultRecord.newBuilder()
                .setRevision(result.id().revision())
                .setHash(result.id().hash())
                .setCaller(result.caller())
                .setResult(result.result())
                .build();
    }

    private static KeyedResultRecord record(KeyedResult result) {
        return KeyedResultRecord.newBuilder()
                .setOwner(result.owner())
                .setKey(result.key())
                .setDigest(result.digest())
                .setResult(result.result())
                .build();
    }

    private static LockRecord record(LockHold hold) {
        return LockRecord.newBuilder()
                .setName(hold.name())
                .setIncarnation(hold.incarnation())
                .setOwner(hold.holder().owner())
                .setAcquiredAtMillis(hold.holder().sinceMillis())
                .setIdentity(hold.holder().identity())
                .setContender(hold.holder().contender())
                .setLogged(hold.logged())
                .setTtlMillis(hold.ttlMillis())
                .setKeepSequence(hold.keepSequence())
                .build();
    }

    private static PairRecord record(OpenPair pair) {
        PairRecord.Builder record = PairRecord.newBuilder()
                .setOwner(pair.name().owner())
                .setId(pair.name().id())
                .setBefore(pair.beforeSequence())
                .setLease(pair.lease())
                .setKind(pair.kind());
        InstanceName key = pair.key();
        return (key == null ? record : record.setKey(key.toProto())).build();
    }

    private static LeaseRecord record(Lease lease) {
        return LeaseRecord.newBuilder()
                .setId(lease.id())
                .setTtlMillis(lease.ttlMillis())
                .setSession(lease.session())
                .setHeldSinceMillis(lease.heldSinceMillis())
                .setOwner(lease.owner())
                .build();
    }

    private static LeaseRecord record(EndedLease lease) {
        return LeaseRecord.newBuilder()
                .setId(lease.id())
                .setSession(lease.session())
                .setEnded(lease.expired() ? LeaseRecord.End.END_EXPIRED : LeaseRecord.End.END_REVOKED)
                .setEndCause(lease.cause())
                .build();
    }

    private static ServiceRecord record(ServiceEntry service) {
        return ServiceRecord.newBuilder()
                .setNamespace(service.namespace())
                .setService(service.service())
                .setRevision(service.revision())
                .build();
    }

    private static TombstoneRecord record(ServiceEntry service, Tombstone tombstone) {
        return TombstoneRecord.newBuilder()
                .setNamespace(service.namespace())
                .setService(service.service())
                .setId(tombstone.id())
                .setIncarnation(tombstone.incarnation())
                .setRevision(tombstone.revision())
                .setOverridden(tombstone.overridden())
                .build();
    }

    private static BudgetRecord record(ServiceEntry service, ExpiryBudget budget) {
        return BudgetRecord.newBuilder()
                .setNamespace(service.namespace())
                .setService(service.service())
                .setWindowStartMillis(budget.windowStartMillis())
                .setSizeAtStart(budget.sizeAtStart())
                .setExpired(budget.expired())
                .build();
    }
}
