// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.server.testing.MusterTestServer;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application whose heap is full for a while, and that survives it. Its clients have to recover. */
@Timeout(180)
@Tag("integration")
final class FullHeapTest {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    void clientsRecoverWithG1() {
        recover("-XX:+UseG1GC");
    }

    @Test
    @Tag("system")
    void clientsRecoverWithTheSerialCollector() {
        recover("-XX:+UseSerialGC");
    }

    private void recover(String collector) {
        try (MusterTestServer registry = MusterTestServer.start();
                MusterClient peer = MusterClient.connect(registry.endpoint())) {
            peer.keyspaces().create(KeyspaceSpec.of("tickets"));
            List<String> options = List.of("-Xmx48m", "-XX:-UseSerialGC", collector);
            try (Child application = Child.of(Jvm.command(options, Application.class, registry.endpoint()))
                    .start(folder.resolve("application.log"))) {
                // Each change makes the thread of each client allocate.
                await().atMost(LONGEST_WAIT).pollInterval(Duration.ofMillis(20)).until(() -> {
                    peer.write(Change.register(
                            instance("peers", "busy").metadata("at", Long.toString(System.nanoTime()))));
                    return !application.isAlive() || application.output().contains("FREED");
                });
                peer.write(Change.register(instance("peers", "last")));

                application.awaitSuccess();
                assertThat(application.output()).contains("RECOVERED");
            }
        }
    }

    private static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, id).endpoint("http", "127.0.0.1", 8080);
    }

    /** Has several clients, because it is chance which allocation fails. Its argument is the endpoint. */
    static final class Application {
        private static final int CLIENTS = 4;
        private static final int ROUNDS = 2;
        private static final int LARGEST_ROW = 1 << 14;
        /** Longer than the ttl of the locks. */
        private static final long FULL_NANOS = Duration.ofSeconds(2).toNanos();

        @SuppressWarnings("unused") // Justification: it keeps the heap full.
        private static volatile Object[] ballast;

        private Application() {}

        public static void main(String[] arguments) {
            List<Service> services = IntStream.range(0, CLIENTS)
                    .mapToObj(number -> new Service(arguments[0], "s" + number))
                    .toList();
            for (int round = 0; round < ROUNDS; round++) {
                services.forEach(Service::acquireLock);
                fillHeap();
                freeHeap();
                await().atMost(LONGEST_WAIT)
                        .ignoreExceptions()
                        .untilAsserted(() -> services.forEach(Service::assertWorks));
            }
            System.out.println("FREED");
            await().atMost(LONGEST_WAIT).untilAsserted(() -> services.forEach(Service::assertHasLastPeer));
            assertThat(services.stream().flatMap(service -> service.numbers.stream()))
                    .doesNotHaveDuplicates();
            services.forEach(service -> service.client.close());
            System.out.println("RECOVERED");
        }

        /** Allocates large arrays first, so that the heap is full at once. */
        private static void fillHeap() {
            long end = System.nanoTime() + FULL_NANOS;
            int size = LARGEST_ROW;
            while (System.nanoTime() - end < 0) {
                try {
                    Object[] row = new Object[size];
                    row[0] = ballast;
                    ballast = row;
                } catch (OutOfMemoryError tooLarge) {
                    size = size > 8 ? size / 8 : 1;
                }
            }
        }

        /**
         * Drops the ballast, and returns when a large allocation has succeeded. Once G1 has exceeded its GC overhead limit, it also fails
         * the allocation whose collection frees the heap. That error may hit any thread, and must not end this one.
         */
        private static void freeHeap() {
            ballast = null;
            while (ballast == null) {
                try {
                    ballast = new Object[LARGEST_ROW];
                } catch (OutOfMemoryError _) {
                    // The next allocation finds the freed memory.
                }
            }
            ballast = null;
        }
    }

    /** A client with a registration, a view, a keyspace, and locks. */
    private static final class Service {
        private final String id;
        private final MusterClient client;
        private final Registration registration;
        private final ServiceView peers;
        private final List<Long> numbers = new ArrayList<>();
        private final Map<MusterLock, AtomicInteger> reportedLosses = new LinkedHashMap<>();

        Service(String endpoint, String id) {
            this.id = id;
            this.client = MusterClient.connect(endpoint);
            this.registration = client.register(instance("orders", id));
            this.peers = client.view("peers").ready().join();
            assertWorks();
        }

        void acquireLock() {
            MusterLock lock =
                    client.lock(LockRequest.of(id + "-" + reportedLosses.size()).ttl(Duration.ofSeconds(2)));
            AtomicInteger reports = new AtomicInteger();
            var _ = lock.onLost(reports::incrementAndGet);
            reportedLosses.put(lock, reports);
        }

        void assertWorks() {
            assertThat(client.lookup("orders").instances())
                    .extracting(ServiceInstance::id)
                    .contains(id);
            numbers.add(client.keyspace("tickets").nextLong());
            assertThat(registration.problem()).isEmpty();
            assertThat(client.problem()).isEmpty();
            reportedLosses.forEach((lock, reports) -> assertThat(reports).hasValue(lock.isHeld() ? 0 : 1));
        }

        void assertHasLastPeer() {
            assertThat(peers.instances()).extracting(ServiceInstance::id).contains("last");
        }
    }
}
