// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import dev.muster.client.EventQuery;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.Listing;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.config.check.CheckResult;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** 10,000 checks every 10 s, with real processes and sockets. */
@Tag("nightly")
@Tag("timed")
@ClusterTest
final class ManyChecksTest {
    private static final int SERVICES = 100;
    private static final int INSTANCES = 100;
    private static final int CHECKS = SERVICES * INSTANCES;
    private static final Duration PHASE = ofMinutes(1);

    /**
     * The first 10,000 results can overload the nodes, which then report late pings. They report the end of that when those pings are no
     * longer among the newest 20, and five more have passed.
     */
    private static final Duration LOAD_IS_REPORTED = ofSeconds(30);

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void passingChecksWriteNothingUnderFaultsAndFailingOnesTwice(TestCluster cluster) {
        HttpTargets targets = cluster.closedWithCluster(new HttpTargets(250));
        MusterClient client = cluster.client();
        List<ServiceView> views = IntStream.range(0, SERVICES)
                .mapToObj(service -> register(client, targets, service))
                .toList();
        List<Child> checkers = Stream.of("a", "b", "c")
                .map(name -> targets.startChecker(cluster, name))
                .toList();
        await().atMost(ofMinutes(2))
                .until(() -> all(views)
                                .allMatch(each -> each.status() == InstanceStatus.UP
                                        && CheckResult.in(each.metadata()).isEmpty())
                        && all(views).count() == CHECKS);
        long lastChange = lastChange(views);

        probeFor(LOAD_IS_REPORTED, targets);
        long revision = revision(client);
        probeFor(PHASE, targets);
        assertThat(client.events().list(EventQuery.all()).filter(event -> event.revision() > revision))
                .isEmpty();
        injectFaults(cluster, checkers, targets);
        assertThat(lastChange(views)).isEqualTo(lastChange);

        await().until(() -> client.lookup(LookupQuery.of("checker.default").namespace("muster"))
                        .instances()
                        .size()
                == 2);
        Multiset<InstanceKey> updates = countUpdates(views);
        targets.setSilent(true);
        await().atMost(ofMinutes(3)).pollInterval(ofSeconds(1)).until(() -> {
            assertThat(Path.of("/proc/" + checkers.get(2).pid() + "/task")
                            .toFile()
                            .list())
                    .hasSizeLessThan(50);
            return all(views).allMatch(each -> each.status() == InstanceStatus.DOWN);
        });
        probeFor(PHASE, targets);
        assertThat(updates.entrySet()).hasSize(CHECKS).allMatch(each -> each.getCount() <= 2);
    }

    private static ServiceView register(MusterClient client, HttpTargets targets, int service) {
        client.writeAllDirect(IntStream.range(0, INSTANCES)
                .mapToObj(i -> targets.registration("s" + service, service * INSTANCES + i, "10s"))
                .toList());
        return client.view("s" + service);
    }

    private static void injectFaults(TestCluster cluster, List<Child> checkers, HttpTargets targets) {
        checkers.get(0).kill();
        probeFor(PHASE, targets);
        checkers.get(1).pause();
        probeFor(PHASE, targets);
        checkers.get(1).resume();
        TestNode paused = cluster.awaitLeader();
        paused.pause();
        probeFor(PHASE, targets);
        paused.resume();
        cluster.awaitReady();
        cluster.awaitLeader().kill();
        probeFor(PHASE, targets);
    }

    /** Waits for as many probes as are due in that time. */
    private static void probeFor(Duration time, HttpTargets targets) {
        long end = targets.requests() + time.toSeconds() * CHECKS / 10;
        await().atMost(time.plusMinutes(1)).until(() -> targets.requests() >= end);
    }

    private static Multiset<InstanceKey> countUpdates(List<ServiceView> views) {
        Multiset<InstanceKey> updates = ConcurrentHashMultiset.create();
        Map<InstanceKey, Listing> known =
                all(views).collect(Collectors.toConcurrentMap(ServiceInstance::key, ServiceInstance::listing));
        views.forEach(view -> view.onChange(list -> list.all().forEach(each -> {
            if (!each.listing().equals(known.put(each.key(), each.listing()))) {
                updates.add(each.key());
            }
        })));
        return updates;
    }

    private static long revision(MusterClient client) {
        return client.lookup("s0").position().revision();
    }

    private static long lastChange(List<ServiceView> views) {
        return all(views)
                .mapToLong(each -> each.listing().modifyRevision())
                .max()
                .orElseThrow();
    }

    private static Stream<ServiceInstance> all(List<ServiceView> views) {
        return views.stream().flatMap(view -> view.snapshot().all().stream());
    }
}
