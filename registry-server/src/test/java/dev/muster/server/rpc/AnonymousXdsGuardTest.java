// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.muster.bridge.xds.DiscoveryService;
import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.bridge.xds.v3.DiscoveryRequest;
import dev.muster.bridge.xds.v3.DiscoveryResponse;
import dev.muster.config.node.TlsMode;
import dev.muster.server.Hang;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Authenticator;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.service.EncodedMarshaller;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.server.tls.NodeTls;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.AccessRole;
import dev.muster.v1.AccessRule;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.Credential;
import dev.muster.v1.Permission;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.Reason;
import dev.muster.v1.RegistryGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers without a certificate, at a node that requires TLS. The principal "admin" has a certificate and a token. */
@Tag("system")
final class AnonymousXdsGuardTest {
    private static final String XDS =
            AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod().getFullMethodName();
    private static final int MAX_CONNECTIONS = 4;

    @TempDir
    private static Path certificates;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private TestNode node;
    private DiscoveryService discovery;
    private Channel admin;

    @BeforeAll
    static void issueCertificates() throws IOException {
        new TlsFolder(certificates)
                .create(
                        List.of(Subject.node("node-1", List.of("127.0.0.1")), Subject.client("admin")),
                        Instant.now(),
                        Duration.ofDays(1));
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        node.close();
        assertThat(node.failures).isEmpty();
    }

    @Test
    void withoutTheSettingTheHandshakeFails() throws IOException {
        start(false);
        grantToAnonymous("operator");

        assertThat(endOf(follow(anonymous(), "orders")).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    /** The rules of access would allow each of these calls. */
    @Test
    void everyOtherMethodOfThePortIsRefusedWhateverTheHeadersSay() throws IOException {
        start(true);
        grantToAnonymous("operator");
        List<String> others = node.server.services().methods().getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .map(method -> method.getMethodDescriptor().getFullMethodName())
                .filter(name -> !name.equals(XDS))
                .toList();
        assertThat(others)
                .contains("muster.v1.Registry/Lookup", "grpc.health.v1.Health/Check")
                .anyMatch(name -> name.contains("ServerReflection"))
                .anyMatch(name -> name.startsWith("muster.internal."));
        Channel anonymous = anonymous();

        for (Metadata headers : List.of(new Metadata(), token(), forwardedForAdmin())) {
            for (String method : others) {
                Throwable refusal = catchThrowable(() -> call(with(headers, anonymous), method));
                assertThat(refusal).as(method).hasMessageContaining("serves only xDS");
                assertThat(Refusals.error(refusal).getReason()).isEqualTo(Reason.REASON_UNAUTHENTICATED);
            }
        }
    }

    @Test
    void clientReadsWhatAnonymousMayWhateverTheHeadersSay() throws IOException {
        start(true);
        grantToAnonymous("orders");
        Channel anonymous = anonymous();

        for (Metadata headers : List.of(new Metadata(), token(), forwardedForAdmin())) {
            assertThat(hasInstances(with(headers, anonymous), "orders")).isTrue();
            assertThat(hasInstances(with(headers, anonymous), "billing")).isFalse();
        }
        assertThat(hasInstances(admin, "billing")).isTrue();
    }

    @Test
    void clientReadsNothingUnlessAnonymousHasARole() throws IOException {
        start(true);
        grantToAnonymous();

        assertThat(endOf(follow(with(token(), anonymous()), "orders")).getCode())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    /** Without rules, the certificate is the only protection. */
    @Test
    void clientReadsNothingInAClusterThatIsOpened() throws IOException {
        start(true);
        grantToAnonymous("orders");
        Channel anonymous = anonymous();
        TestStream<DiscoveryRequest, DiscoveryResponse> earlier = follow(anonymous, "billing");
        assertThat(hasInstances(earlier.take())).isFalse();

        change(ChangeAccessRequest.newBuilder().setDeletePrincipal("anonymous"));
        discovery.onChange();

        assertThat(endOf(earlier).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(earlier.drain()).isEmpty();
        assertThat(endOf(follow(anonymous, "billing")).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    void clientsWithoutACertificateGetHalfOfTheConnections() throws IOException {
        start(true);
        grantToAnonymous("orders");
        ManagedChannel first = anonymous();
        assertThat(hasInstances(first, "orders")).isTrue();
        assertThat(hasInstances(anonymous(), "orders")).isTrue();

        ManagedChannel third = anonymous();
        Status refusal = endOf(follow(third, "orders"));
        // The client of gRPC reports the end of a connection as UNKNOWN if it notices that during a write.
        assertThat(refusal)
                .matches(status -> status.getCode() == Status.Code.UNAVAILABLE
                        || status.getCause() instanceof ClosedChannelException);
        third.shutdownNow();

        first.shutdownNow();
        await().untilAsserted(() -> {
            TestStream<DiscoveryRequest, DiscoveryResponse> stream = follow(anonymous(), "orders");
            await().until(() -> stream.ended.isDone() || !stream.drain().isEmpty());
            assertThat(stream.ended).isNotDone();
        });
    }

    private void start(boolean anonymousXds) throws IOException {
        NodeTls tls = NodeTls.of(new ServerConfig.Tls(
                TlsMode.REQUIRE, Optional.of(TlsFiles.of(file("ca"), file("node-1"), file("node-1-key")))));
        CatchUpTracker catchUp = new CatchUpTracker();
        node = TestNode.leader(
                new RpcConfig(TestNode.config().address(), MAX_CONNECTIONS, 1, 50_000, tls, anonymousXds, 256 << 20),
                rpc -> {
                    discovery = new DiscoveryService(
                            new BridgeCallerFactory(rpc, catchUp)::currentCaller,
                            Statuses::of,
                            rpc.services().budget());
                    rpc.add(discovery);
                });
        catchUp.follow(node.replica, () -> true, new FakeEventLoop());
        admin = connect(TlsChannelCredentials.newBuilder()
                .keyManager(file("admin").toFile(), file("admin-key").toFile()));
        for (String service : List.of("orders", "billing")) {
            var _ = RegistryGrpc.newBlockingStub(admin).register(Replicas.register(service, "a", 0));
        }
        change(ChangeAccessRequest.newBuilder()
                .setSetRole(AccessRole.newBuilder()
                        .setName("orders")
                        .addRules(AccessRule.newBuilder()
                                .addPermissions(Permission.PERMISSION_READ)
                                .setNamespace("default")
                                .setName("orders"))));
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("admin").addRoles("operator")));
        Stream.of(
                        Credential.newBuilder().setId("certificate").setCertificate("admin"),
                        Credential.newBuilder().setId("token").setTokenHash(Authenticator.tokenHash(token())))
                .forEach(credential -> change(ChangeAccessRequest.newBuilder()
                        .setAddCredential(PrincipalCredential.newBuilder()
                                .setPrincipal("admin")
                                .setCredential(credential))));
    }

    private void grantToAnonymous(String... roles) {
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("anonymous").addAllRoles(List.of(roles))));
    }

    private void change(ChangeAccessRequest.Builder change) {
        var _ = AccessGrpc.newBlockingStub(admin).change(change.build());
    }

    private static Metadata token() {
        Metadata headers = new Metadata();
        headers.put(Authenticator.AUTHORIZATION, "Bearer token-of-admin");
        return headers;
    }

    /** The headers with which a node passes on a call. */
    private static Metadata forwardedForAdmin() {
        Metadata headers = new Metadata();
        headers.put(Caller.FORWARDED, "node-2");
        headers.put(Metadata.Key.of("muster-principal", Metadata.ASCII_STRING_MARSHALLER), "10.0.0.9");
        headers.put(
                Metadata.Key.of("muster-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER),
                "admin".getBytes(StandardCharsets.UTF_8));
        return headers;
    }

    private static Channel with(Metadata headers, Channel channel) {
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Sends one empty message, which is a request of every type. */
    private static void call(Channel channel, String name) {
        MethodDescriptor<ByteString, ByteString> method = MethodDescriptor.newBuilder(
                        new EncodedMarshaller(), new EncodedMarshaller())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
        var _ = ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS),
                ByteString.EMPTY);
    }

    private static TestStream<DiscoveryRequest, DiscoveryResponse> follow(Channel channel, String service) {
        TestStream<DiscoveryRequest, DiscoveryResponse> stream =
                new TestStream<>(AggregatedDiscoveryServiceGrpc.newStub(channel)::streamAggregatedResources);
        stream.send(DiscoveryRequest.newBuilder()
                .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                .addResourceNames(service)
                .build());
        return stream;
    }

    private static boolean hasInstances(Channel channel, String service) {
        return hasInstances(follow(channel, service).take());
    }

    private static boolean hasInstances(DiscoveryResponse response) {
        String host = Replicas.register("orders", "a", 0)
                .getInstance()
                .getEndpoints(0)
                .getHost();
        return response.getResources(0).toStringUtf8().contains(host);
    }

    private static Status endOf(TestStream<?, ?> stream) {
        return Status.fromThrowable(catchThrowable(() -> stream.ended.get(Hang.SECONDS, TimeUnit.SECONDS)));
    }

    private ManagedChannel anonymous() throws IOException {
        return connect(TlsChannelCredentials.newBuilder());
    }

    private ManagedChannel connect(TlsChannelCredentials.Builder credentials) throws IOException {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        node.address(),
                        credentials.trustManager(file("ca").toFile()).build())
                .build();
        channels.add(channel);
        return channel;
    }

    private static Path file(String name) {
        return certificates.resolve(name + ".pem");
    }
}
