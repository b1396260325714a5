// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.EpochPosition;
import dev.muster.core.Limits;
import dev.muster.core.NamespaceShares;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.event.OpenPairs;
import dev.muster.core.event.Outages;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.keyspace.Keyspaces;
import dev.muster.core.lease.Leases;
import dev.muster.core.lock.LockHolds;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.session.AutomaticResults;
import dev.muster.core.session.KeyedResults;
import dev.muster.core.session.Session;
import dev.muster.core.session.Sessions;
import dev.muster.core.validation.Validation;
import dev.muster.core.wire.WireWriter;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Settings;
import dev.muster.internal.v1.Stamp;
import dev.muster.v1.EventType;
import dev.muster.v1.Header;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The mutable copy of the state that one command changes.
 *
 * <p>An operation replaces the parts that it changes and emits an event for each change. A draft with events results in
 * a new revision, and so does {@link #changeWithoutEvent}. A draft is used for one {@link Registry#apply}. Not thread-safe.
 */
final class Draft {
    /** The field number of the header, which is the same in every response. */
    private static final int HEADER_FIELD = RegisterResponse.HEADER_FIELD_NUMBER;

    /** The parts of the state, including the changes of the operation so far. */
    Catalog catalog;

    Leases leases;
    Sessions sessions;
    Keyspaces keyspaces;
    OpenPairs pairs;
    Outages outages;
    AccessControl access;
    KeyedResults results;
    AutomaticResults automaticResults;
    LockHolds locks;
    Maintenances maintenance;
    Quota quota;
    NamespaceShares shares;

    private final RegistryState base;
    private final Command command;
    private final WireWriter writer;
    private final Validation rules;
    private final List<EventDraft> events = new ArrayList<>(2);
    private RegistryState.Builder next;
    private Settings settings;
    private Sessions admittedSessions;
    private @Nullable Sessions searchedSessions;
    private @Nullable Session session;
    private long nextRevision;
    private long clockMillis;
    private boolean clockJumped;
    private boolean changedWithoutEvent;
    private int removals;

    /** Creates a draft. The writer is a scratch buffer for one message at a time, and can be reused for further drafts. */
    Draft(RegistryState base, Command command, WireWriter writer) {
        this.base = base;
        this.command = command;
        this.writer = writer;
        this.rules = Validation.forFeatureLevel(featureLevel(base, command));
        this.catalog = base.catalog();
        this.leases = base.leases();
        this.sessions = base.sessions();
        this.keyspaces = base.keyspaces();
        this.pairs = base.pairs();
        this.outages = base.outages();
        this.access = base.access();
        this.results = base.results();
        this.automaticResults = base.automaticResults();
        this.locks = base.locks();
        this.maintenance = base.maintenance();
        this.quota = base.quota();
        this.shares = base.shares();
        this.admittedSessions = base.sessions();
        this.next = base.toBuilder();
        this.settings = base.settings();
        this.nextRevision = base.revision() + 1;
        this.clockMillis = base.clockMillis();
    }

    RegistryState base() {
        return base;
    }

    /** Returns the shared writer, which encodes one message at a time. Do not keep it beyond a call. */
    WireWriter writer() {
        return writer;
    }

    Command command() {
        return command;
    }

    /** The validation rules of the active feature level. */
    Validation rules() {
        return rules;
    }

    /** Returns the feature level for the command: that of the state, or the one that the first command of a cluster defines. */
    private static int featureLevel(RegistryState base, Command command) {
        return base.featureLevel() == 0 ? command.getTermStarted().getGenesis().getFeatureLevel() : base.featureLevel();
    }

    Settings settings() {
        return settings;
    }

    /** The bytes that count against the quota, including the changes so far. */
    long usedBytes() {
        return RegistryState.usedBytes(
                base.featureLevel(), catalog, leases, sessions, keyspaces, pairs, access, results, locks, maintenance);
    }

    /** The registry's clock after it was advanced to the leader's timestamp in this command. */
    long clockMillis() {
        return clockMillis;
    }

    /** The leader's timestamp in this command, clamped to the valid range of times. Unlike the registry's clock, it can go back. */
    long stampMillis() {
        return Math.max(0, Math.min(command.getStamp().getTimeMillis(), Limits.MAX_CLOCK_MILLIS));
    }

    /**
     * The revision that this command creates if it changes something. It is also the id of each object that the command
     * creates.
     */
    long nextRevision() {
        return nextRevision;
    }

    /** The session of the command with the changes so far; null if there is none. */
    @Nullable
    Session session() {
        if (searchedSessions != sessions) {
            searchedSessions = sessions;
            session = sessions.get(command.getSession());
        }
        return session;
    }

    /**
     * Whether the command is the first one of a cluster that was restored from the backup of another cluster. In this
     * case everything in the state belongs to an earlier epoch.
     */
    boolean beginsEpoch() {
        String clusterId = command.getTermStarted().getGenesis().getClusterId();
        return !base.clusterId().isEmpty() && !clusterId.isEmpty() && !clusterId.equals(base.clusterId());
    }

    /**
     * Advances the registry's clock to the leader's timestamp in the command. The clock never goes back, and a forward step is limited.
     * The first command of a cluster sets the clock without a limit.
     */
    void advanceClock() {
        long stampMillis = command.getStamp().getTimeMillis();
        boolean setsClock = base.clusterId().isEmpty() || beginsEpoch();
        long maxClockMillis = setsClock ? Long.MAX_VALUE : base.clockMillis() + Limits.MAX_CLOCK_STEP_MILLIS;
        clockJumped = stampMillis > maxClockMillis;
        clockMillis = Math.max(base.clockMillis(), Math.min(stampMillis, maxClockMillis));
    }

    /** Replaces the session for {@link SessionGate}. This change remains after {@link #rollback}. */
    void updateSession(Session updated) {
        if (updated != session()) {
            sessions = sessions.with(updated);
            admittedSessions = sessions;
        }
    }

    /** Discards all changes of the operation. */
    void rollback() {
        catalog = base.catalog();
        leases = base.leases();
        sessions = admittedSessions;
        keyspaces = base.keyspaces();
        pairs = base.pairs();
        outages = base.outages();
        access = base.access();
        results = base.results();
        automaticResults = base.automaticResults();
        locks = base.locks();
        maintenance = base.maintenance();
        quota = base.quota();
        shares = base.shares();
        changedWithoutEvent = false;
        next = base.toBuilder();
        settings = base.settings();
        nextRevision = base.revision() + 1;
        removals = 0;
        events.clear();
    }

    void createCluster(Genesis genesis) {
        settings = genesis.getSettings();
        next.identity(genesis.getClusterId(), genesis.getEpochId(), genesis.getEpochOrdinal(), settings)
                .featureLevel(genesis.getFeatureLevel());
        quota = Quota.NONE.withDefault(genesis.getQuotaBytes(), 0);
        if (!genesis.getOperatorCertificate().isEmpty()) {
            access = AccessControl.restrictedTo(genesis.getOperatorCertificate());
        }
    }

    void beginEpoch(Genesis genesis, EpochPosition first) {
        next.identity(genesis.getClusterId(), genesis.getEpochId(), first.ordinal(), settings);
        nextRevision = first.revision();
    }

    void startTerm(long term, String leader) {
        next.term(term, leader);
    }

    void setFeatureLevel(int level) {
        next.featureLevel(level);
    }

    /** The caller, or the node if the registry itself has created the command. */
    String actor() {
        String principal = command.getStamp().getPrincipal();
        return principal.isEmpty() ? command.getStamp().getNode() : principal;
    }

    /** Emits an event of this command. The caller sets the fields about the changed object. */
    EventDraft emit(EventType type, String cause) {
        EventDraft event = new EventDraft(type, cause, actor(), command.getSession());
        events.add(event);
        return event;
    }

    /**
     * Makes the command create a new revision although it emits no event. Needed only for frequently granted locks, maintenance sweeps
     * and automatic idempotency keys.
     */
    void changeWithoutEvent() {
        changedWithoutEvent = true;
    }

    private boolean createsRevision() {
        return changedWithoutEvent || !events.isEmpty();
    }

    /** Emits an event about an instance that is added, changed or removed. */
    EventDraft emit(EventType type, String cause, InstanceName key, long incarnation, long lease, UndoRecord undo) {
        return emit(type, cause)
                .setKey(key)
                .setIncarnation(incarnation)
                .setLease(lease)
                .setPast(undo);
    }

    /** Emits an event about an instance that is added or changed, with its new status. */
    void emit(EventType type, String cause, InstanceName key, InstanceRecord instance, UndoRecord undo) {
        EventDraft event = emit(type, cause, key, instance.incarnation(), instance.lease(), undo)
                .setStatus(instance.status())
                .setMayReplace(
                        type == EventType.EVENT_TYPE_INSTANCE_REGISTERED && LossEvents.mayReplace(this, instance));
        InstanceRecord before = undo.instance();
        if (type == EventType.EVENT_TYPE_INSTANCE_UPDATED && before != null) {
            event.setUpdate(before.toInstance(), instance.toInstance());
        }
    }

    EventDraft lastEvent() {
        return events.get(events.size() - 1);
    }

    /** Returns a new, ordered set of the services that the events so far are about. */
    Set<ServiceName> changedServices() {
        Set<ServiceName> services = new TreeSet<>();
        for (EventDraft event : events) {
            InstanceName key = event.key();
            if (key != null) {
                services.add(key.service());
            }
        }
        return services;
    }

    /** How many more instances this command may remove together with their leases. */
    int removalsLeft() {
        return Math.max(0, rules.maxRemovals() - removals);
    }

    /** Adds to the number of instances that were removed together with their leases. */
    void countRemovals(int instances) {
        removals += instances;
    }

    /** Returns the undo record for a change of the instance. The caller emits the event after the change. */
    UndoRecord undoRecord(InstanceName key, @Nullable InstanceRecord listed) {
        ServiceEntry service = catalog.service(key.service());
        return new UndoRecord(service == null ? 0 : service.revision(), listed, false);
    }

    /** The header for the response of a write. */
    Header header() {
        return base.header(revision(), 0);
    }

    /** The new revision if the command has changed something so far, otherwise the current one. */
    private long revision() {
        return createsRevision() ? nextRevision() : base.revision();
    }

    /** Returns a response that contains only a header. {@code operation} is the field number of the response in {@link Result}. */
    CommandResult response(int operation) {
        return response(operation, HEADER_FIELD, 0);
    }

    /** Returns the response of an operation, which contains a header and a number. */
    CommandResult response(int operation, int numberField, long number) {
        writer.clear();
        writer.number(numberField, number);
        int before = writer.size();
        writer.number(Header.REVISION_FIELD_NUMBER, revision());
        writer.number(Header.EPOCH_ORDINAL_FIELD_NUMBER, base.epochOrdinal());
        writer.fixed64(Header.EPOCH_ID_FIELD_NUMBER, base.epochId());
        writer.endMessage(HEADER_FIELD, before);
        writer.endMessage(operation, 0);
        return CommandResult.encoded(writer.toByteArray());
    }

    /** The sequence number of the event that was emitted last. Allows for the event about a clock jump, which precedes all others. */
    long lastEventSequence() {
        return base.events().lastSequence() + events.size() + (clockJumped ? 1 : 0);
    }

    /** Builds the outcome of the command. */
    Outcome outcome(CommandResult result) {
        long chain = Fingerprint.mix(base.chain(), fingerprint(command), result.fingerprint());
        next.sessions(sessions)
                .results(results)
                .automaticResults(automaticResults)
                .locks(locks)
                .chain(chain);
        return createsRevision() ? changedOutcome(result) : unchangedOutcome(result);
    }

    /**
     * Returns the fingerprint of the command for the hash chain. A write in a session already contains a digest of its operation, which
     * is reused. The node and the principal in the stamp of such a write are left out, because its events contain them.
     */
    private static long fingerprint(Command command) {
        return command.getDigest() == 0
                ? Fingerprint.of(command)
                : Fingerprint.mix(
                        command.getStamp().getTimeMillis(),
                        command.getStamp().getTerm(),
                        command.getSession(),
                        command.getGeneration(),
                        command.getSequence(),
                        command.getAckBelow(),
                        command.getDigest());
    }

    /**
     * Builds the outcome of a command without a new revision.
     *
     * <p>The clock advances with every command, with two exceptions that wait for a command with events: a clock jump,
     * because an event has to report it, and the first setting of the clock, because the cluster does not exist until
     * then.
     *
     * <p>The leases may have changed without an event: an ended lease is removed when other commands have removed or replaced the last
     * instances under it. The remaining times of locks can also change without an event.
     */
    private Outcome unchangedOutcome(CommandResult result) {
        boolean keepsClock = clockJumped || base.clusterId().isEmpty() || beginsEpoch();
        next.clockMillis(keepsClock ? base.clockMillis() : clockMillis).leases(leases);
        return new Outcome(next.build(), result, List.of());
    }

    private Outcome changedOutcome(CommandResult result) {
        OutageChanges.follow(this, events);
        List<EventRecord> numbered = finishEvents();
        EventRing ring = base.events().append(numbered, settings.getMaxEvents()).limitedTo(quota.eventBytes());
        Catalog trimmed = catalog.evictTombstones(settings.getMaxTombstones())
                .evictTombstonesAbove(
                        quota.tombstoneBytes(usedBytes()) - outages.heapBytes(), Limits.MAX_EVICTIONS_PER_COMMAND);
        RegistryState state = next.newRevision(nextRevision())
                .clockMillis(clockMillis)
                .catalog(trimmed)
                .leases(leases)
                .keyspaces(
                        rules.past().hasKeyspaceChanges()
                                ? keyspaces.summariseAbove(
                                        quota.ledgerBytes(usedBytes(), trimmed.tombstoneBytes() + outages.heapBytes()))
                                : keyspaces)
                .pairs(pairs)
                .outages(outages)
                .access(access)
                .maintenance(maintenance)
                .quota(quota)
                .shares(shares.withBaseline(NamespaceGate.nextBaseline(this)))
                .events(ring)
                .build();
        return new Outcome(state, result, numbered);
    }

    private List<EventRecord> finishEvents() {
        if (clockJumped) {
            Stamp stamp = command.getStamp();
            emit(
                            EventType.EVENT_TYPE_CLOCK_JUMP,
                            "the leader's clock went from " + base.clockMillis() + " to " + stamp.getTimeMillis()
                                    + " ms; taken as " + clockMillis)
                    .setActor(stamp.getNode())
                    .setLeaderTimeMillis(stamp.getTimeMillis());
            Collections.rotate(events, 1);
        }
        EventRecord[] numbered = new EventRecord[events.size()];
        for (int i = 0; i < numbered.length; i++) {
            long sequence = base.events().lastSequence() + i + 1;
            numbered[i] = events.get(i).toRecord(sequence, nextRevision(), clockMillis, base.featureLevel(), writer);
        }
        return List.of(numbered);
    }
}
