// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import dev.muster.client.Consistency;
import dev.muster.client.Maintenance;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.MaintenanceAdmin.Assessment;
import dev.muster.client.MaintenanceRequest;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.EndMaintenanceResponse;
import dev.muster.v1.ListMaintenanceRequest;
import dev.muster.v1.ListMaintenanceResponse;
import dev.muster.v1.ListedMaintenance;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.PreviewMaintenanceResponse;
import dev.muster.v1.StartMaintenanceRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Calls the service {@code Maintenance}. Thread-safe. */
public final class GrpcMaintenanceAdmin implements MaintenanceAdmin {
    private static final int PAGE_SIZE = 1_000;
    /**
     * The maximum number of attempts to start or end maintenance. With the default request timeout of the command-line tool, they give
     * the leader enough time to change a million instances.
     */
    private static final int MAX_ATTEMPTS = 60;

    private final ApplicationCalls calls;
    private final BlockingCalls blocking;
    private final String defaultNamespace;

    public GrpcMaintenanceAdmin(ApplicationCalls calls, BlockingCalls blocking, String defaultNamespace) {
        this.calls = calls;
        this.blocking = blocking;
        this.defaultNamespace = defaultNamespace;
    }

    @Override
    public Maintenance start(MaintenanceScope scope, String reason) {
        return start(MaintenanceRequest.of(scope).reason(reason));
    }

    @Override
    public Maintenance start(MaintenanceScope scope, String reason, Duration duration) {
        return start(MaintenanceRequest.of(scope).reason(reason).duration(duration));
    }

    @Override
    public Maintenance start(MaintenanceRequest request) {
        return Objects.requireNonNull(request, "request").maxWait().isZero()
                ? startNow(request)
                : new MaintenanceStartRetry(this, blocking, request).run();
    }

    private Maintenance startNow(MaintenanceRequest request) {
        StartMaintenanceRequest message = StartMaintenanceRequest.newBuilder()
                .setScope(message(request.scope()))
                .setReason(request.reason())
                .setDurationMillis(request.duration().orElse(Duration.ZERO).toMillis())
                .setConfirmed(request.confirmed())
                .setExclusive(request.exclusive())
                .setKeep(request.keep())
                .addAllAliases(request.aliases())
                .addAllMayEmpty(request.mayEmpty())
                .build();
        return maintenance(complete(MaintenanceGrpc.getStartMethod(), message, Optional.empty())
                .getMaintenance());
    }

    @Override
    public void end(MaintenanceScope scope) {
        EndMaintenanceRequest request =
                EndMaintenanceRequest.newBuilder().setScope(message(scope)).build();
        complete(MaintenanceGrpc.getEndMethod(), request, Optional.of(EndMaintenanceResponse.getDefaultInstance()));
    }

    /**
     * Executes a write, and retries it after an unknown outcome as long as the leader is still changing instances. If a retry
     * fails, the outcome stays unknown.
     *
     * @param ifGone the answer if a repetition finds no such maintenance
     */
    private <Q, R> R complete(MethodDescriptor<Q, R> method, Q request, Optional<R> ifGone) {
        MusterException unknown = null;
        for (int attempt = 1; ; attempt++) {
            try {
                return write(method, request);
            } catch (MusterException e) {
                if (unknown != null && e.reason() == MusterException.Reason.NOT_FOUND && ifGone.isPresent()) {
                    return ifGone.get();
                }
                if (e.fate() != MusterException.Fate.UNKNOWN) {
                    throw unknown == null ? e : unknown;
                }
                if (attempt == MAX_ATTEMPTS || !isUnderWay()) {
                    throw e;
                }
                unknown = e;
            }
        }
    }

    private boolean isUnderWay() {
        try {
            return list().stream().anyMatch(entry -> entry.phase() != Phase.ACTIVE);
        } catch (MusterException unreadable) {
            return false;
        }
    }

    private static Phase phase(ListedMaintenance listed) {
        return listed.getEnding() ? Phase.ENDING : listed.getStarting() ? Phase.STARTING : Phase.ACTIVE;
    }

    @Override
    public List<Entry> list(Consistency consistency) {
        return readAll(consistency).stream()
                .map(listed -> new Entry(
                        maintenance(listed.getMaintenance()),
                        listed.getInstances(),
                        listed.getMayChange(),
                        phase(listed)))
                .toList();
    }

    @Override
    public Map<String, List<String>> aliases() {
        Map<String, List<String>> aliases = new HashMap<>();
        for (ListedMaintenance listed : readAll(Consistency.LINEARIZABLE)) {
            MaintenanceRecord running = listed.getMaintenance();
            if (!listed.getEnding() && !running.getScope().getHost().isEmpty()) {
                aliases.put(running.getScope().getHost(), List.copyOf(running.getAliasesList()));
            }
        }
        return Map.copyOf(aliases);
    }

    private List<ListedMaintenance> readAll(Consistency consistency) {
        ListMaintenanceRequest.Builder request = ListMaintenanceRequest.newBuilder()
                .setPageSize(PAGE_SIZE)
                .setRead(MessageMapper.read(Objects.requireNonNull(consistency, "consistency")));
        List<ListedMaintenance> entries = new ArrayList<>();
        do {
            ListMaintenanceResponse page = read(MaintenanceGrpc.getListMethod(), request.build());
            entries.addAll(page.getEntriesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return entries;
    }

    @Override
    public Preview preview(MaintenanceScope scope) {
        return assess(MaintenanceRequest.of(scope)).preview();
    }

    @Override
    public Assessment assess(MaintenanceRequest request) {
        Objects.requireNonNull(request, "request");
        PreviewMaintenanceResponse response = read(
                MaintenanceGrpc.getPreviewMethod(),
                PreviewMaintenanceRequest.newBuilder()
                        .setScope(message(request.scope()))
                        .setKeep(request.keep())
                        .addAllAliases(request.aliases())
                        .setRead(MessageMapper.read(Consistency.LINEARIZABLE))
                        .build());
        Preview preview = new Preview(
                response.getInstances(), response.getServices(), response.getEmptiedList(), response.getEmptiedTotal());
        return new Assessment(preview, response.getTooSmallList(), response.getOtherNamesList());
    }

    private <Q, R> R read(MethodDescriptor<Q, R> method, Q request) {
        return blocking.awaitRead(calls.read(method, request));
    }

    private <Q, R> R write(MethodDescriptor<Q, R> method, Q request) {
        return blocking.await(calls.write(method, request));
    }

    private dev.muster.v1.MaintenanceScope message(MaintenanceScope scope) {
        Objects.requireNonNull(scope, "scope");
        boolean ownNamespace = scope.namespace().isEmpty() && !scope.service().isEmpty();
        return dev.muster.v1.MaintenanceScope.newBuilder()
                .setHost(scope.host())
                .setNamespace(ownNamespace ? defaultNamespace : scope.namespace())
                .setService(scope.service())
                .setId(scope.id())
                .build();
    }

    private static Maintenance maintenance(MaintenanceRecord message) {
        dev.muster.v1.MaintenanceScope scope = message.getScope();
        return new Maintenance(
                new MaintenanceScope(scope.getHost(), scope.getNamespace(), scope.getService(), scope.getId()),
                message.getReason(),
                message.getActor(),
                Instant.ofEpochMilli(message.getStartMillis()),
                message.getEndMillis() == 0
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(message.getEndMillis())));
    }
}
