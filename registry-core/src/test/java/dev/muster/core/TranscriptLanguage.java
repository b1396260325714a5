// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import com.google.protobuf.ByteString;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.AdvanceMaintenance;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.CountDownLock;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.MarkDown;
import dev.muster.internal.v1.NodeReport;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.RaiseFeatureLevel;
import dev.muster.internal.v1.ResumeLeases;
import dev.muster.internal.v1.SetQuota;
import dev.muster.internal.v1.Settings;
import dev.muster.internal.v1.SweepLeases;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.AllowNewKeyspacesRequest;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.CloseSessionRequest;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.Credential;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.Metadata;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Number;
import dev.muster.v1.NumberRange;
import dev.muster.v1.Pair;
import dev.muster.v1.PairPart;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.RetireKeyspaceRequest;
import dev.muster.v1.ReturnKeysRequest;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLockRequest;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateKeyspaceRequest;
import dev.muster.v1.UpdateRequest;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Parses a line of a transcript as a command. A line consists of a verb, words, and {@code name=value} options:
 *
 * <pre>
 *   term 1 node-2 cluster=b epoch=9 pause=5000 (restores the current state in another cluster)
 *   term 1 node-1 max_events=10          register web/a host=10.0.0.1:80 lease=4 supersedes=7 zone=z meta.k=v absent=true
 *   deregister team/web/a incarnation=3  update web/a status=DRAINING weight=5 meta.k=v expected=9
 *   batch register web/a ; deregister b  grant ttl=10000      revoke 4      expire 4 5 [over]     resume 4
 *   open name ttl=10000 gen=1            close                report node-2 its disk is slow
 *   append deployed release 7 about=web/a
 *   level 1                              barrier                   sweep
 *   maintain host=h1 reason=patch for=2h     end-maintenance service=team/web id=a     advance
 *   maintain host=h1 aliases=a,b keep=2 may-empty=default/web confirmed
 *   update web/a remove=k,muster.check drain=true
 *   quota 1048576 source=OPERATOR        suspect 4            clear 4      namespace-quota test 65536
 *   keyspace invoice width=32 start=1 max=9   next invoice 5   return invoice 4 5   resume-keys invoice 100
 *   keyspace invoice rate=9 burst=9 share=1 shares=2          next invoice 0 up-to=9 reserve=2
 *   advance-keys invoice 100   update-keys invoice max=9 rate=9 burst=9   retire-keys invoice   allow-new-keys
 *   role payments register:default/pay* read:*&#47;*    delete-role payments
 *   principal api payments reader        delete-principal api
 *   token api t1 [expires=9]             certificate api c1       revoke-credential api t1
 *   acquire jobs ann ttl=5000            keep jobs 7-2 60000 keep=1    release jobs handle=7-2 (or contender=...)
 *   take-away jobs [now] token=9         count-down jobs 2 500 (incarnation and remaining time)
 * </pre>
 *
 * <p>Every command accepts the options {@code at=+5s} (the leader's clock relative to the registry's clock),
 * {@code term=2}, {@code by=bob} and {@code as=api}, the authenticated principal. A command in a session has the options {@code session=3 seq=1} and optionally
 * {@code gen=1 ack=1 digest=7}. Another command may have an idempotency key: {@code key=k}.
 */
public final class TranscriptLanguage {
    private final RegistryState state;
    private final Map<String, String> options = new LinkedHashMap<>();
    private final List<String> words = new ArrayList<>();

    private TranscriptLanguage(RegistryState state, List<String> parts) {
        this.state = state;
        for (String part : parts) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                options.put(part.substring(0, equals), part.substring(equals + 1));
            } else {
                words.add(part);
            }
        }
    }

    /** Parses the line. The command has the current term and clock of the state. */
    public static Command parse(RegistryState state, String line) {
        List<String> parts = Arrays.asList(line.trim().split("\\s+", -1));
        if (parts.get(0).equals("batch")) {
            return batch(state, line.trim().substring("batch".length()));
        }
        TranscriptLanguage language = new TranscriptLanguage(state, parts);
        Command command = language.command();
        language.checkAllRead();
        return command;
    }

    private static Command batch(RegistryState state, String changes) {
        Command.Builder command = Commands.on(state);
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        for (String change : changes.split(";", -1)) {
            TranscriptLanguage language =
                    new TranscriptLanguage(state, Arrays.asList(change.trim().split("\\s+", -1)));
            batch.addChanges(language.change());
            language.stampAndSession(command);
            language.checkAllRead();
        }
        return command.setBatch(batch).build();
    }

    private Command command() {
        Command.Builder command = Commands.on(state);
        String verb = words.get(0);
        switch (verb) {
            case "term" -> command.setTermStarted(termStarted());
            case "register" -> command.setRegister(RegistrationEncoder.of(register()));
            case "deregister" -> command.setDeregister(deregister());
            case "acknowledge" ->
                command.setAcknowledgeLosses(AcknowledgeLossesRequest.newBuilder()
                        .addLosses(deregister().getKey())
                        .setRevision(number("revision", 0)));
            case "mark-down" ->
                command.setMarkDown(MarkDown.newBuilder()
                        .setKey(deregister().getKey())
                        .setModifyRevision(number("revision", 0))
                        .setTtlMillis((int) number("ttl", 0)));
            case "update" -> command.setUpdate(update());
            case "grant" -> command.setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis((int) number("ttl", 0)));
            case "revoke" ->
                command.setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(id(1)));
            case "open" -> command.setOpenSession(openSession());
            case "close" -> command.setCloseSession(CloseSessionRequest.getDefaultInstance());
            case "keyspace" -> command.setCreateKeyspace(keyspace());
            case "next" -> command.setNextKeySet(nextKeySet());
            case "advance-keys" ->
                command.getChangeKeyspaceBuilder()
                        .setAdvance(AdvanceKeyspaceRequest.newBuilder()
                                .setKeyspace(words.get(1))
                                .setTo(number(words.get(2))));
            case "update-keys" -> command.getChangeKeyspaceBuilder().setUpdate(updateKeyspace());
            case "retire-keys" ->
                command.getChangeKeyspaceBuilder()
                        .setRetire(RetireKeyspaceRequest.newBuilder().setKeyspace(words.get(1)));
            case "allow-new-keys" ->
                command.getChangeKeyspaceBuilder().setAllowNew(AllowNewKeyspacesRequest.getDefaultInstance());
            case "return" ->
                command.setReturnKeys(ReturnKeysRequest.newBuilder()
                        .setKeyspace(words.get(1))
                        .setKeys(NumberRange.newBuilder()
                                .setFirst(number(words.get(2)))
                                .setLast(number(words.get(3)))));
            case "resume-keys" ->
                command.setResumeKeyspace(ResumeKeyspaceRequest.newBuilder()
                        .setKeyspace(words.get(1))
                        .setFrom(number(words.get(2))));
            case "expire" ->
                command.setExpireLeases(ExpireLeases.newBuilder()
                        .setHoldOver(words.remove("over"))
                        .addAllLeases(ids()));
            case "suspect" ->
                command.getSuspectSessionBuilder().setSession(id(1)).setGraceMillis(500);
            case "clear" -> command.getClearSuspicionBuilder().setSession(id(1));
            case "sweep" -> command.setSweepLeases(SweepLeases.getDefaultInstance());
            case "resume" -> command.setResumeLeases(ResumeLeases.newBuilder().addAllLeases(ids()));
            case "report" ->
                command.setNodeReport(NodeReport.newBuilder()
                        .setNode(words.get(1))
                        .setText(String.join(" ", words.subList(2, words.size()))));
            case "role", "delete-role", "principal", "delete-principal", "token", "certificate", "revoke-credential" ->
                command.setChangeAccess(changeAccess(verb));
            case "append" -> command.setAppendEvent(appendEvent());
            case "level" ->
                command.setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel((int) id(1)));
            case "quota" ->
                command.setSetQuota(SetQuota.newBuilder()
                        .setBytes(id(1))
                        .setSource(SetQuota.Source.valueOf("SOURCE_" + option("source", "UNSPECIFIED"))));
            case "namespace-quota" ->
                command.setSetNamespaceQuota(SetNamespaceQuotaRequest.newBuilder()
                        .setNamespace(words.get(1))
                        .setBytes(id(2)));
            case "acquire" -> command.setAcquireLock(acquire());
            case "keep" ->
                command.setKeepLock(RenewLockRequest.newBuilder()
                        .setName(words.get(1))
                        .setHandle(words.get(2))
                        .setKeepMillis((int) id(3))
                        .setKeepSequence((int) number("keep", 0)));
            case "release" ->
                command.setReleaseLock(ReleaseLockRequest.newBuilder()
                        .setName(words.get(1))
                        .setHandle(option("handle", ""))
                        .setContender(option("contender", "")));
            case "take-away" ->
                command.setRevokeLock(RevokeLockRequest.newBuilder()
                        .setName(words.get(1))
                        .setToken(number("token", 0))
                        .setNow(words.remove("now")));
            case "count-down" ->
                command.setCountDownLock(CountDownLock.newBuilder()
                        .setName(words.get(1))
                        .setIncarnation(id(2))
                        .setRemainingMillis((int) id(3)));
            case "maintain" ->
                command.setStartMaintenance(StartMaintenanceRequest.newBuilder()
                        .setScope(scope())
                        .setKeep((int) number("keep", 0))
                        .setConfirmed(words.remove("confirmed"))
                        .setExclusive(words.remove("exclusive"))
                        .addAllAliases(names("aliases"))
                        .addAllMayEmpty(names("may-empty"))
                        .setReason(option("reason", ""))
                        .setDurationMillis(millis(option("for", "0s"))));
            case "end-maintenance" ->
                command.setEndMaintenance(EndMaintenanceRequest.newBuilder().setScope(scope()));
            case "advance" -> command.setAdvanceMaintenance(AdvanceMaintenance.getDefaultInstance());
            case "barrier" -> command.setBarrier(Barrier.getDefaultInstance());
            default -> throw new IllegalArgumentException("no command: " + verb);
        }
        stampAndSession(command);
        return command.build();
    }

    private List<String> names(String name) {
        return options.containsKey(name) ? List.of(option(name, "").split(",", -1)) : List.of();
    }

    private MaintenanceScope scope() {
        String[] service = option("service", "").split("/", -1);
        return MaintenanceScope.newBuilder()
                .setHost(option("host", ""))
                .setNamespace(service.length == 2 ? service[0] : "")
                .setService(service[service.length - 1])
                .setId(option("id", ""))
                .build();
    }

    private AcquireLockRequest acquire() {
        return AcquireLockRequest.newBuilder()
                .setName(words.get(1))
                .setOwner(words.get(2))
                .setContender(option("contender", "contender-named-" + words.get(2)))
                .setTtlMillis((int) number("ttl", 0))
                .build();
    }

    private Change change() {
        return switch (words.get(0)) {
            case "register" -> Change.newBuilder().setRegister(register()).build();
            case "deregister" -> Change.newBuilder().setDeregister(deregister()).build();
            case "update" -> Change.newBuilder().setUpdate(update()).build();
            default -> throw new IllegalArgumentException("no change: " + words);
        };
    }

    private void stampAndSession(Command.Builder command) {
        if (options.containsKey("key")) {
            command.setRequestKey(options.remove("key"));
        }
        String at = option("at", "+0s");
        long millis = at.startsWith("+")
                ? command.getStamp().getTimeMillis() + millis(at.substring(1))
                : command.getStamp().getTimeMillis() - millis(at.substring(1));
        command.getStampBuilder()
                .setTimeMillis(state.clusterId().isEmpty() ? Commands.START_MILLIS : millis)
                .setTerm(number("term", command.getStamp().getTerm()))
                .setPrincipal(option("by", command.getStamp().getPrincipal()))
                .setIdentity(option("as", ""));
        if (options.containsKey("session")) {
            command.setSession(number("session", 0))
                    .setSequence(number("seq", 0))
                    .setGeneration(number("gen", 1))
                    .setAckBelow(number("ack", 0))
                    .setDigest(number("digest", 1));
        }
    }

    private TermStarted termStarted() {
        options.putIfAbsent("term", words.get(1));
        options.putIfAbsent("by", "");
        TermStarted.Builder started = TermStarted.newBuilder().setNode(words.get(2));
        if (state.clusterId().isEmpty() || options.containsKey("cluster")) {
            started.setGenesis(Genesis.newBuilder()
                    .setClusterId(option("cluster", "cluster-a"))
                    .setEpochId(Long.parseUnsignedLong(option("epoch", "7"), 16))
                    .setEpochOrdinal(1)
                    .setFeatureLevel((int)
                            number("level", state.featureLevel() == 0 ? Limits.FEATURE_LEVEL : state.featureLevel()))
                    .setQuotaBytes(number("quota", 0))
                    .setLockPauseMillis((int) number("pause", 0))
                    .setSettings(settings()));
        }
        return started.build();
    }

    private Settings settings() {
        Settings.Builder settings = Limits.defaultSettings().toBuilder();
        for (var field : Settings.getDescriptor().getFields()) {
            String value = options.remove(field.getName());
            if (value != null) {
                settings.setField(field, Integer.parseInt(value));
            }
        }
        return settings.build();
    }

    private RegisterRequest register() {
        String[] host = option("host", "10.0.0.1:8080").split(":(?=[0-9]+$)", -1);
        Instance.Builder instance = Instance.newBuilder()
                .setKey(key())
                .addEndpoints(Endpoint.newBuilder()
                        .setName("grpc")
                        .setProtocol("grpc")
                        .setHost(host[0])
                        .setPort(Integer.parseInt(host[1])))
                .setZone(option("zone", ""))
                .setVersion(option("version", ""))
                .setWeight((int) number("weight", 0))
                .putAllMetadata(metadata())
                .setStatus(Status.valueOf("STATUS_" + option("status", "UNSPECIFIED")));
        RegisterRequest.Builder request = RegisterRequest.newBuilder()
                .setInstance(instance)
                .setLease(number("lease", 0))
                .setSupersedes(number("supersedes", 0));
        if (options.containsKey("absent")) {
            request.setAbsent(Boolean.parseBoolean(option("absent", "")));
        }
        return request.build();
    }

    private DeregisterRequest deregister() {
        return DeregisterRequest.newBuilder()
                .setKey(key())
                .setIncarnation(number("incarnation", 0))
                .build();
    }

    private UpdateRequest update() {
        UpdateRequest.Builder update = UpdateRequest.newBuilder()
                .setKey(key())
                .setIncarnation(number("incarnation", 0))
                .setExpectedModifyRevision(number("expected", 0));
        if (options.containsKey("status")) {
            update.setStatus(Status.valueOf("STATUS_" + option("status", "")));
        }
        if (options.containsKey("weight")) {
            update.setWeight((int) number("weight", 0));
        }
        if (options.containsKey("remove")) {
            update.addAllRemoveMetadata(List.of(option("remove", "").split(",", -1)));
        }
        if (options.containsKey("drain")) {
            update.setDrain(Boolean.parseBoolean(option("drain", "")));
        }
        Map<String, String> metadata = metadata();
        if (!metadata.isEmpty()) {
            update.setMetadata(Metadata.newBuilder().putAllEntries(metadata));
        }
        return update.build();
    }

    private CreateKeyspaceRequest keyspace() {
        CreateKeyspaceRequest.Builder request = CreateKeyspaceRequest.newBuilder()
                .setName(words.get(1))
                .setWidth((int) number("width", 0))
                .setStart(number(option("start", "0")));
        if (options.containsKey("max")) {
            request.setMax(number(option("max", "")));
        }
        ifGiven("rate", request::setRate);
        ifGiven("burst", request::setBurst);
        ifGiven("share", share -> request.setShare((int) share));
        ifGiven("shares", shares -> request.setShares((int) shares));
        return request.build();
    }

    private NextKeySetRequest nextKeySet() {
        NextKeySetRequest.Builder request =
                NextKeySetRequest.newBuilder().setKeyspace(words.get(1)).setSize((int) id(2));
        ifGiven("up-to", size -> request.setUpTo((int) size));
        ifGiven("reserve", request::setInReserve);
        return request.build();
    }

    private UpdateKeyspaceRequest updateKeyspace() {
        UpdateKeyspaceRequest.Builder request =
                UpdateKeyspaceRequest.newBuilder().setKeyspace(words.get(1));
        ifGiven("max", max -> request.getMaxBuilder().setLow(max));
        ifGiven("rate", request::setRate);
        ifGiven("burst", request::setBurst);
        return request.build();
    }

    private void ifGiven(String name, LongConsumer setter) {
        if (options.containsKey(name)) {
            setter.accept(number(name, 0));
        }
    }

    /** Parses a decimal number of up to 128 bits. */
    private static Number number(String decimal) {
        BigInteger value = new BigInteger(decimal);
        return Number.newBuilder()
                .setHigh(value.shiftRight(Long.SIZE).longValue())
                .setLow(value.longValue())
                .build();
    }

    private ChangeAccessRequest changeAccess(String verb) {
        ChangeAccessRequest.Builder request = ChangeAccessRequest.newBuilder();
        String name = words.get(1);
        List<String> rest = words.subList(2, words.size());
        return switch (verb) {
            case "role" -> request.setSetRole(role(name, rest)).build();
            case "delete-role" -> request.setDeleteRole(name).build();
            case "principal" ->
                request.setSetPrincipal(Principal.newBuilder().setName(name).addAllRoles(rest))
                        .build();
            case "delete-principal" -> request.setDeletePrincipal(name).build();
            case "token" ->
                request.setAddCredential(credential(name)
                                .setCredential(Credential.newBuilder()
                                        .setId(words.get(2))
                                        .setTokenHash(tokenHash(words.get(2)))
                                        .setExpiresMillis(number("expires", 0))))
                        .build();
            case "certificate" ->
                request.setAddCredential(credential(name)
                                .setCredential(Credential.newBuilder()
                                        .setId(words.get(2))
                                        .setCertificate(words.get(2))
                                        .setExpiresMillis(number("expires", 0))))
                        .build();
            case "revoke-credential" ->
                request.setRevokeCredential(credential(name)
                                .setCredential(Credential.newBuilder().setId(words.get(2))))
                        .build();
            default -> throw new IllegalArgumentException("no change of access: " + verb);
        };
    }

    private static PrincipalCredential.Builder credential(String principal) {
        return PrincipalCredential.newBuilder().setPrincipal(principal);
    }

    /** Returns a hash that is derived from the id of the token. */
    private static ByteString tokenHash(String id) {
        return ByteString.copyFromUtf8((id + "-".repeat(32)).substring(0, 32));
    }

    /** Parses rules such as {@code read,register:default/pay*}. */
    private static AccessRole role(String name, List<String> rules) {
        AccessRole.Builder role = AccessRole.newBuilder().setName(name);
        for (String rule : rules) {
            String[] parts = rule.split("[:/]", -1);
            AccessRule.Builder parsed =
                    role.addRulesBuilder().setNamespace(parts[1]).setName(parts[2]);
            for (String permission : parts[0].split(",", -1)) {
                parsed.addPermissions(Permission.valueOf("PERMISSION_" + permission.toUpperCase(Locale.ROOT)));
            }
        }
        return role.build();
    }

    private OpenSession openSession() {
        return OpenSession.newBuilder()
                .setClientName(words.get(1))
                .setTtlMillis((int) number("ttl", 10_000))
                .setGeneration(number("gen", 1))
                .build();
    }

    private AppendEventRequest appendEvent() {
        AppendEventRequest.Builder request = AppendEventRequest.newBuilder()
                .setKind(words.get(1))
                .setText(String.join(" ", words.subList(2, words.size())));
        String pair = option("pair", "");
        if (!pair.isEmpty()) {
            String[] parts = pair.split("/", -1);
            request.setPair(Pair.newBuilder()
                    .setOwner(parts[0])
                    .setId(parts[1])
                    .setPart(PairPart.valueOf("PAIR_PART_" + parts[2])));
        }
        String about = option("about", "");
        return about.isEmpty() ? request.build() : request.setKey(key(about)).build();
    }

    private InstanceKey key() {
        return key(words.get(1));
    }

    private static InstanceKey key(String path) {
        String[] parts = path.split("/", -1);
        int id = parts.length - 1;
        return InstanceKey.newBuilder()
                .setNamespace(parts.length == 3 ? parts[0] : "")
                .setService(id > 0 ? parts[id - 1] : "")
                .setId(parts[id])
                .build();
    }

    private Map<String, String> metadata() {
        Map<String, String> metadata = new LinkedHashMap<>();
        options.forEach((name, value) -> {
            if (name.startsWith("meta.")) {
                metadata.put(name.substring("meta.".length()), value);
            }
        });
        options.keySet().removeIf(name -> name.startsWith("meta."));
        return metadata;
    }

    private List<Long> ids() {
        return words.subList(1, words.size()).stream().map(Long::valueOf).toList();
    }

    private long id(int word) {
        return Long.parseLong(words.get(word));
    }

    private String option(String name, String defaultValue) {
        String value = options.remove(name);
        return value == null ? defaultValue : value;
    }

    private long number(String name, long defaultValue) {
        return Long.parseLong(option(name, String.valueOf(defaultValue)));
    }

    private static long millis(String duration) {
        long count = Long.parseLong(duration.substring(0, duration.length() - 1));
        return switch (duration.charAt(duration.length() - 1)) {
            case 's' -> count * 1_000;
            case 'm' -> count * 60_000;
            case 'h' -> count * 3_600_000;
            default -> throw new IllegalArgumentException("no duration: " + duration);
        };
    }

    private void checkAllRead() {
        if (!options.isEmpty()) {
            throw new IllegalArgumentException("not understood: " + options);
        }
    }
}
