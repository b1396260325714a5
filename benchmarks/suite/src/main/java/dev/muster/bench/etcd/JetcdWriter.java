// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import dev.muster.bench.muster.Certificates;
import dev.muster.bench.system.RetryingWriter;
import dev.muster.tls.TlsFiles;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.netty.GrpcSslContexts;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Writes with jetcd and its default settings, and repeats a write that fails or takes too long. */
final class JetcdWriter implements RetryingWriter {
    /** The default of etcdctl. jetcd has none, and notices a silent node only by its pings, after 40 s. */
    private static final long TIMEOUT_SECONDS = 5;

    private final Client client;
    private final String id;

    /** Creates clients that know all these nodes. */
    record Factory(List<String> urls, @Nullable Certificates certificates) implements RetryingWriter.Factory {
        @Override
        public RetryingWriter create(String id) throws SSLException {
            ClientBuilder builder = Client.builder().endpoints(urls.toArray(String[]::new));
            if (certificates != null) {
                TlsFiles files = certificates.files(Certificates.OPERATOR);
                builder.authority("127.0.0.1")
                        .sslContext(GrpcSslContexts.forClient()
                                .trustManager(files.authorities().toFile())
                                .keyManager(
                                        files.certificate().orElseThrow().toFile(),
                                        files.key().orElseThrow().toFile())
                                .build());
            }
            return new JetcdWriter(builder.build(), id);
        }
    }

    JetcdWriter(List<String> urls) {
        this(Client.builder().endpoints(urls.toArray(String[]::new)).build(), "i-2");
    }

    private JetcdWriter(Client client, String id) {
        this.client = client;
        this.id = id;
    }

    @Override
    public void write(byte[] payload) throws InterruptedException {
        while (!Thread.interrupted()) {
            try {
                client.getKVClient()
                        .put(ByteSequence.from(Etcd.key("gap", id)), ByteSequence.from(payload))
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException | TimeoutException e) {
                // The client selects the node for the next attempt.
            }
        }
        throw new InterruptedException();
    }

    @Override
    public void close() {
        client.close();
    }
}
