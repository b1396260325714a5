// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.event.EventRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.core.replay.PastRules;
import dev.muster.core.wire.WireWriter;
import dev.muster.reserved.IncidentType;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Failover;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.NumberRange;
import dev.muster.v1.Pair;
import dev.muster.v1.Restore;
import dev.muster.v1.Status;
import dev.muster.v1.Suspicion;
import dev.muster.v1.UpdateKind;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Event} that a command emits. Each change has at least one, so for speed it is encoded directly, without
 * building the protobuf message. Not thread-safe.
 */
final class EventDraft {
    private final EventType type;
    private final String cause;
    private String actor;
    private @Nullable InstanceName key;
    private long incarnation;
    private long lease;
    private long session;
    private long term;
    private String keyspace = "";
    private @Nullable NumberRange keys;
    private int status;
    private String kind = "";
    private @Nullable UndoRecord past;
    private @Nullable Failover failover;
    private @Nullable Pair pair;
    private @Nullable MaintenanceRecord maintenance;
    private @Nullable Restore restore;
    private long leaderTimeMillis;
    private int update;
    private int suspicion;
    private boolean mayReplace;
    private boolean checkFailed;

    EventDraft(EventType type, String cause, String actor, long session) {
        this.type = type;
        this.cause = cause;
        this.actor = actor;
        this.session = session;
    }

    EventDraft setActor(String actor) {
        this.actor = actor;
        return this;
    }

    @Nullable
    InstanceName key() {
        return key;
    }

    EventDraft setKey(InstanceName key) {
        this.key = key;
        return this;
    }

    EventDraft setIncarnation(long incarnation) {
        this.incarnation = incarnation;
        return this;
    }

    EventDraft setLease(long lease) {
        this.lease = lease;
        return this;
    }

    EventDraft setSession(long session) {
        this.session = session;
        return this;
    }

    EventDraft setTerm(long term) {
        this.term = term;
        return this;
    }

    EventDraft setKeyspace(String keyspace) {
        this.keyspace = keyspace;
        return this;
    }

    EventDraft setKeys(NumberRange keys) {
        this.keys = keys;
        return this;
    }

    EventDraft setStatus(Status status) {
        this.status = status.getNumber();
        return this;
    }

    EventDraft setKind(String kind) {
        this.kind = kind;
        return this;
    }

    EventDraft setPast(UndoRecord past) {
        this.past = past;
        return this;
    }

    EventDraft setFailover(Failover failover) {
        this.failover = failover;
        return this;
    }

    EventDraft setMaintenance(@Nullable MaintenanceRecord maintenance) {
        this.maintenance = maintenance;
        return this;
    }

    EventDraft setPair(Pair pair) {
        this.pair = pair;
        return this;
    }

    EventDraft setRestore(Restore restore) {
        this.restore = restore;
        return this;
    }

    EventDraft setLeaderTimeMillis(long leaderTimeMillis) {
        this.leaderTimeMillis = leaderTimeMillis;
        return this;
    }

    EventDraft setSuspicion(Suspicion suspicion) {
        this.suspicion = suspicion.getNumber();
        return this;
    }

    EventDraft setMayReplace(boolean mayReplace) {
        this.mayReplace = mayReplace;
        return this;
    }

    EventDraft setCheckFailed(boolean checkFailed) {
        this.checkFailed = checkFailed;
        return this;
    }

    EventType type() {
        return type;
    }

    /** Whether the event reports a loss: its instance has ended without a request, and no keeper is about to restart it. */
    boolean isLoss() {
        return type == EventType.EVENT_TYPE_INSTANCE_EXPIRED
                || checkFailed
                || (type == EventType.EVENT_TYPE_CLIENT && kind.equals(IncidentType.GAVE_UP.eventKind()));
    }

    /** The instance before the event. */
    @Nullable
    InstanceRecord pastInstance() {
        return past == null ? null : past.instance();
    }

    /** Returns an event with only the fields that a list of losses needs. */
    Event toLoss(InstanceName name, long timeMillis) {
        Event.Builder loss = Event.newBuilder()
                .setKey(name.toProto())
                .setTimeMillis(timeMillis)
                .setType(type)
                .setKind(kind)
                .setCause(cause)
                .setLease(lease)
                .setSession(session)
                .setCheckFailed(checkFailed);
        InstanceRecord removed = pastInstance();
        if (removed != null) {
            Instance last = removed.toInstance();
            Instance.Builder kept = loss.getPastBuilder()
                    .getInstanceBuilder()
                    .setZone(last.getZone())
                    .setVersion(last.getVersion());
            last.getEndpointsList()
                    .forEach(endpoint -> kept.addEndpointsBuilder().setHost(endpoint.getHost()));
            if (SystemMetadata.isCopy(last)) {
                kept.putMetadata(ReservedNames.OWNER, last.getMetadataOrThrow(ReservedNames.OWNER));
            }
        }
        return loss.build();
    }

    /** Sets the kind of an update: redeployed if the endpoints, zone or version have changed, otherwise in place. */
    EventDraft setUpdate(Instance before, Instance after) {
        boolean isInPlace = before.getEndpointsList().equals(after.getEndpointsList())
                && before.getZone().equals(after.getZone())
                && before.getVersion().equals(after.getVersion());
        this.update = isInPlace ? UpdateKind.UPDATE_KIND_IN_PLACE_VALUE : UpdateKind.UPDATE_KIND_REDEPLOYED_VALUE;
        return this;
    }

    /** Encodes the event at its position in the event log, with the fields of the active feature level. */
    EventRecord toRecord(long sequence, long revision, long timeMillis, int featureLevel, WireWriter out) {
        out.clear();
        out.number(Event.CHECK_FAILED_FIELD_NUMBER, checkFailed ? 1 : 0);
        out.number(Event.MAY_REPLACE_FIELD_NUMBER, mayReplace ? 1 : 0);
        out.number(Event.SUSPICION_FIELD_NUMBER, suspicion);
        if (PastRules.at(featureLevel).hasDetails()) {
            out.number(Event.UPDATE_FIELD_NUMBER, update);
            out.number(Event.LEADER_TIME_MILLIS_FIELD_NUMBER, leaderTimeMillis);
            out.message(Event.RESTORE_FIELD_NUMBER, restore);
        }
        out.message(Event.MAINTENANCE_FIELD_NUMBER, maintenance);
        out.message(Event.PAIR_FIELD_NUMBER, pair);
        out.message(Event.FAILOVER_FIELD_NUMBER, failover);
        if (past != null) {
            past.writeTo(out);
        }
        out.text(Event.KIND_FIELD_NUMBER, kind);
        out.number(Event.STATUS_FIELD_NUMBER, status);
        out.message(Event.KEYS_FIELD_NUMBER, keys);
        out.text(Event.KEYSPACE_FIELD_NUMBER, keyspace);
        out.number(Event.TERM_FIELD_NUMBER, term);
        out.number(Event.SESSION_FIELD_NUMBER, session);
        out.number(Event.LEASE_FIELD_NUMBER, lease);
        out.number(Event.INCARNATION_FIELD_NUMBER, incarnation);
        if (key != null) {
            writeKey(key, out);
        }
        out.text(Event.ACTOR_FIELD_NUMBER, actor);
        out.text(Event.CAUSE_FIELD_NUMBER, cause);
        out.number(Event.TYPE_FIELD_NUMBER, type.getNumber());
        out.number(Event.TIME_MILLIS_FIELD_NUMBER, timeMillis);
        out.number(Event.REVISION_FIELD_NUMBER, revision);
        out.number(Event.SEQUENCE_FIELD_NUMBER, sequence);
        return new EventRecord(sequence, timeMillis, type.getNumber(), lease, session, out.toByteArray());
    }

    private static void writeKey(InstanceName key, WireWriter out) {
        int before = out.size();
        out.text(InstanceKey.ID_FIELD_NUMBER, key.id());
        out.text(InstanceKey.SERVICE_FIELD_NUMBER, key.service().service());
        out.text(InstanceKey.NAMESPACE_FIELD_NUMBER, key.service().namespace());
        out.endMessage(Event.KEY_FIELD_NUMBER, before);
    }
}
