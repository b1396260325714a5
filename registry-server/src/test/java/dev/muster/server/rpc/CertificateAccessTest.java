// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.node.TlsMode;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.metrics.MetricsFormat;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.metrics.ServicesPage;
import dev.muster.server.replica.Replicas;
import dev.muster.server.rpc.access.Authenticator;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.tls.NodeTls;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.ChangeAccessRequest;
import dev.muster.v1.Credential;
import dev.muster.v1.Error;
import dev.muster.v1.ListExpiringRequest;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.Principal;
import dev.muster.v1.PrincipalCredential;
import dev.muster.v1.Reason;
import dev.muster.v1.RegistryGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers that identify themselves by a certificate, at a node that requires TLS. */
final class CertificateAccessTest {
    @TempDir
    private Path certificates;

    private final Map<String, ManagedChannel> channels = new HashMap<>();
    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        new TlsFolder(certificates)
                .create(
                        List.of(
                                Subject.node("node-1", List.of("127.0.0.1")),
                                Subject.node("node-2", List.of("127.0.0.1")),
                                Subject.client("operator"),
                                Subject.client("orders")),
                        Instant.now(),
                        Duration.ofDays(1));
        node = TestNode.leader(TestNode.config().withTls(tls()));
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("admin").addRoles("operator")));
        change(ChangeAccessRequest.newBuilder()
                .setAddCredential(PrincipalCredential.newBuilder()
                        .setPrincipal("admin")
                        .setCredential(Credential.newBuilder().setId("laptop").setCertificate("operator"))));
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("anonymous")));
    }

    @AfterEach
    void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        node.close();
        assertThat(node.failures).isEmpty();
    }

    @Test
    void onlyTheCertificateOfAPrincipalHasItsPermissions() {
        assertThat(registry(channel("operator"))
                        .register(Replicas.register("orders", "a", 0))
                        .getIncarnation())
                .isPositive();
        assertThat(denied(channel("orders")).getReason()).isEqualTo(Reason.REASON_PERMISSION_DENIED);
    }

    @Test
    void theCertificateOfANodeSeesTheBackupsAndNothingElse() {
        LookupRequest backups = LookupRequest.newBuilder()
                .setNamespace("muster")
                .setService("backup")
                .build();

        assertThat(registry(channel("node-2")).lookup(backups).hasHeader()).isTrue();
        assertThatThrownBy(() -> registry(channel("node-2"))
                        .lookup(backups.toBuilder().setService("keeper").build()))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> registry(channel("orders")).lookup(backups)).hasMessageContaining("PERMISSION_DENIED");
    }

    @Test
    void aRevokedCertificateLosesItsPermissionsAtOnce() {
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("second").addRoles("operator")));
        change(ChangeAccessRequest.newBuilder()
                .setAddCredential(PrincipalCredential.newBuilder()
                        .setPrincipal("second")
                        .setCredential(Credential.newBuilder().setId("laptop").setCertificate("orders"))));
        assertThat(registry(channel("orders"))
                        .register(Replicas.register("orders", "a", 0))
                        .getIncarnation())
                .isPositive();

        change(ChangeAccessRequest.newBuilder()
                .setRevokeCredential(PrincipalCredential.newBuilder()
                        .setPrincipal("second")
                        .setCredential(Credential.newBuilder().setId("laptop"))));

        assertThat(denied(channel("orders")).getReason()).isEqualTo(Reason.REASON_PERMISSION_DENIED);
    }

    @Test
    void expiringCredentialsAreNamedOnlyToOperatorsAndNodes() throws IOException {
        new TlsFolder(certificates).add(List.of(Subject.client("cron")), Instant.now(), Duration.ofDays(10));
        Metadata token = new Metadata();
        token.put(Authenticator.AUTHORIZATION, "Bearer secret");
        change(ChangeAccessRequest.newBuilder()
                .setSetPrincipal(Principal.newBuilder().setName("payments")));
        change(ChangeAccessRequest.newBuilder()
                .setAddCredential(PrincipalCredential.newBuilder()
                        .setPrincipal("payments")
                        .setCredential(Credential.newBuilder()
                                .setId("t1")
                                .setTokenHash(Authenticator.tokenHash(token))
                                .setExpiresMillis(
                                        Instant.now().plus(Duration.ofDays(20)).toEpochMilli()))));

        ListExpiringResponse forOthers = AccessGrpc.newBlockingStub(channel("cron"))
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                .listExpiring(ListExpiringRequest.getDefaultInstance());

        assertThat(forOthers)
                .isEqualTo(ListExpiringResponse.newBuilder()
                        .setOmitted(3)
                        .setHidden(true)
                        .build());
        for (String caller : List.of("operator", "node-2")) {
            assertThat(AccessGrpc.newBlockingStub(channel(caller))
                            .listExpiring(ListExpiringRequest.getDefaultInstance())
                            .getCredentialsList())
                    .extracting(each -> String.join(
                            " ", each.getKind(), each.getName(), each.getAddress(), "" + each.getShortLived()))
                    .containsExactly(
                            "certificate cron 127.0.0.1 false",
                            "token payments 127.0.0.1 false",
                            "certificate operator 127.0.0.1 true");
        }
        assertThat(new String(
                        node.metrics.page().render(MetricsFormat.accepted("")).body(), StandardCharsets.UTF_8))
                .contains("muster_client_credentials_expiring{kind=\"certificate\"} 1.0")
                .contains("muster_client_credentials_expiring{kind=\"token\"} 1.0")
                .doesNotContain("cron", "payments");
        assertThat(servicesPage("admin"))
                .contains("{client=\"cron\",kind=\"certificate\"}", "{client=\"payments\",kind=\"token\"}");
        assertThat(servicesPage("payments")).doesNotContain("cron");
    }

    private String servicesPage(String principal) {
        return ServicesPage.of(node.metrics.census(principal).join())
                .collect(Integer.MAX_VALUE)
                .orElseThrow()
                .toStringUtf8();
    }

    /** A node that forwards a call names the certificate of the client. */
    @Test
    void onlyNodesMayCallForOthers() {
        Metadata forwarded = new Metadata();
        forwarded.put(Caller.FORWARDED, "node-2");
        forwarded.put(Metadata.Key.of("muster-principal", Metadata.ASCII_STRING_MARSHALLER), "10.0.0.9");
        forwarded.put(
                Metadata.Key.of("muster-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER),
                "operator".getBytes(StandardCharsets.UTF_8));

        assertThat(registry(channel("node-2"))
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(forwarded))
                        .register(Replicas.register("orders", "a", 0))
                        .getIncarnation())
                .isPositive();
        assertThat(Refusals.error(() -> registry(channel("orders"))
                                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(forwarded))
                                .register(Replicas.register("orders", "a", 0)))
                        .getReason())
                .isEqualTo(Reason.REASON_PERMISSION_DENIED);
    }

    @Test
    void aNodeWithoutAccessRulesAsksForPatienceAndNotForACertificate() {
        NodeInfo info = new NodeInfo("node-2", "disk-2", "group-1", "1.0-test");
        LocalNode self = new LocalNode(info, new NodeHealth(), new TestNode.Peers("node-2"));
        try (RpcServer starting = RpcServer.open(
                TestNode.config().withTls(tls()), self, new NodeMetrics("1.0-test"), (task, cause) -> {})) {
            var browser = new LocalCaller("127.0.0.1", "", null, null);
            var lookup = starting.localCalls().call(RegistryGrpc.getLookupMethod(), CallOptions.DEFAULT, browser);
            assertThat(Refusals.error(() -> ClientCalls.blockingUnaryCall(lookup, LookupRequest.getDefaultInstance()))
                            .getReason())
                    .isEqualTo(Reason.REASON_UNAVAILABLE);
        }
    }

    private NodeTls tls() {
        return NodeTls.of(new ServerConfig.Tls(TlsMode.REQUIRE, Optional.of(files("node-1"))));
    }

    private static Error denied(Channel channel) {
        return Refusals.error(() -> registry(channel).register(Replicas.register("orders", "b", 0)));
    }

    private static RegistryGrpc.RegistryBlockingStub registry(Channel channel) {
        return RegistryGrpc.newBlockingStub(channel);
    }

    private void change(ChangeAccessRequest.Builder change) {
        var _ = AccessGrpc.newBlockingStub(channel("operator")).change(change.build());
    }

    private Channel channel(String name) {
        return channels.computeIfAbsent(name, this::connect);
    }

    private ManagedChannel connect(String name) {
        try {
            return Grpc.newChannelBuilder(
                            node.address(),
                            TlsChannelCredentials.newBuilder()
                                    .trustManager(certificates.resolve("ca.pem").toFile())
                                    .keyManager(
                                            certificates.resolve(name + ".pem").toFile(),
                                            certificates
                                                    .resolve(name + "-key.pem")
                                                    .toFile())
                                    .build())
                    .build();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private TlsFiles files(String name) {
        return TlsFiles.of(
                certificates.resolve("ca.pem"),
                certificates.resolve(name + ".pem"),
                certificates.resolve(name + "-key.pem"));
    }
}
