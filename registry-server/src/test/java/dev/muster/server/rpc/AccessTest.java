// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.Hang;
import dev.muster.server.replica.Replicas;
import dev.muster.server.rpc.access.Authenticator;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.BackupsGrpc;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.Credential;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.FollowBackupRequest;
import dev.muster.v1.ListAccessRequest;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.SaveBackupRequest;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.ServiceSummary;
import dev.muster.v1.SessionsGrpc;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster in which "admin" may do everything, "api" works with services that start with "pay", and others nothing. */
final class AccessTest {
    private static final String ADMIN = "admin-token";
    private static final String API = "api-token";

    private final TestNode node = TestNode.leader();

    @BeforeEach
    void restrictAccess() {
        node.registry().register(Replicas.register("orders", "a", 0));
        node.registry().register(Replicas.register("payments", "a", 0));
        change(ChangeAccessRequest.newBuilder()
                .setSetRole(AccessRole.newBuilder()
                        .setName("payments")
                        .addRules(AccessRule.newBuilder()
                                .addPermissions(Permission.PERMISSION_READ)
                                .addPermissions(Permission.PERMISSION_REGISTER)
                                .setNamespace("*")
                                .setName("pay*"))));
        principal("admin", ADMIN, "operator");
        principal("api", API, "payments");
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("anonymous")));
    }

    @AfterEach
    void close() {
        node.close();
        assertThat(node.failures).isEmpty();
    }

    @Test
    void callersWithoutCredentialsAreDenied() {
        assertThat(Refusals.error(() -> node.registry().lookup(lookup("orders")))
                        .getMessage())
                .isEqualTo(
                        "a caller without credentials lacks the permission READ on service default/orders; nothing was"
                                + " executed; ask an operator for a role that grants it");
        assertThat(Refusals.error(() -> node.registry().register(Replicas.register("orders", "b", 0)))
                        .getReason())
                .isEqualTo(Reason.REASON_PERMISSION_DENIED);
        assertThat(node.cluster().status(StatusRequest.getDefaultInstance()).getReady())
                .as("public")
                .isTrue();
    }

    @Test
    void roleLimitsWhatItsPrincipalsMayDo() {
        var api = as(API, node.registry());

        assertThat(api.lookup(lookup("payments")).getInstancesCount()).isEqualTo(1);
        assertThat(api.register(Replicas.register("payments", "b", 0)).getIncarnation())
                .isPositive();
        assertThat(Refusals.error(() -> api.lookup(lookup("orders"))).getMessage())
                .startsWith("principal api lacks the permission READ on service default/orders");
        assertThat(Refusals.error(() -> as(API, BackupsGrpc.newBlockingStub(node.channel))
                                .save(SaveBackupRequest.getDefaultInstance())
                                .next())
                        .getReason())
                .isEqualTo(Reason.REASON_PERMISSION_DENIED);
    }

    @Test
    void listsContainOnlyWhatTheCallerMayRead() {
        assertThat(as(API, node.registry())
                        .listServices(ListServicesRequest.getDefaultInstance())
                        .getServicesList())
                .extracting(ServiceSummary::getService)
                .containsExactly("payments");
        ListServicesResponse all = as(ADMIN, node.registry()).listServices(ListServicesRequest.getDefaultInstance());
        assertThat(all.getServicesCount()).isEqualTo(2);
    }

    @Test
    void revokedTokenIsRejectedAtOnceAndNamedInNoResponse() {
        var api = as(API, node.registry());
        api.lookup(lookup("payments"));
        as(ADMIN, AccessGrpc.newBlockingStub(node.channel))
                .change(ChangeAccessRequest.newBuilder()
                        .setRevokeCredential(PrincipalCredential.newBuilder()
                                .setPrincipal("api")
                                .setCredential(Credential.newBuilder().setId("t1")))
                        .build());

        assertThat(Refusals.error(() -> api.lookup(lookup("payments"))).getReason())
                .isEqualTo(Reason.REASON_UNAUTHENTICATED);
        assertThat(as(ADMIN, AccessGrpc.newBlockingStub(node.channel))
                        .list(ListAccessRequest.getDefaultInstance())
                        .getPrincipalsList())
                .flatExtracting(Principal::getCredentialsList)
                .isNotEmpty()
                .noneMatch(Credential::hasTokenHash);
    }

    @Test
    void sessionHasTheRightsOfItsPrincipal() {
        TestStream<ClientFrame, ServerFrame> stream =
                new TestStream<>(as(API, SessionsGrpc.newStub(node.channel))::open);
        stream.send(hello());
        assertThat(stream.take().getHello().getSession()).isPositive();

        stream.send(ClientFrame.newBuilder()
                .addRequests(write(1, "payments"))
                .addRequests(write(2, "orders"))
                .addRequests(Request.newBuilder().setCorrelation(3).setLookup(lookup("orders")))
                .build());

        int denied = 0;
        for (int replies = 0; replies < 3; ) {
            ServerFrame frame = stream.take();
            replies += frame.getRepliesCount();
            denied += (int) frame.getRepliesList().stream()
                    .filter(reply -> reply.getResult().getError().getReason() == Reason.REASON_PERMISSION_DENIED)
                    .count();
        }
        assertThat(denied).isEqualTo(2);
        stream.finish();
    }

    @Test
    void revocationEndsOpenStreams() {
        TestStream<WatchRequest, WatchResponse> watch = watchPayments();
        TestStream<ClientFrame, ServerFrame> session =
                new TestStream<>(as(API, SessionsGrpc.newStub(node.channel))::open);
        session.send(hello());
        assertThat(session.take().hasHello()).isTrue();

        as(ADMIN, AccessGrpc.newBlockingStub(node.channel))
                .change(ChangeAccessRequest.newBuilder()
                        .setDeletePrincipal("api")
                        .build());

        assertThat(session.take().getEnd().getReason()).isEqualTo(Reason.REASON_UNAUTHENTICATED);
        assertThat(Refusals.error(failure(watch.ended)).getReason()).isEqualTo(Reason.REASON_UNAUTHENTICATED);
    }

    @Test
    void revocationEndsAFollowedBackup() {
        permitOnly(Permission.PERMISSION_BACKUP, "*");
        var frames = as(API, BackupsGrpc.newBlockingStub(node.channel))
                .withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS)
                .follow(FollowBackupRequest.getDefaultInstance());
        assertThat(frames.next().getBaseBegins()).isTrue();

        as(ADMIN, AccessGrpc.newBlockingStub(node.channel))
                .change(ChangeAccessRequest.newBuilder()
                        .setDeletePrincipal("api")
                        .build());

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10; i++) {
                        frames.next();
                    }
                })
                .hasMessageContaining("UNAUTHENTICATED");
    }

    @Test
    void deniedSubscriptionEndsNoOtherWatch() {
        TestStream<WatchRequest, WatchResponse> watch = watchPayments();

        assertDenied(subscribe(watch, 2, "orders"), 2);

        as(ADMIN, node.registry()).register(Replicas.register("orders", "b", 0));
        as(ADMIN, node.registry()).register(Replicas.register("payments", "b", 0));
        assertThat(next(watch).getDelta().getWatch()).isEqualTo(1);
    }

    @Test
    void withdrawnPermissionEndsItsWatchAndTheLastOneEndsTheStream() {
        TestStream<WatchRequest, WatchResponse> watch = watchPayments();
        assertThat(subscribe(watch, 2, "payroll").hasSnapshot()).isTrue();
        assertThat(subscribe(watch, 1, "payroll").hasError())
                .as("watch 1 stays that of payments")
                .isTrue();

        permitOnly(Permission.PERMISSION_READ, "payroll");

        assertDenied(next(watch), 1);
        as(ADMIN, node.registry()).register(Replicas.register("payments", "b", 0));
        as(ADMIN, node.registry()).register(Replicas.register("payroll", "b", 0));
        assertThat(next(watch).getDelta().getWatch()).isEqualTo(2);

        permitOnly(Permission.PERMISSION_REGISTER, "payroll");
        assertThat(Refusals.error(failure(watch.ended)).getReason()).isEqualTo(Reason.REASON_PERMISSION_DENIED);
    }

    @Test
    void eventsAboutOtherServicesAreOmitted() {
        assertThat(as(API, EventsGrpc.newBlockingStub(node.channel))
                        .list(ListEventsRequest.getDefaultInstance())
                        .getEventsList())
                .isNotEmpty()
                .allMatch(event -> event.getKey().getService().equals("payments"));
        assertThat(as(ADMIN, EventsGrpc.newBlockingStub(node.channel))
                        .list(ListEventsRequest.getDefaultInstance())
                        .getEventsList())
                .extracting(Event::getType)
                .contains(EventType.EVENT_TYPE_ACCESS_CHANGED);
    }

    /** Opens a stream whose watch 1 has its first list. */
    private TestStream<WatchRequest, WatchResponse> watchPayments() {
        TestStream<WatchRequest, WatchResponse> watch =
                new TestStream<>(as(API, WatchGrpc.newStub(node.channel))::open);
        watch.send(WatchRequest.newBuilder()
                .setHello(WatchHello.getDefaultInstance())
                .build());
        assertThat(next(watch).hasHello()).isTrue();
        assertThat(subscribe(watch, 1, "payments").hasSnapshot()).isTrue();
        return watch;
    }

    private static WatchResponse subscribe(TestStream<WatchRequest, WatchResponse> watch, int id, String service) {
        watch.send(WatchRequest.newBuilder()
                .setSubscribe(Subscribe.newBuilder().setWatch(id).setService(service))
                .build());
        return next(watch);
    }

    private static WatchResponse next(TestStream<WatchRequest, WatchResponse> watch) {
        WatchResponse frame = watch.take();
        return frame.hasProgress() ? next(watch) : frame;
    }

    private static void assertDenied(WatchResponse frame, int id) {
        assertThat(frame.getError().getWatch()).isEqualTo(id);
        assertThat(frame.getError().getError().getReason()).isEqualTo(Reason.REASON_PERMISSION_DENIED);
    }

    private void permitOnly(Permission permission, String service) {
        as(ADMIN, AccessGrpc.newBlockingStub(node.channel))
                .change(ChangeAccessRequest.newBuilder()
                        .setSetRole(AccessRole.newBuilder()
                                .setName("payments")
                                .addRules(AccessRule.newBuilder()
                                        .addPermissions(permission)
                                        .setNamespace("*")
                                        .setName(service)))
                        .build());
    }

    private static Throwable failure(CompletableFuture<Void> ended) {
        return ended.orTimeout(Hang.SECONDS, TimeUnit.SECONDS)
                .handle((nothing, failure) -> failure)
                .join();
    }

    private static ClientFrame hello() {
        return ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder().setTtlMillis(10_000).setGeneration(1))
                .build();
    }

    private static Request.Builder write(int number, String service) {
        return Request.newBuilder()
                .setCorrelation(number)
                .setSequence(number)
                .setRegister(Replicas.register(service, "s", 0));
    }

    private static LookupRequest lookup(String service) {
        return LookupRequest.newBuilder().setService(service).build();
    }

    private void principal(String name, String token, String... roles) {
        principal(node, name, token, roles);
    }

    /** Creates a principal that the token identifies. */
    static void principal(TestNode node, String name, String token, String... roles) {
        change(
                node,
                ChangeAccessRequest.newBuilder()
                        .setSetPrincipal(Principal.newBuilder().setName(name).addAllRoles(List.of(roles))));
        Metadata headers = new Metadata();
        headers.put(Authenticator.AUTHORIZATION, "Bearer " + token);
        change(
                node,
                ChangeAccessRequest.newBuilder()
                        .setAddCredential(PrincipalCredential.newBuilder()
                                .setPrincipal(name)
                                .setCredential(Credential.newBuilder()
                                        .setId("t1")
                                        .setTokenHash(Authenticator.tokenHash(headers)))));
    }

    private void change(ChangeAccessRequest.Builder request) {
        change(node, request);
    }

    private static void change(TestNode node, ChangeAccessRequest.Builder request) {
        AccessGrpc.newBlockingStub(node.channel)
                .withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS)
                .change(request.build());
    }

    private static <S extends AbstractStub<S>> S as(String token, S stub) {
        Metadata headers = new Metadata();
        headers.put(Authenticator.AUTHORIZATION, "Bearer " + token);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS);
    }
}
