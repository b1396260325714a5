// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import dev.muster.client.Candidate;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The programs that {@link SiteClients} runs in the network of a {@link Rack}. */
final class SiteProgram {
    private static final long PAUSE_MILLIS = 200;

    private SiteProgram() {}

    /**
     * {@code work ENDPOINTS} leads an election, and takes numbers and locks without end. {@code listed ENDPOINTS SERVICE...} shows
     * the last restore, and the registration of each service that has an instance. Each line is a kind, a value and a time in
     * milliseconds.
     */
    public static void main(String[] arguments) {
        MusterClient client = MusterClient.builder()
                .clientName(arguments[0])
                .endpoints(arguments[1].split(",", -1))
                .tls(TlsFiles.of(file("MUSTER_CACERT"), file("MUSTER_CERT"), file("MUSTER_KEY")))
                .connect();
        if (arguments[0].equals("work")) {
            work(client);
        } else {
            try (client) {
                show(client, List.of(arguments).subList(2, arguments.length));
            }
        }
    }

    private static Path file(String variable) {
        return Path.of(Objects.requireNonNull(System.getenv(variable), variable));
    }

    private static void work(MusterClient client) {
        var unusedRegistration =
                client.announce(ServiceInstance.of("holder", "h1").endpoint("grpc", "127.0.0.1", 9_000));
        var unusedElection = client.elect("leader", new Candidate() {
            @Override
            public void onElected(long token) {
                print("elected", token, Instant.now());
            }

            @Override
            public void onLost() {
                print("lost", "-", Instant.now());
            }
        });
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
        for (String keyspace : List.of("narrow", "wide")) {
            repeat(threads, keyspace, () -> client.keyspace(keyspace).nextSet(1).first());
        }
        repeat(threads, "token", () -> {
            try (MusterLock lock = client.lock("job", Duration.ofSeconds(1))) {
                return lock.token();
            }
        });
    }

    private static void repeat(ScheduledExecutorService threads, String kind, Supplier<Object> source) {
        var _ = threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        print(kind, source.get(), Instant.now());
                    } catch (MusterException e) {
                        System.err.println(Instant.now() + " " + kind + ": " + e.getMessage());
                    }
                },
                0,
                PAUSE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private static void show(MusterClient client, List<String> services) {
        client.events()
                .list(EventQuery.all().types(EventType.RESTORED).newestFirst(true))
                .findFirst()
                .ifPresent(event -> print("restored", "-", event.time()));
        for (String service : services) {
            client.lookup(LookupQuery.of(service))
                    .instances()
                    .forEach(found -> print("listed", service, found.listing().registeredAt()));
        }
    }

    private static void print(String kind, Object value, Instant time) {
        System.out.println(kind + " " + value + " " + time.toEpochMilli());
    }
}
