// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The folder with the certificates of a cluster that requires mutual TLS. Immutable. */
public record Certificates(String folder) {
    /** This client has all permissions. */
    public static final String OPERATOR = "operator";

    /** Creates an authority, and certificates for the loopback address. */
    public static Certificates issue(Path folder, List<String> nodes, List<String> clients) throws IOException {
        List<Subject> subjects = new ArrayList<>();
        nodes.forEach(node -> subjects.add(Subject.node(node, List.of("127.0.0.1"))));
        clients.forEach(client -> subjects.add(Subject.client(client)));
        new TlsFolder(Files.createDirectories(folder)).create(subjects, Instant.now(), Duration.ofDays(30));
        return new Certificates(folder.toString());
    }

    /** The arguments of this node. */
    List<String> settings(String node) {
        TlsFiles files = files(node);
        return List.of(
                "--tls.mode=require",
                "--tls.engine=native",
                "--tls.ca=" + files.authorities(),
                "--tls.cert=" + files.certificate().orElseThrow(),
                "--tls.key=" + files.key().orElseThrow());
    }

    /** The files of a node or a client. */
    public TlsFiles files(String name) {
        return TlsFiles.of(
                Path.of(folder, "ca.pem"), Path.of(folder, name + ".pem"), Path.of(folder, name + "-key.pem"));
    }

    /** Those of the operator, for plain gRPC. */
    public ChannelCredentials credentials() throws IOException {
        TlsFiles files = files(OPERATOR);
        return TlsChannelCredentials.newBuilder()
                .trustManager(files.authorities().toFile())
                .keyManager(
                        files.certificate().orElseThrow().toFile(),
                        files.key().orElseThrow().toFile())
                .build();
    }

    /**
     * That of the operator, for the channels of Java clients. It is native, unlike their own: with the JDK's TLS, a thread that
     * thousands of clients share completes no handshake within the time that a node allows.
     */
    SslContext context() {
        TlsFiles files = files(OPERATOR);
        try {
            return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.OPENSSL)
                    .trustManager(files.authorities().toFile())
                    .keyManager(
                            files.certificate().orElseThrow().toFile(),
                            files.key().orElseThrow().toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
