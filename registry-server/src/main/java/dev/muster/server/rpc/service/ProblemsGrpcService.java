// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.config.HostPort;
import dev.muster.config.system.BackupCoverage;
import dev.muster.core.access.AccessControl;
import dev.muster.core.access.Resource;
import dev.muster.server.backup.SentBackups;
import dev.muster.server.fleet.FleetProblems;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.health.NodeProblems;
import dev.muster.server.problem.Causes;
import dev.muster.server.problem.ClientProblems;
import dev.muster.server.problem.ProblemList;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.ListProblemsRequest;
import dev.muster.v1.ListProblemsResponse;
import dev.muster.v1.Permission;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.ProblemsGrpc;
import dev.muster.v1.Severity;
import dev.muster.v1.ShareNoteRequest;
import dev.muster.v1.ShareNoteResponse;
import io.grpc.Metadata;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The gRPC service for the list of open problems. Each node decides by itself whether the caller may see the problems
 * of that node's clients. Thread-safe.
 */
public final class ProblemsGrpcService extends ProblemsGrpc.ProblemsImplBase {
    private final Replica replica;
    private final ServiceDependencies backend;
    private final NodeHealth health;
    private final ClientProblems clients;
    private final Optional<SentBackups> sent;
    private final Reads reads;
    private final UnaryCallCompleter unary;

    /** Creates the service. {@code sent} is empty for a node that needs no backup, because it deletes its data when it stops. */
    public ProblemsGrpcService(
            ServiceDependencies backend,
            NodeHealth health,
            ClientProblems clients,
            Optional<SentBackups> sent,
            Reads reads,
            UnaryCallCompleter unary) {
        this.replica = backend.replica();
        this.backend = backend;
        this.health = health;
        this.clients = clients;
        this.sent = sent;
        this.reads = reads;
        this.unary = unary;
    }

    @Override
    public void list(ListProblemsRequest request, StreamObserver<ListProblemsResponse> observer) {
        unary.read(observer, () -> {
            reads.rules().fleet().problems(request);
            Caller caller = Caller.current();
            return request.getLocal()
                    ? CompletableFuture.completedFuture(withSentBackup(ProblemList.answer(own(seesAll(caller)))))
                    : reads.admit(request.getRead()).thenCompose(nothing -> listAll(request, caller));
        });
    }

    @Override
    public void share(ShareNoteRequest request, StreamObserver<ShareNoteResponse> observer) {
        unary.read(observer, () -> {
            reads.rules().fleet().share(request);
            return CompletableFuture.completedFuture(ShareNoteResponse.newBuilder()
                    .setNote(clients.notifiers().share(request))
                    .build());
        });
    }

    /**
     * Returns the problems that this node knows without asking other nodes, for the metrics. They are not filtered by
     * the permissions of a caller.
     */
    public CompletableFuture<List<Problem>> known() {
        List<Problem> own = own(true);
        Map<String, String> hosts = nodeHosts();
        return backend.overview()
                .read("", -1, view -> ProblemList.join(FleetProblems.of(view.unrestricted(), hosts, own, List.of())));
    }

    private CompletableFuture<ListProblemsResponse> listAll(ListProblemsRequest request, Caller caller) {
        boolean seesAll = seesAll(caller);
        List<CompletableFuture<ListProblemsResponse>> asked = new ArrayList<>();
        asked.add(CompletableFuture.completedFuture(
                withSentBackup(ListProblemsResponse.newBuilder().addAllProblems(own(seesAll)))));
        replica.members().stream()
                .filter(member -> !member.node().equals(replica.node()))
                .forEach(member -> asked.add(ask(member, caller)));
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).thenCompose(all -> {
            List<ListProblemsResponse> answers =
                    asked.stream().map(CompletableFuture::join).toList();
            List<Problem> ofNodes = answers.stream()
                    .flatMap(answer -> answer.getProblemsList().stream())
                    .toList();
            Map<String, String> hosts = nodeHosts();
            return backend.overview()
                    .read(
                            caller.identity(),
                            reads.age(request.getRead()),
                            view -> ProblemList.answer(FleetProblems.of(
                                            caller.isNode() ? view.unrestricted() : view,
                                            hosts,
                                            ofNodes,
                                            sentBackups(answers)))
                                    .setHeader(view.header())
                                    .setPartial(!seesAll)
                                    .build());
        });
    }

    private ListProblemsResponse withSentBackup(ListProblemsResponse.Builder answer) {
        sent.map(SentBackups::newest).ifPresent(answer::setSentBackup);
        return answer.build();
    }

    /**
     * Returns the backups that the answering members have sent. A silent member counts as having sent none, so that its silence does not
     * end the warning about a missing backup.
     */
    private static List<BackupCoverage.Sent> sentBackups(List<ListProblemsResponse> answers) {
        return answers.stream()
                .filter(ListProblemsResponse::hasSentBackup)
                .map(ListProblemsResponse::getSentBackup)
                .map(backup -> new BackupCoverage.Sent(backup.getRevision(), backup.getFingerprint()))
                .toList();
    }

    private boolean seesAll(Caller caller) {
        // A node that has not received the access rules yet would treat the cluster as open.
        boolean knowsRules = !replica.state().clusterId().isEmpty();
        return caller.isNode()
                || (knowsRules
                        && replica.state()
                                .access()
                                .allows(caller.identity(), Permission.PERMISSION_READ, new Resource("*", "*")));
    }

    private List<Problem> own(boolean withClients) {
        AccessControl access = replica.state().access();
        return Stream.concat(
                        health.findings().problems().stream(),
                        withClients ? clients.list(access).stream() : Stream.empty())
                .toList();
    }

    private Map<String, String> nodeHosts() {
        return replica.members().stream()
                .collect(Collectors.toMap(
                        Peer::node,
                        member -> HostPort.parse(member.clientAddress()).host(),
                        (one, other) -> one));
    }

    /** Asks another member on behalf of the caller. If the caller is a node, this node asks with its own certificate. */
    private CompletableFuture<ListProblemsResponse> ask(Peer member, Caller caller) {
        Metadata headers = caller.isNode() ? new Metadata() : caller.forwardedBy(replica.node());
        return backend.problemsAt()
                .apply(member.clientAddress(), headers)
                .exceptionally(failure -> ListProblemsResponse.newBuilder()
                        .addProblems(unanswered(member))
                        .build());
    }

    /**
     * Returns the problem for a member that has not answered this request. One missing answer is at most a warning. If
     * the node stays silent, the health checks report that under the same problem id.
     */
    private Problem unanswered(Peer member) {
        String node = member.node();
        return ProblemList.problem(
                        NodeProblems.idOf(node),
                        ProblemKind.PROBLEM_KIND_NODE_UNREACHABLE,
                        Severity.SEVERITY_WARNING,
                        Causes.REGISTRY)
                .setNode(node)
                .setSinceMillis(clients.clockMillis().getAsLong())
                .setText("the problems of node " + node + " are unknown, because it does not answer")
                .setRemedy("see 'muster status'")
                .build();
    }
}
