// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.Timed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Tag("system")
@Timed
@ClusterTest
final class MaintenanceTimesTest {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceTimesTest.class);
    private static final Duration MAX_DELAY = Duration.ofMillis(150);
    private static final int HOSTS = 10;
    private static final int INSTANCES_PER_HOST = 1_000;
    private static final int BATCH = 100;

    @Test
    void startForAHostWithAThousandInstancesHardlyDelaysOtherWrites(TestCluster cluster) {
        MusterClient operator = cluster.client();
        MusterClient writer = cluster.clientOf(cluster.awaitLeader());
        for (int from = 0; from < HOSTS * INSTANCES_PER_HOST; from += BATCH) {
            operator.writeAll(IntStream.range(from, from + BATCH)
                    .mapToObj(i -> registration("service-" + i / 50, "i" + i, "10.0.0." + i % HOSTS))
                    .toList());
        }
        // The first maintenance loads classes in all four JVMs, whatever the number of its instances.
        operator.write(registration("single", "s", "10.0.2.1"));
        operator.maintenance().start(MaintenanceScope.host("10.0.2.1"), "warm-up");
        IntStream.range(0, 300).forEach(i -> timeOfWrite(writer));
        MaintenanceScope host = MaintenanceScope.host("10.0.0.1");
        assertThat(operator.maintenance().preview(host).instances()).isEqualTo(INSTANCES_PER_HOST);

        CompletableFuture<?> start =
                CompletableFuture.runAsync(() -> operator.maintenance().start(host, "kernel"));
        Duration longest = Duration.ZERO;
        do {
            Duration took = timeOfWrite(writer);
            longest = took.compareTo(longest) > 0 ? took : longest;
        } while (!start.isDone());

        start.join();
        LOG.info("the slowest write during the start took {} ms", longest.toMillis());
        assertThat(longest).isLessThan(MAX_DELAY);
        assertThat(operator.lookup("service-199").notServing()).isEqualTo(50 / HOSTS);
    }

    private static Duration timeOfWrite(MusterClient writer) {
        long begin = System.nanoTime();
        writer.write(registration("other", "o", "10.0.1.1"));
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private static Change registration(String service, String id, String host) {
        return Change.register(ServiceInstance.of(service, id).endpoint("http", host, 80));
    }
}
