// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import static dev.muster.client.InstanceStatus.DRAINING;
import static dev.muster.client.InstanceStatus.STARTING;
import static dev.muster.client.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.InstanceValidator;
import dev.muster.sync.sites.KubernetesSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServicePodsTest {
    private static final ServiceName ORDERS = new ServiceName("shop", "orders");
    private static final Slice.Port PORT = new Slice.Port("", "TCP", "", 80);

    @ParameterizedTest
    @CsvSource({
        "'', TCP, '', http",
        "grpc, TCP, '', grpc",
        "db, '', '', tcp",
        "https, UDP, '', udp",
        "web, TCP, kubernetes.io/H2c, h2c",
        "db, TCP, a..b, tcp"
    })
    void protocolFollowsTheDeclarationThenTheName(String name, String transport, String declared, String expected) {
        assertThat(of(slice("u", UP, new Slice.Port(name, transport, declared, 80)))
                        .instances()
                        .get(0)
                        .endpoints())
                .map(Endpoint::protocol)
                .containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"old, UP, DRAINING", "new, UP, UP", "new, STARTING, STARTING"})
    void terminatingWinsOverItsOwnPodButNotOverASuccessor(String uid, InstanceStatus status, InstanceStatus expected) {
        Slice terminating = slice("old", DRAINING, PORT);
        Slice other = slice(uid, status, PORT);

        assertThat(of(terminating, other).instances())
                .isEqualTo(of(other, terminating).instances())
                .map(ServiceInstance::status)
                .containsExactly(expected);
    }

    @Test
    void missingAndSurplusPortsAreReported() {
        ServicePods none = of(slice("u", UP, new Slice.Port("all", "TCP", "", 0)));
        ServicePods many = of(IntStream.rangeClosed(1, 17)
                .mapToObj(i -> slice("u", UP, new Slice.Port("p" + i, "TCP", "", i)))
                .toArray(Slice[]::new));

        assertThat(none.instances()).isEmpty();
        assertThat(none.omission().orElseThrow()).contains("shop/orders/p has no port");
        assertThat(many.instances().get(0).endpoints()).hasSize(16);
        assertThat(many.omission().orElseThrow()).contains("has 17 ports");
        assertThat(of(slice("u", STARTING))).isEqualTo(ServicePods.NONE);
    }

    @Test
    void addressOfIpv6WithoutAPodIsAValidInstanceAndHostNamesAreIgnored() {
        List<Slice.Target> targets = List.of(new Slice.Target("2001:db8::1", "", "", "", "", UP));
        ServiceInstance instance = ServicePods.of(
                        ORDERS,
                        List.of(new Slice("a", ORDERS, "IPv6", List.of(PORT), targets)),
                        KubernetesSettings.Family.IPV6)
                .instances()
                .get(0);

        assertThat(InstanceValidator.problem(instance)).isEmpty();
        assertThat(SitePodFollower.address(instance.endpoint("http")))
                .isEqualTo(SitePodFollower.address(new Endpoint("a", "a", "2001:DB8:0:0:0:0:0:1", 80)));
        assertThat(of(new Slice("a", ORDERS, "FQDN", List.of(PORT), targets))).isEqualTo(ServicePods.NONE);
    }

    @Test
    void tablesShareABudgetThatCountsOnlyWhatTheyKeep() {
        Slice slice = slice("u", UP, PORT);
        SliceBudget budget = new SliceBudget(slice.bytes());
        SliceTable first = new SliceTable(any -> true, budget);
        SliceTable second = new SliceTable(any -> true, budget);
        new SliceTable(any -> false, budget).put(slice);
        List.of(slice, slice, slice.deleted(), slice).forEach(first::put);

        assertThatThrownBy(() -> second.put(slice)).hasMessageContaining("too many pods");
        first.close();
        first.put(slice);
        second.put(slice);
        assertThat(second.takeChanges()).isEqualTo(Map.of(ORDERS, List.of(slice)));
    }

    private static ServicePods of(Slice... slices) {
        return ServicePods.of(ORDERS, List.of(slices), KubernetesSettings.Family.IPV4);
    }

    private static Slice slice(String uid, InstanceStatus status, Slice.Port... ports) {
        return new Slice(
                "a", ORDERS, "IPv4", List.of(ports), List.of(new Slice.Target("192.0.2.1", "p", uid, "", "", status)));
    }
}
