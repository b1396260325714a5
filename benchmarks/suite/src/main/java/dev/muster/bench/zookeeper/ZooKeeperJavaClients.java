// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Instances of the Java client of ZooKeeper with its default settings; see {@link Cluster#fleet}. Each has two threads.
 *
 * <p>The client does not show the answers to its pings. So a read of the service counts as the renewal, which every request is. Unlike the
 * other systems, ZooKeeper thus does not have to wait for the next regular renewal.
 */
final class ZooKeeperJavaClients implements Clients {

    private static final byte[] ADDRESS = "10.0.0.1:8080".getBytes(StandardCharsets.UTF_8);

    private final String addresses;
    private final AtomicInteger lost = new AtomicInteger();
    private final List<Member> members;

    /** Creates clients that know all these nodes. */
    record Factory(String addresses) implements Clients.Factory {
        @Override
        public Clients create(int first, int count) {
            return new ZooKeeperJavaClients(addresses, first, count);
        }

        /** The selector of each client has two more files open. */
        @Override
        public int connectionsEach() {
            return 3;
        }
    }

    private ZooKeeperJavaClients(String addresses, int first, int count) {
        this.addresses = addresses;
        this.members =
                IntStream.range(first, first + count).mapToObj(Member::new).toList();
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
        members.forEach(Member::close);
    }

    /** One client. It registers again when its session has expired, as an application has to. */
    private final class Member implements Watcher {
        private final String service;
        private final String instance;
        private @Nullable ZooKeeper client;
        private CompletableFuture<Void> current = new CompletableFuture<>();
        private boolean connected;
        private volatile boolean registered;

        Member(int number) {
            this.service = "/" + Clients.service(number);
            this.instance = service + "/i-" + number;
        }

        synchronized CompletableFuture<?> awaitCurrent() {
            current = new CompletableFuture<>();
            if (client == null) {
                connect();
            } else if (connected) {
                read(client);
            }
            return current;
        }

        private void connect() {
            registered = false;
            try {
                client = new ZooKeeper(addresses, Math.toIntExact(JAVA_TTL.toMillis()), this);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public synchronized void process(WatchedEvent event) {
            connected = event.getState() == Event.KeeperState.SyncConnected;
            if (event.getState() == Event.KeeperState.Expired) {
                lost.incrementAndGet();
                connect();
            } else if (connected && client != null) {
                read(client);
            }
        }

        /** The server answers in order. If the connection ends, the next one repeats the requests. */
        private void read(ZooKeeper session) {
            if (!registered) {
                session.create(
                        service,
                        new byte[0],
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (code, path, context, name) -> {},
                        null);
                session.create(
                        instance,
                        ADDRESS,
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.EPHEMERAL_SEQUENTIAL,
                        (code, path, context, name) -> registered = isOk(code),
                        null);
            }
            CompletableFuture<Void> waiting = current;
            session.getChildren(
                    service,
                    this,
                    (code, path, context, children) -> {
                        if (isOk(code) && registered) {
                            waiting.complete(null);
                        }
                    },
                    null);
        }

        synchronized void close() {
            try {
                if (client != null) {
                    client.close();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean isOk(int code) {
        return code == KeeperException.Code.OK.intValue();
    }
}
