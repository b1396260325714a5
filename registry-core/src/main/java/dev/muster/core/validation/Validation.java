// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MessageOrBuilder;
import dev.muster.core.Limits;
import dev.muster.core.NamespaceShares;
import dev.muster.core.Quota;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceValues;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.replay.PastRules;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.MarkDown;
import dev.muster.internal.v1.NodeReport;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Registration;
import dev.muster.internal.v1.Settings;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.Consistency;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Moment;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.util.HashSet;
import java.util.Set;

/**
 * Validates requests by the rules that do not depend on the state of the registry.
 *
 * <p>Each method returns normally if the request is valid. Otherwise it throws a {@link Rejection} that names the first
 * invalid field. The server validates a request before it enters the log, to answer early. {@code Registry#apply}
 * validates it again and relies on no other node. Immutable, thus thread-safe.
 */
public final class Validation {
    private static final Validation[] BY_LEVEL = {
        new Validation(1), new Validation(2), new Validation(3), new Validation(4), new Validation(5), new Validation(6)
    };

    private final PastRules past;
    private final InstanceValidation instances = new InstanceValidation(this);
    private final KeyspaceValidation keyspaces = new KeyspaceValidation(this);
    private final EventValidation events = new EventValidation(this);
    private final AccessValidation access = new AccessValidation(this);
    private final LockValidation locks = new LockValidation(this);
    private final FleetValidation fleet = new FleetValidation(this);
    private final MaintenanceValidation maintenance = new MaintenanceValidation(this);

    private Validation(int level) {
        this.past = PastRules.at(level);
    }

    /**
     * Returns the rules of a feature level. The rules of a released level and the messages of its rejections are frozen, because
     * nodes compare hashes over the results.
     *
     * @param featureLevel the active feature level of the cluster; 0 (the cluster is not created yet) counts as 1
     */
    public static Validation forFeatureLevel(int featureLevel) {
        return BY_LEVEL[Math.max(1, Math.min(featureLevel, BY_LEVEL.length)) - 1];
    }

    public InstanceValidation instances() {
        return instances;
    }

    public KeyspaceValidation keyspaces() {
        return keyspaces;
    }

    public EventValidation events() {
        return events;
    }

    public AccessValidation access() {
        return access;
    }

    public LockValidation locks() {
        return locks;
    }

    public FleetValidation fleet() {
        return fleet;
    }

    public MaintenanceValidation maintenance() {
        return maintenance;
    }

    public PastRules past() {
        return past;
    }

    /** Rejects the field named by {@code what} unless the feature level has it. */
    private void require(boolean isSupported, String what) {
        if (!isSupported) {
            throw unsupported(what);
        }
    }

    /** Returns the rejection for something that the feature level does not support. */
    public Rejection unsupported(String what) {
        return Rejection.unsupported(what, past.level());
    }

    public void register(RegisterRequest request) {
        registration(request, request.hasAbsent());
        absent(request.getAbsent(), request.getSupersedes());
        instances.instance(InstanceValues.of(request.getInstance()));
    }

    /** Checks the fields of a registration, except for the instance that it contains. */
    public void registration(Registration request) {
        registration(request, request.hasAbsent());
        absent(request.getAbsent(), request.getSupersedes());
    }

    /**
     * Rejects a registration with unknown fields, and names the one with the lowest number. Below feature level 3, the field
     * {@code absent} counts as unknown, whatever its value is.
     */
    private void registration(MessageOrBuilder request, boolean hasAbsent) {
        int tooNew = hasAbsent && !past.hasRegisterIfAbsent() ? RegisterRequest.ABSENT_FIELD_NUMBER : 0;
        rejectUnknownField(lowest(lowestUnknownField(request), tooNew), "register");
    }

    /** Returns the lower one of two field numbers, of which 0 means none. */
    static int lowest(int field, int other) {
        return field == 0 || other == 0 ? field + other : Math.min(field, other);
    }

    private static void absent(boolean absent, long supersedes) {
        if (absent && supersedes != 0) {
            throw Rejection.invalid(
                    "supersedes",
                    Long.toUnsignedString(supersedes),
                    "0 together with absent, which allows no predecessor");
        }
    }

    public void deregister(DeregisterRequest request) {
        rejectUnknownFields(request, "deregister");
        key(request.getKey());
    }

    public void update(UpdateRequest request) {
        int newest = lowest(
                request.getRemoveMetadataCount() > 0 ? UpdateRequest.REMOVE_METADATA_FIELD_NUMBER : 0,
                request.hasDrain() ? UpdateRequest.DRAIN_FIELD_NUMBER : 0);
        rejectUnknownField(lowest(lowestUnknownField(request), past.hasOverrides() ? 0 : newest), "update");
        key(request.getKey());
        InstanceValidation.removedKeys(request);
        if (request.getDrain() && request.hasStatus() && request.getStatus() != Status.STATUS_DRAINING) {
            throw Rejection.invalid("status", request.getStatus().name(), "DRAINING or none, together with drain");
        }
        if (request.hasStatus()) {
            InstanceValidation.status("status", request.getStatus(), false);
        }
        if (request.hasWeight()) {
            InstanceValidation.weight("weight", request.getWeight());
        }
        if (request.hasMetadata()) {
            rejectUnknownFields(request.getMetadata(), "metadata");
            InstanceValidation.metadata(
                    "metadata", request.getMetadata().getEntriesMap().entrySet());
        }
    }

    public void markDown(MarkDown request) {
        rejectUnknownFields(request, "mark_down");
        key(request.getKey());
        ttlMillis(request.getTtlMillis());
    }

    /** Checks the size of a batch and each of its changes. */
    public void batch(BatchRequest request) {
        rejectUnknownFields(request, "batch");
        operationSize(request.getSerializedSize());
        int count = request.getChangesCount();
        if (count < 1 || count > Limits.MAX_BATCH_CHANGES) {
            throw Rejection.invalid("changes", count, "1 to " + Limits.MAX_BATCH_CHANGES);
        }
        Set<InstanceName> keys = new HashSet<>();
        for (int i = 0; i < count; i++) {
            try {
                change(request.getChanges(i), keys);
            } catch (Rejection rejection) {
                throw rejection.withPrefix("changes[" + i + "]");
            }
        }
    }

    public void grantLease(GrantLeaseRequest request) {
        rejectUnknownFields(request, "grant_lease");
        ttlMillis(request.getTtlMillis());
    }

    /** Checks the TTL of a lease. */
    public static void ttlMillis(int ttlMillis) {
        if (ttlMillis < Limits.MIN_TTL_MILLIS || ttlMillis > Limits.MAX_TTL_MILLIS) {
            throw Rejection.invalid(
                    "ttl_millis",
                    Integer.toUnsignedLong(ttlMillis),
                    Limits.MIN_TTL_MILLIS + " to " + Limits.MAX_TTL_MILLIS);
        }
    }

    /** Checks the size of a quota. */
    public static void quotaBytes(long bytes) {
        if (bytes < Quota.MIN_BYTES || bytes > Quota.MAX_BYTES) {
            throw Rejection.invalid("bytes", Long.toUnsignedString(bytes), Quota.MIN_BYTES + " to " + Quota.MAX_BYTES);
        }
    }

    public void namespaceQuota(SetNamespaceQuotaRequest request) {
        rejectUnknownFields(request, "set_namespace_quota");
        TextRules.checkName("namespace", request.getNamespace(), Limits.MAX_NAME_CHARS);
        if (request.getNamespace().equals(ServiceName.SYSTEM_NAMESPACE)) {
            throw Rejection.invalid(
                    "namespace", request.getNamespace(), "another one; the programs of the registry have no quota");
        }
        long bytes = request.getBytes();
        if (bytes != 0 && (bytes < NamespaceShares.MIN_QUOTA_BYTES || bytes > Quota.MAX_BYTES)) {
            throw Rejection.invalid(
                    "bytes",
                    Long.toUnsignedString(bytes),
                    NamespaceShares.MIN_QUOTA_BYTES + " to " + Quota.MAX_BYTES + ", or 0 for none");
        }
    }

    /** Checks the name of a client program, which may be empty. */
    public static void clientName(String clientName) {
        TextRules.checkText("client_name", clientName, Limits.MAX_LABEL_CHARS);
    }

    public static void node(String node) {
        TextRules.checkName("node", node, Limits.MAX_SHORT_NAME_CHARS);
    }

    public void lookup(LookupRequest request) {
        service(request.getNamespace(), request.getService());
        if (!request.getId().isEmpty()) {
            instanceId("id", request.getId());
        }
        read(request.getRead());
        checkMoment(request.hasAt(), request.getAt());
    }

    /** Checks a request for a page of services, except for its page token. */
    public void listServices(ListServicesRequest request) {
        anyNamespace(request.getNamespace());
        TextRules.checkText("contains", request.getContains(), 2 * Limits.MAX_NAME_CHARS + 1);
        if (request.getNamesCount() > Limits.MAX_PAGE_SIZE) {
            throw Rejection.invalid("names", request.getNamesCount(), "at most " + Limits.MAX_PAGE_SIZE);
        }
        pageSize(request.getPageSize());
        read(request.getRead());
        checkMoment(request.hasAt(), request.getAt());
    }

    /** Checks a request for a page of instances, except for its page token. */
    public static void listInstances(ListInstancesRequest request) {
        anyNamespace(request.getNamespace());
        TextRules.checkText("host", request.getHost(), Limits.MAX_HOST_CHARS);
        pageSize(request.getPageSize());
        read(request.getRead());
    }

    static void anyNamespace(String namespace) {
        if (!namespace.isEmpty()) {
            TextRules.checkName("namespace", namespace, Limits.MAX_NAME_CHARS);
        }
    }

    /** Checks the consistency options of a read. */
    public static void read(ReadOptions read) {
        if (read.getConsistency() == Consistency.UNRECOGNIZED) {
            throw Rejection.invalid("read.consistency", read.getConsistencyValue(), "a known consistency");
        }
        int age = read.getMaxAgeMillis();
        if (read.getConsistency() == Consistency.CONSISTENCY_BOUNDED && (age < 1 || age > Limits.MAX_READ_AGE_MILLIS)) {
            throw Rejection.invalid(
                    "read.max_age_millis", Integer.toUnsignedLong(age), "1 to " + Limits.MAX_READ_AGE_MILLIS);
        }
        if (read.getMinRevision() < 0) {
            throw Rejection.invalid(
                    "read.min_revision", Long.toUnsignedString(read.getMinRevision()), "a revision that was returned");
        }
    }

    private static void checkMoment(boolean isSet, Moment at) {
        boolean valid = switch (at.getAtCase()) {
            case REVISION -> at.getRevision() > 0;
            case TIME_MILLIS -> at.getTimeMillis() > 0;
            case AT_NOT_SET -> !isSet;
        };
        if (!valid) {
            throw Rejection.invalid(
                    "at",
                    at.hasRevision() ? Long.toUnsignedString(at.getRevision()) : Long.toString(at.getTimeMillis()),
                    "a revision that was made, or a time after 1970");
        }
    }

    /** Checks the name of a service. An empty namespace means the default one. */
    public void service(String namespace, String service) {
        anyNamespace(namespace);
        serviceName("service", service);
    }

    /** Checks that each setting of a cluster is within its limits. */
    public void settings(Settings settings) {
        rejectUnknownFields(settings, "settings");
        checkSetting("max_instances", settings.getMaxInstances(), 1, Limits.MAX_SETTING_COUNT);
        checkSetting("max_instances_per_service", settings.getMaxInstancesPerService(), 1, Limits.MAX_SETTING_COUNT);
        checkSetting("max_sessions", settings.getMaxSessions(), 1, Limits.MAX_SETTING_COUNT);
        checkSetting("max_leases", settings.getMaxLeases(), 1, Limits.MAX_SETTING_COUNT);
        checkSetting("max_outcomes", settings.getMaxOutcomes(), 1, Limits.MAX_SETTING_OUTCOMES);
        checkSetting("max_tombstones", settings.getMaxTombstones(), 0, Limits.MAX_SETTING_COUNT);
        checkSetting("max_events", settings.getMaxEvents(), 1, Limits.MAX_SETTING_COUNT);
        checkSetting("expiry_budget_percent", settings.getExpiryBudgetPercent(), 0, 100);
        checkSetting(
                "expiry_budget_min_instances", settings.getExpiryBudgetMinInstances(), 1, Limits.MAX_SETTING_COUNT);
        checkSetting("expiry_window_millis", settings.getExpiryWindowMillis(), 1, Limits.MAX_SETTING_MILLIS);
        checkSetting("hold_millis", settings.getHoldMillis(), 1, Limits.MAX_SETTING_MILLIS);
        checkSetting("max_pairs", settings.getMaxPairs(), 0, Limits.MAX_SETTING_COUNT);
        checkSetting("pair_grace_millis", settings.getPairGraceMillis(), Limits.MIN_TTL_MILLIS, Limits.MAX_TTL_MILLIS);
    }

    public void openSession(OpenSession request) {
        rejectUnknownFields(request, "open_session");
        clientName(request.getClientName());
        ttlMillis(request.getTtlMillis());
    }

    /**
     * Checks that a command has no unknown fields, and that the feature level supports its type of operation. Does not check the
     * content of the operation.
     */
    public void command(Command command) {
        rejectUnknownFields(command, "command");
        if (!past.has(command.getOpCase())) {
            // Same message as in the releases that do not know these fields.
            throw unsupported("field " + command.getOpCase().getNumber() + " of command");
        }
    }

    /** How many instances one command may remove together with their leases. */
    public int maxRemovals() {
        return past.endsLeasesInSteps() ? Limits.MAX_REMOVALS_PER_COMMAND : Integer.MAX_VALUE;
    }

    /** Checks the number of leases in a command. */
    public static void leaseCount(int count) {
        if (count > Limits.MAX_LEASES_PER_COMMAND) {
            throw Rejection.invalid("leases", count, "at most " + Limits.MAX_LEASES_PER_COMMAND);
        }
    }

    public void nodeReport(NodeReport request) {
        rejectUnknownFields(request, "node_report");
        node(request.getNode());
        TextRules.checkText("text", request.getText(), Limits.MAX_REPORT_CHARS);
    }

    /** Checks the first command of a term. */
    public void termStarted(TermStarted request) {
        rejectUnknownFields(request, "term_started");
        node(request.getNode());
    }

    /** Checks the data for a new cluster. */
    public void genesis(Genesis genesis, Stamp stamp) {
        rejectUnknownFields(genesis, "genesis");
        if (genesis.getLockPauseMillis() != 0) {
            require(past.hasSafeRestores(), "field " + Genesis.LOCK_PAUSE_MILLIS_FIELD_NUMBER + " of genesis");
            checkSetting(
                    "genesis.lock_pause_millis",
                    genesis.getLockPauseMillis(),
                    Limits.MIN_LOCK_PAUSE_MILLIS,
                    Limits.MAX_TTL_MILLIS);
        }
        if (genesis.getQuotaBytes() != 0) {
            require(past.hasQuota(), "field " + Genesis.QUOTA_BYTES_FIELD_NUMBER + " of genesis");
            quotaBytes(genesis.getQuotaBytes());
        }
        if (genesis.getClusterId().isEmpty()) {
            throw Rejection.invalid("genesis.cluster_id", "", "the id of the new cluster");
        }
        TextRules.checkText("genesis.cluster_id", genesis.getClusterId(), Limits.MAX_LABEL_CHARS);
        checkSetting("genesis.feature_level", genesis.getFeatureLevel(), 1, past.level());
        settings(genesis.getSettings());
        if (!genesis.getOperatorCertificate().isEmpty()) {
            if (!PastRules.at(genesis.getFeatureLevel()).hasAccessControl()) {
                throw unsupported("field " + Genesis.OPERATOR_CERTIFICATE_FIELD_NUMBER + " of genesis");
            }
            TextRules.checkText(
                    "genesis.operator_certificate", genesis.getOperatorCertificate(), Limits.MAX_LABEL_CHARS);
        }
        if (stamp.getTimeMillis() < 1 || stamp.getTimeMillis() > Limits.MAX_CLOCK_MILLIS) {
            throw Rejection.invalid("stamp.time_millis", stamp.getTimeMillis(), "1 to " + Limits.MAX_CLOCK_MILLIS);
        }
        if (stamp.getTerm() < 0) {
            throw Rejection.invalid("stamp.term", Long.toUnsignedString(stamp.getTerm()), "a term of the log");
        }
    }

    /** Checks the data that the leader adds to a command. */
    public void stamp(Stamp stamp) {
        rejectUnknownFields(stamp, "stamp");
        if (!stamp.getIdentity().isEmpty()) {
            require(past.hasAccessControl(), "field " + Stamp.IDENTITY_FIELD_NUMBER + " of stamp");
            TextRules.checkText("stamp.identity", stamp.getIdentity(), Limits.MAX_SHORT_NAME_CHARS);
        }
        TextRules.checkText("stamp.principal", stamp.getPrincipal(), Limits.MAX_PRINCIPAL_CHARS);
        TextRules.checkText("stamp.node", stamp.getNode(), Limits.MAX_SHORT_NAME_CHARS);
    }

    /** Checks the idempotency key of a command, and that the command may have one. */
    public void requestKey(Command command) {
        require(past.hasIdempotencyKeys(), "field " + Command.REQUEST_KEY_FIELD_NUMBER + " of command");
        if (command.getSession() != 0) {
            throw Rejection.invalid("request_key", command.getRequestKey(), "none in a session, which has sequences");
        }
        requestKey(command.getRequestKey());
    }

    /** Checks the idempotency key of a request. */
    public static void requestKey(String key) {
        TextRules.checkText("request_key", key, Limits.MAX_REQUEST_KEY_CHARS);
    }

    /** Checks the size of an encoded operation. */
    public static void operationSize(int bytes) {
        if (bytes > Limits.MAX_OPERATION_BYTES) {
            throw Rejection.invalid(
                    "operation", bytes + " bytes", "at most " + Limits.MAX_OPERATION_BYTES + " bytes when encoded");
        }
    }

    /** Rejects a message with unknown fields. They must not be ignored, because the sender relies on them. */
    public void rejectUnknownFields(MessageOrBuilder message, String what) {
        rejectUnknownField(lowestUnknownField(message), what);
    }

    /**
     * Rejects a message with unknown fields, or with a field whose number is above {@code lastKnown}, the last field that the
     * feature level supports.
     */
    void rejectFieldsAbove(int lastKnown, MessageOrBuilder message, String what) {
        int unknown = lowestUnknownField(message);
        for (FieldDescriptor field : message.getAllFields().keySet()) {
            unknown = lowest(unknown, field.getNumber() > lastKnown ? field.getNumber() : 0);
        }
        rejectUnknownField(unknown, what);
    }

    private static int lowestUnknownField(MessageOrBuilder message) {
        return message.getUnknownFields().isEmpty()
                ? 0
                : message.getUnknownFields().asMap().keySet().iterator().next();
    }

    /** Throws the rejection for the unknown field with this number. Does nothing for 0, which means that no field is unknown. */
    void rejectUnknownField(int field, String what) {
        if (field != 0) {
            throw unsupported("field " + field + " of " + what);
        }
    }

    private void change(Change change, Set<InstanceName> keys) {
        rejectUnknownFields(change, "change");
        InstanceKey key = switch (change.getChangeCase()) {
            case REGISTER -> {
                register(change.getRegister());
                yield change.getRegister().getInstance().getKey();
            }
            case DEREGISTER -> {
                deregister(change.getDeregister());
                yield change.getDeregister().getKey();
            }
            case UPDATE -> {
                update(change.getUpdate());
                yield change.getUpdate().getKey();
            }
            case CHANGE_NOT_SET -> throw Rejection.invalid("change", "", "register, deregister or update");
        };
        if (!keys.add(InstanceName.of(key))) {
            throw Rejection.invalid("key", InstanceName.of(key).toString(), "each instance once");
        }
    }

    public static void pageSize(int pageSize) {
        if (pageSize < 0 || pageSize > Limits.MAX_PAGE_SIZE) {
            throw Rejection.invalid("page_size", Integer.toUnsignedLong(pageSize), "0 to " + Limits.MAX_PAGE_SIZE);
        }
    }

    void key(InstanceKey key) {
        rejectUnknownFields(key, InstanceKeyFieldPaths.OF_REQUEST.key());
        key(InstanceKeyFieldPaths.OF_REQUEST, key.getNamespace(), key.getService(), key.getId());
    }

    void key(InstanceKeyFieldPaths fields, String namespace, String service, String id) {
        if (!namespace.isEmpty()) {
            TextRules.checkName(fields.namespace(), namespace, Limits.MAX_NAME_CHARS);
        }
        serviceName(fields.service(), service);
        instanceId(fields.id(), id);
    }

    void serviceName(String field, String name) {
        if (past.hasPresentNames()) {
            TextRules.checkServiceName(field, name, Limits.MAX_NAME_CHARS);
        } else {
            TextRules.checkName(field, name, Limits.MAX_NAME_CHARS);
        }
    }

    /** Checks the id of an instance. */
    public void instanceId(String field, String id) {
        if (past.hasPresentNames()) {
            TextRules.checkInstanceId(field, id, Limits.MAX_NAME_CHARS);
        } else {
            TextRules.checkName(field, id, Limits.MAX_NAME_CHARS);
        }
    }

    /** Checks the host of an endpoint. */
    public void host(String field, String host) {
        if (past.hasPresentNames()) {
            HostRules.check(field, host);
        } else {
            TextRules.checkHost(field, host);
        }
    }

    private static void checkSetting(String field, int value, int lowest, int highest) {
        if (value < lowest || value > highest) {
            throw Rejection.invalid(field, Integer.toUnsignedLong(value), lowest + " to " + highest);
        }
    }
}
