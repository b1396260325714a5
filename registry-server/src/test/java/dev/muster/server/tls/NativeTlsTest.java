// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.server.Hang;
import dev.muster.support.Child;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.handler.ssl.OpenSslSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Both engines accept the same clients, with certificates that {@code openssl} has made. */
@Timeout(Hang.SECONDS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "BoringSSL is included only for Linux")
final class NativeTlsTest {
    private static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
    private static final String P521 = "ec -pkeyopt ec_paramgen_curve:P-521";

    @TempDir
    private Path folder;

    private final List<String> callers = new CopyOnWriteArrayList<>();
    private final List<Boolean> wasNative = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void requireOpenssl() {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "openssl is not installed");
    }

    @ParameterizedTest
    @CsvSource({
        "NATIVE, Muster CA," + P256 + "," + P256 + ", true",
        "JDK, Muster CA," + P256 + ", ed25519, false",
        "AUTO, Muster CA," + P256 + ", ed25519, false",
        "AUTO, Muster CA," + P256 + "," + P521 + ", false",
        "NATIVE, Company, rsa:2048, ec -pkeyopt ec_paramgen_curve:P-384, true",
        "NATIVE, Company, ed25519," + P256 + ", false",
        "NATIVE, Company," + P521 + "," + P256 + ", false"
    })
    void aClientKeepsItsNameAlsoInAResumedSession(
            TlsEngine engine, String authority, String nodeKey, String clientKey, boolean isNative) throws Exception {
        createAuthority(authority);
        TlsCredentials node = issue("n1", nodeKey);
        NodeTls client = client(issue("orders", clientKey));
        Server port = open(engine, () -> node);
        try {
            call(client, port);
            call(client, port);
        } finally {
            port.shutdownNow();
        }

        assertThat(callers).containsExactly("orders", "orders");
        assertThat(wasNative).containsOnly(isNative);
    }

    @ParameterizedTest
    @EnumSource(names = {"NATIVE", "JDK"})
    void aClientOfADroppedAuthorityCannotResumeItsSession(TlsEngine engine) throws Exception {
        createAuthority("Former");
        AtomicReference<TlsCredentials> node = new AtomicReference<>(issue("n1", P256));
        NodeTls client = client(issue("orders", P256));
        Server port = open(engine, node::get);
        try {
            call(client, port);
            createAuthority("Next");
            node.set(load("n1"));

            assertThatThrownBy(() -> call(client, port)).isInstanceOf(StatusRuntimeException.class);
            assertThat(callers).hasSize(1);
        } finally {
            port.shutdownNow();
        }
    }

    private Server open(TlsEngine engine, Supplier<TlsCredentials> node) throws IOException {
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new NodeTls(TlsMode.REQUIRE, engine, Optional.of(node)).clientPort())
                .addService(new HealthStatusManager().getHealthService())
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        callers.add(PeerCertificate.of(call).name());
                        wasNative.add(
                                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) instanceof OpenSslSession);
                        return next.startCall(call, headers);
                    }
                })
                .build()
                .start();
    }

    private static NodeTls client(TlsCredentials credentials) {
        return new NodeTls(TlsMode.REQUIRE, TlsEngine.JDK, Optional.of(() -> credentials));
    }

    private static void call(NodeTls client, Server port) {
        ManagedChannel channel = client.channelTo("127.0.0.1:" + port.getPort()).build();
        try {
            HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private void createAuthority(String name) throws Exception {
        openssl(name, "-newkey " + P256 + " -keyout ca-key.pem -out ca.pem");
    }

    private TlsCredentials issue(String name, String key) throws Exception {
        openssl(
                name,
                "-newkey %s -keyout %s-key.pem -out %s.pem -CA ca.pem -CAkey ca-key.pem -addext subjectAltName=IP:127.0.0.1"
                        .formatted(key, name, name));
        return load(name);
    }

    private TlsCredentials load(String name) throws IOException {
        return TlsCredentials.load(TlsFiles.of(
                folder.resolve("ca.pem"), folder.resolve(name + ".pem"), folder.resolve(name + "-key.pem")));
    }

    private void openssl(String subject, String arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("/usr/bin/openssl", "req", "-x509", "-nodes", "-subj", "/CN=" + subject));
        command.addAll(List.of(arguments.split(" ")));
        Child.of(command).in(folder).runOrFail();
    }
}
