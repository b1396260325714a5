// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Consistency;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients that stop sending keep-alives: a killed process, a paused process, or most instances of a service at the same
 * time. {@link ExpiryTimesTest} checks how soon their instances expire.
 */
@ClusterTest(
        embedded = true,
        settings = {"expiry.window=20s", "expiry.hold=5s"})
final class LeaseTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    /** For leases that nobody renews, and that must not expire before the test has prepared its case. */
    private static final Duration FLEET_TTL = Duration.ofSeconds(8);

    @Test
    @Tag("integration")
    void killedProcessIsListedUntilItsLeaseExpires(TestCluster cluster) {
        MusterClient observer = cluster.client();
        Child process = Holders.ofRegistration(cluster, "alone", "alone", TTL);

        process.kill();

        awaitGone(observer, "alone");
        assertThat(observer.events().list(EventQuery.all().service("alone")).map(RegistryEvent::type))
                .as("the end of the connection does not remove the instance")
                .startsWith(EventType.INSTANCE_REGISTERED)
                .endsWith(EventType.INSTANCE_EXPIRED);
    }

    @Tag("system")
    @Test
    void pausedProcessIsFencedByItsReplacement(TestCluster cluster) {
        MusterClient observer = cluster.client();
        Child older = Holders.ofRegistration(cluster, "older", "replaced", TTL);
        older.pause();
        awaitGone(observer, "replaced");
        Child replacement = Holders.ofRegistration(cluster, "replacement", "replaced", Duration.ofMinutes(1));
        ServiceInstance listed = observer.lookup("replaced").instances().get(0);

        older.resume();

        older.awaitOutput("STATE FENCED", Duration.ofSeconds(60));
        awaitLookups("the replacement stays listed")
                .during(Duration.ofSeconds(2))
                .until(() -> observer.lookup("replaced").instances().equals(List.of(listed)));
        assertThat(replacement.output()).doesNotContain("FENCED");
    }

    @Tag("system")
    @Test
    void expiryBudgetHoldsInstancesWhenMostOfAServiceExpires(TestCluster cluster) {
        MusterClient observer = cluster.client();

        Fleet.register(cluster, "fleet", 10, FLEET_TTL).keepAlive(List.of("i0"));

        LookupResult held = awaitLookups("five of the nine silent instances have expired, and four are held")
                .until(() -> observer.lookup("fleet"), result -> result.held() == 4);
        assertThat(held.instances()).hasSize(5);
        assertThat(observer.services("", Consistency.LINEARIZABLE))
                .filteredOn(service -> service.service().equals("fleet"))
                .singleElement()
                .satisfies(service -> assertThat(service.held()).isEqualTo(held.held()));
        assertThat(cluster.awaitLeader().status().heldLeases())
                .as("held leases of all services")
                .isGreaterThanOrEqualTo(held.held());
        awaitLookups("the hold ends").until(() -> observer.lookup("fleet").held() == 0);
        assertThat(ids(observer.lookup("fleet"))).containsExactly("i0");
    }

    @Tag("system")
    @Test
    void heldInstanceStaysListedWhenItsOwnerReturns(TestCluster cluster) {
        MusterClient observer = cluster.client();
        Fleet fleet = Fleet.register(cluster, "sleepers", 10, FLEET_TTL);
        List<String> listed = ids(
                awaitLookups("some are held").until(() -> observer.lookup("sleepers"), result -> result.held() > 0));

        fleet.keepAlive(listed);

        awaitLookups("no instance is held")
                .until(() -> observer.lookup("sleepers").held() == 0);
        awaitLookups("the instances stay listed after the hold")
                .during(Duration.ofSeconds(6))
                .until(() -> ids(observer.lookup("sleepers")).equals(listed));
    }

    private static void awaitGone(MusterClient observer, String service) {
        awaitLookups(service + " is empty")
                .ignoreException(MusterException.class)
                .until(() -> observer.lookup(service).instances().isEmpty());
    }

    /** These waits take seconds, and each poll is a linearizable read. */
    private static ConditionFactory awaitLookups(String what) {
        return await(what).pollInterval(Duration.ofMillis(50));
    }

    private static List<String> ids(LookupResult result) {
        return result.instances().stream().map(ServiceInstance::id).sorted().toList();
    }
}
