// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.MaintenanceRequest;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A playbook patches all hosts at once, with the request of {@code --keep 2 --wait 10m}. Service N runs on the hosts N to N + 2. */
@ClusterTest(embedded = true)
@Tag("system")
final class ParallelMaintenanceTest {

    private static final int HOSTS = 10;
    private static final int KEEP = 2;

    private final CompletableFuture<Void> firstIsDown = new CompletableFuture<>();
    private final CompletableFuture<Void> leaderIsGone = new CompletableFuture<>();

    @Test
    void tenHostsFinishThroughAChangeOfTheLeaderAndEachServiceKeepsTwoInstances(TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        IntStream.range(0, HOSTS).forEach(host -> client.writeAllDirect(changes(host, Change::register)));
        long first = client.lookup("patched-0").position().revision();
        ExecutorService playbook = Executors.newFixedThreadPool(HOSTS);
        try {
            CompletableFuture<?> all = CompletableFuture.allOf(IntStream.range(0, HOSTS)
                    .mapToObj(host -> CompletableFuture.runAsync(() -> patch(client, host), playbook))
                    .toArray(CompletableFuture<?>[]::new));
            CompletableFuture.anyOf(firstIsDown, all).get();
            cluster.awaitLeader().stop();
            leaderIsGone.complete(null);
            all.get();
        } finally {
            leaderIsGone.complete(null);
            playbook.shutdownNow();
        }

        assertThat(client.maintenance().list()).isEmpty();
        long last = client.lookup("patched-0").position().revision();
        for (long revision = first; revision <= last; revision++) {
            int least = revision == last ? KEEP + 1 : KEEP;
            assertThat(client.services("", Consistency.LINEARIZABLE, Moment.of(revision))
                            .filter(service -> service.service().startsWith("patched-")))
                    .as("services at revision %d", revision)
                    .hasSize(HOSTS)
                    .allMatch(service -> service.serving() >= least);
        }
    }

    /** On every second host the instances return only after the end. */
    private void patch(MusterClient client, int host) {
        MaintenanceScope scope = MaintenanceScope.host("10.0.7." + host);
        client.maintenance().start(MaintenanceRequest.of(scope).keep(KEEP).maxWait(Duration.ofMinutes(10)));
        client.writeAllDirect(changes(host, instance -> Change.deregister(instance.key())));
        firstIsDown.complete(null);
        leaderIsGone.join();
        if (host % 2 == 0) {
            client.writeAllDirect(changes(host, Change::register));
            client.maintenance().end(scope);
        } else {
            client.maintenance().end(scope);
            client.writeAllDirect(changes(host, Change::register));
        }
    }

    private static List<Change> changes(int host, Function<ServiceInstance, Change> change) {
        return IntStream.rangeClosed(0, KEEP)
                .mapToObj(i -> ServiceInstance.of("patched-" + Math.floorMod(host - i, HOSTS), "i" + host)
                        .endpoint("http", "10.0.7." + host, 80))
                .map(change)
                .toList();
    }
}
