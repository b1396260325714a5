// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import com.google.protobuf.ByteString;
import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin;
import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.PagedSpliterator;
import dev.muster.v1.FleetGrpc;
import dev.muster.v1.FleetUnit;
import dev.muster.v1.ListProblemsRequest;
import dev.muster.v1.ListProblemsResponse;
import dev.muster.v1.ListUnitsRequest;
import dev.muster.v1.ListUnitsResponse;
import dev.muster.v1.NotifierNote;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.ProblemsGrpc;
import dev.muster.v1.ShareNoteRequest;
import dev.muster.v1.ShareNoteResponse;
import io.grpc.MethodDescriptor;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Calls the service {@code Problems}, and lists the units. Thread-safe. */
public final class GrpcHealthAdmin implements HealthAdmin {
    private static final int PAGE_SIZE = 1_000;
    private static final String KIND_PREFIX = "PROBLEM_KIND_";

    private final ApplicationCalls calls;
    private final BlockingCalls blocking;
    private final List<String> endpoints;

    public GrpcHealthAdmin(ApplicationCalls calls, BlockingCalls blocking, List<String> endpoints) {
        this.calls = calls;
        this.blocking = blocking;
        this.endpoints = endpoints;
    }

    @Override
    public Problems problems(Consistency consistency) {
        ListProblemsResponse answer = read(
                ProblemsGrpc.getListMethod(),
                ListProblemsRequest.newBuilder()
                        .setRead(MessageMapper.read(consistency))
                        .build());
        return new Problems(
                answer.getProblemsList().stream().map(GrpcHealthAdmin::problem).toList(),
                answer.getCritical(),
                answer.getCritical() + answer.getWarnings() + answer.getNotes() - answer.getProblemsCount(),
                answer.getPartial());
    }

    @Override
    public List<Unit> units(String host, String unit, Consistency consistency) {
        ListUnitsRequest.Builder request = ListUnitsRequest.newBuilder()
                .setHost(host)
                .setUnit(unit)
                .setPageSize(PAGE_SIZE)
                .setRead(MessageMapper.read(consistency));
        return PagedSpliterator.stream(
                        token -> read(
                                FleetGrpc.getListUnitsMethod(),
                                request.setPageToken(token).build()),
                        ListUnitsResponse::getUnitsList,
                        ListUnitsResponse::getNextPageToken)
                .map(GrpcHealthAdmin::unit)
                .toList();
    }

    @Override
    public Note share(Note note, String notifier, boolean failing) {
        ShareNoteRequest request = ShareNoteRequest.newBuilder()
                .setNote(NotifierNote.newBuilder()
                        .setVersion(note.version())
                        .setAuthor(note.author())
                        .setContent(ByteString.copyFromUtf8(note.content())))
                .setNotifier(notifier)
                .setFailing(failing)
                .build();
        List<CompletableFuture<ShareNoteResponse>> answers = endpoints.stream()
                .map(endpoint -> calls.readNode(endpoint, ProblemsGrpc.getShareMethod(), request))
                .toList();
        Note newest = note;
        int failures = 0;
        for (CompletableFuture<ShareNoteResponse> answer : answers) {
            try {
                NotifierNote known = blocking.awaitRead(answer).getNote();
                Note other = new Note(
                        known.getVersion(),
                        known.getAuthor(),
                        known.getContent().toStringUtf8());
                newest = other.isNewerThan(newest) ? other : newest;
            } catch (MusterException e) {
                if (++failures == answers.size()) {
                    throw e;
                }
            }
        }
        return newest;
    }

    private <Q, R> R read(MethodDescriptor<Q, R> method, Q request) {
        return blocking.awaitRead(calls.read(method, request));
    }

    private static Problem problem(dev.muster.v1.Problem problem) {
        return new Problem(
                problem.getId(),
                problem.getKind() == ProblemKind.UNRECOGNIZED
                        ? "unknown"
                        : problem.getKind()
                                .name()
                                .substring(KIND_PREFIX.length())
                                .toLowerCase(Locale.ROOT)
                                .replace('_', '-'),
                switch (problem.getSeverity()) {
                    case SEVERITY_WARNING -> Severity.WARNING;
                    case SEVERITY_NOTE -> Severity.NOTE;
                    case SEVERITY_CRITICAL, SEVERITY_UNSPECIFIED, UNRECOGNIZED -> Severity.CRITICAL;
                },
                Instant.ofEpochMilli(problem.getSinceMillis()),
                problem.getText(),
                problem.getRemedy(),
                problem.getCause(),
                new Subject(
                        problem.getHost(),
                        problem.getUnit(),
                        problem.getNamespace(),
                        problem.getService(),
                        problem.getNode()));
    }

    private static Unit unit(FleetUnit unit) {
        return new Unit(
                unit.getHost(),
                unit.getUnit(),
                unit.getManifest(),
                switch (unit.getState()) {
                    case UNIT_STATE_OK -> UnitState.OK;
                    case UNIT_STATE_STOPPED -> UnitState.STOPPED;
                    case UNIT_STATE_CHANGING -> UnitState.CHANGING;
                    case UNIT_STATE_FAILED -> UnitState.FAILED;
                    case UNIT_STATE_LOST -> UnitState.LOST;
                    case UNIT_STATE_MAINTENANCE -> UnitState.MAINTENANCE;
                    case UNIT_STATE_UNKNOWN, UNIT_STATE_UNSPECIFIED, UNRECOGNIZED -> UnitState.UNKNOWN;
                },
                unit.getWanted(),
                unit.getPhase(),
                Instant.ofEpochMilli(unit.getSinceMillis()),
                unit.getRelease(),
                unit.getDeployedBy(),
                unit.hasInstance() ? Optional.of(InstanceMapper.key(unit.getInstance())) : Optional.empty(),
                unit.getNote());
    }
}
