// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import dev.muster.client.Change;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.client.internal.KnownNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A program with many clients, which prints {@link Report}s. {@code clients.py} and {@code clients.mjs} also have its
 * commands {@code start ROUND NAME ROLE TTL ENDPOINTS}, {@code write} and {@code stop}. A ttl of 0 is the default, and
 * the first endpoint is the home.
 */
public final class JavaClients {
    private static final int LARGE_BYTES = 4_000;

    private final List<Client> clients = new ArrayList<>();
    private final AtomicInteger largeWrites = new AtomicInteger();

    private JavaClients() {}

    public static void main(String[] arguments) {
        Dialogue.serve(new JavaClients()::answer);
    }

    private String answer(String[] words) {
        switch (words[0]) {
            case "start" -> {
                Client client = new Client(
                        words[1],
                        words[2],
                        Role.valueOf(words[3]),
                        Duration.ofSeconds(Long.parseLong(words[4])),
                        words[5].split(",", -1));
                clients.add(client);
                client.start();
            }
            case "write" -> clients.forEach(Client::startWrites);
            case "large" -> largeWrites.set(Integer.parseInt(words[1]));
            case "stop" -> {
                clients.parallelStream().forEach(Client::stop);
                clients.clear();
            }
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
        return "ok";
    }

    private static ServiceInstance instance(String service, String id, String value) {
        return ServiceInstance.of(service, id)
                .endpoint("http", "127.0.0.1", 8080)
                .metadata("value", value);
    }

    /** A client draws its home at random, and connects only when it is used. */
    private static MusterClient withHome(String home, MusterClient.Builder builder) {
        while (true) {
            MusterClient client = builder.connect();
            if (KnownNodes.firstHome(client).equals(home)) {
                return client;
            }
            new Thread(client::close).start();
        }
    }

    private final class Client {
        private final String round;
        private final String name;
        private final Role role;
        private final Duration ttl;
        private final MusterClient muster;
        private volatile boolean stopped;

        Client(String round, String name, Role role, Duration ttl, String[] endpoints) {
            this.round = round;
            this.name = name;
            this.role = role;
            this.ttl = ttl;
            MusterClient.Builder builder = Lab.client().clientName(name).endpoints(endpoints);
            muster = withHome(endpoints[0], ttl.isZero() ? builder : builder.sessionTtl(ttl));
        }

        void start() {
            // A service of its own, so that no expiry budget hides the loss of the lease.
            muster.register(instance(name, "own", ""));
            muster.view(round + "-beacon")
                    .onChange(list -> list.all()
                            .forEach(beacon -> report(
                                    "view", 0, Long.parseLong(beacon.metadata().getOrDefault("value", "0")))));
            if (role == Role.HOLDER) {
                muster.lock(
                                ttl.isZero()
                                        ? LockRequest.of(name)
                                        : LockRequest.of(name).ttl(ttl))
                        .onLost(() -> report("lock-lost", 0, 0));
            }
        }

        void startWrites() {
            switch (role) {
                case HOLDER -> {}
                case WRITER, DIRECT -> startWrites(round, Duration.ofMillis(250));
                case BUSY -> startWrites(round, Duration.ofMillis(60));
                case BEACON -> startWrites(round + "-beacon", Duration.ofMillis(500));
            }
        }

        private void startWrites(String service, Duration pause) {
            new Thread(
                            () -> {
                                while (!stopped) {
                                    writeUntilAcknowledged(service, pause);
                                    LockSupport.parkNanos(pause.toNanos());
                                }
                            },
                            name)
                    .start();
        }

        private void writeUntilAcknowledged(String service, Duration pause) {
            long start = System.currentTimeMillis();
            for (int attempt = 0; !stopped; attempt++) {
                // A write that changes nothing would have no event.
                Change change = Change.register(
                        instance(service, name, Long.toString(start)).metadata("attempt", Integer.toString(attempt)));
                try {
                    CompletableFuture<Void> large = writeLarge(role == Role.BUSY ? largeWrites.getAndSet(0) : 0);
                    WriteResult result = role == Role.DIRECT ? muster.writeDirect(change) : muster.write(change);
                    large.join();
                    report("write", start, result.position().revision());
                    return;
                } catch (MusterException | CompletionException e) {
                    System.err.println(Instant.now() + " " + name + ": " + e);
                    report("failure", start, 0);
                    LockSupport.parkNanos(pause.toNanos());
                } catch (IllegalStateException closed) {
                    if (!stopped) {
                        throw closed;
                    }
                }
            }
        }

        private CompletableFuture<Void> writeLarge(int count) {
            return CompletableFuture.allOf(IntStream.range(0, count)
                    .mapToObj(i ->
                            muster.writeAsync(Change.register(instance("large", "i" + i, "x".repeat(LARGE_BYTES)))))
                    .toArray(CompletableFuture<?>[]::new));
        }

        private void report(String kind, long start, long value) {
            System.out.println(new Report(kind, name, start, System.currentTimeMillis(), value));
        }

        void stop() {
            stopped = true;
            muster.close();
        }
    }
}
