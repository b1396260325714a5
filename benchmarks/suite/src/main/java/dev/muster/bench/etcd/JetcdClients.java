// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Instances of jetcd with its default settings, which only share their threads; see {@link Cluster#fleet}. */
final class JetcdClients implements Clients {

    private static final long RETRY_MILLIS = 500;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final AtomicInteger lost = new AtomicInteger();
    private final List<Member> members;

    /** Creates clients that know all these nodes. */
    record Factory(List<String> urls) implements Clients.Factory {
        @Override
        public Clients create(int first, int count) {
            return new JetcdClients(urls, first, count);
        }

        @Override
        public int connectionsEach() {
            return urls.size();
        }
    }

    private JetcdClients(List<String> urls, int first, int count) {
        members = IntStream.range(first, first + count)
                .mapToObj(number -> new Member(
                        number,
                        Client.builder()
                                .endpoints(urls.toArray(String[]::new))
                                .vertx(vertx)
                                .executorService(executor)
                                .build()))
                .toList();
    }

    @Override
    public CompletableFuture<?> write(int client) {
        return members.get(client).awaitCurrent();
    }

    /** The client does that by itself. */
    @Override
    public void renew(int client) {}

    @Override
    public int lostLeases() {
        return lost.get();
    }

    @Override
    public void close() {
        members.forEach(member -> member.client.close());
        executor.shutdown();
    }

    /** One client. It starts its renewals and its watch again when jetcd gives them up, as an application has to. */
    private final class Member {
        private final Client client;
        private final ByteSequence key;
        private final ByteSequence service;
        private CompletableFuture<Void> current = new CompletableFuture<>();
        private boolean started;
        private boolean renewed;
        private boolean watching;

        Member(int number, Client client) {
            this.client = client;
            this.key = ByteSequence.from(Etcd.key(Clients.service(number), "i-" + number));
            this.service = ByteSequence.from(Etcd.rangeStart(Clients.service(number)));
        }

        synchronized CompletableFuture<?> awaitCurrent() {
            current = new CompletableFuture<>();
            renewed = false;
            if (!started) {
                started = true;
                executor.execute(this::register);
                executor.execute(this::watch);
            }
            return current;
        }

        private void register() {
            var _ = client.getLeaseClient()
                    .grant(JAVA_TTL.toSeconds())
                    .thenCompose(lease -> client.getKVClient()
                            .put(
                                    key,
                                    ByteSequence.from("10.0.0.1:8080", StandardCharsets.UTF_8),
                                    PutOption.builder()
                                            .withLeaseId(lease.getID())
                                            .build())
                            .thenRun(() -> keepAlive(lease.getID())))
                    .exceptionally(failure -> {
                        later(this::register);
                        return null;
                    });
        }

        private void keepAlive(long lease) {
            client.getLeaseClient()
                    .keepAlive(
                            lease,
                            Observers.<LeaseKeepAliveResponse>builder()
                                    .onNext(renewal -> onRenewed())
                                    .onError(failure -> {
                                        if (failure instanceof EtcdException refusal
                                                && refusal.getErrorCode() == ErrorCode.NOT_FOUND) {
                                            lost.incrementAndGet();
                                            later(this::register);
                                        }
                                    })
                                    .onCompleted(() -> later(() -> keepAlive(lease)))
                                    .build());
        }

        private void watch() {
            client.getWatchClient()
                    .watch(
                            service,
                            WatchOption.builder()
                                    .isPrefix(true)
                                    .withCreateNotify(true)
                                    .build(),
                            answer -> setWatching(true),
                            failure -> setWatching(false),
                            () -> {
                                setWatching(false);
                                later(this::watch);
                            });
        }

        private void later(Runnable task) {
            vertx.setTimer(RETRY_MILLIS, timer -> task.run());
        }

        private synchronized void onRenewed() {
            renewed = true;
            completeIfCurrent();
        }

        private synchronized void setWatching(boolean isWatching) {
            watching = isWatching;
            completeIfCurrent();
        }

        private void completeIfCurrent() {
            if (renewed && watching) {
                current.complete(null);
            }
        }
    }
}
