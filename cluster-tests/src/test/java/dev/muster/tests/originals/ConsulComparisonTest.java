// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Seeds;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The bridge answers as a real Consul does, except for what the manual lists. */
@ClusterTest(
        nodes = 1,
        embedded = true,
        settings = {"consul=on", "consul.registration=on"})
@Tag("system")
final class ConsulComparisonTest {
    private static final int HTTP_PORT_OFFSET = 2;

    @Test
    @Timeout(300)
    void theManualListsEachDifference(TestCluster cluster) throws IOException {
        URI consul =
                cluster.closedWithCluster(new ConsulServer(cluster.folder())).awaitReady();
        URI muster = URI.create("http://127.0.0.1:" + (cluster.awaitLeader().port() + HTTP_PORT_OFFSET));
        Comparison both = new Comparison(new ConsulProtocol(), consul, muster);
        Random random = new Random(Seeds.of(ClusterTest.SEED_PROPERTY));

        new ConsulReads(both, consul, muster).compare(random);
        new ConsulRegistrations(both, consul, muster).compare(random);

        ListedDifferences listed = ofRegistrations(ofAllCalls(ListedDifferences.of("consul.md")));
        assertThat(listed.problems(both.differences())).isEmpty();
    }

    private static ListedDifferences ofAllCalls(ListedDifferences listed) {
        return listed.row(
                        "Metadata",
                        "Meta\\.(secure|weight): absent -> ",
                        "Meta: null -> \\{\"secure\":\"false\",\"weight\":\"\\d+\"}")
                .row("Nodes", "(?<!Service|Service\\.)(Address|lan|wan): \"o3.invalid\" -> \"192.0.0.8\"")
                .row(
                        "The registry itself",
                        "catalog/services; body\\.consul: \\[] -> absent",
                        "catalog/nodes; body\\[" + ConsulServer.NODE + "]: .* -> absent",
                        "\\[serfHealth]: .* -> absent",
                        "agent/self; body\\.(DebugConfig|Coord|Stats|Meta|Member\\.Tags)\\b.* -> absent",
                        "agent/self; body\\.(Config\\.(Node|Version)|Member\\.(Name|Addr|Port|Protocol|Delegate))",
                        "status/(leader|peers); body(\\[0])?: \"127.0.0.1:\\d+\" -> \"127.0.0.1:\\d+\"")
                .row(
                        "Missing fields",
                        "\\.((Service)?(Kind|Proxy|Connect)|Definition): .* -> absent",
                        "(\\.Node|catalog/nodes; body\\[.*]|agent/checks; .*)\\.(Create|Modify)Index: a number -> absent")
                .row(
                        "Headers",
                        "header\\.(vary|x-cache|x-consul-effective-consistency): .* -> absent",
                        "header\\.(cache-control|x-content-type-options): absent -> ",
                        "; PUT .*; header\\.content-type: absent -> ",
                        "^(cluster|invalid|agent (invalid|unknown|random))\\b.*header\\.x-consul-(index|knownleader|lastcontact): absent -> ")
                .row("Blocking queries", "^higher index;.*waited: \"true\" -> \"false\"")
                .row("Data center", "dc=dc2; status: 500 -> 400")
                .row("Parameters", "\\?(filter|node-meta)=.*; status: 200 -> 400", "\\?ns=test; status: 400 -> 200")
                .row("Consistency", "stale&consistent; status: 400 -> 200")
                .row(
                        "Errors",
                        "^(agent )?invalid\\b.*; body: \".+\" -> \".+\"",
                        "^agent invalid method;.*header\\.allow: \"OPTIONS,PUT\" -> \"PUT\"",
                        "^unsupported;.*; status: \\d+ -> 501");
    }

    private static ListedDifferences ofRegistrations(ListedDifferences listed) {
        return listed.row(
                        "Nodes",
                        "\\.Node: \"" + ConsulServer.NODE + "\" -> \"(192.0.2.1|127.0.0.1|s1.invalid)\"",
                        "(Node|])\\.(Address|TaggedAddresses\\.(lan|wan)): \"127.0.0.1\" -> \"192.0.2.1\"",
                        "(Node|])\\.ID: \"[-0-9a-f]{36}\" -> \"[-0-9a-f]{36}\"",
                        "Meta\\.consul-network-segment: \"\" -> absent")
                .row("Tagged addresses", "TaggedAddresses(: \\{\"lan_ipv4\"|\\.(lan|wan)_ipv4: ).* -> absent")
                .row(
                        "Refused registrations",
                        "^agent unsupported .*; status: 200 -> 400",
                        "^agent port as text .*; status: 400 -> 200")
                .row(
                        "Registered values",
                        "^agent capitals;.*Shop.* -> .*shop",
                        "^agent spaces in tags;.*Tags\\[\\d]: (\" a\" -> \"a\"|\"\" -> absent)",
                        "^agent no address;.*Address: \"\" -> \"127.0.0.1\"",
                        "^agent no weights;.*Weights\\.Passing: 1 -> 100",
                        "^agent warning weight;.*Weights\\.Warning: 2 -> 1")
                .row("Texts of checks", "\\.(Notes|Output): \".+\" -> \"\"")
                .row(
                        "Maintenance",
                        "^agent (maintenance|invalid maintenance|random \\d+); GET /v1/health/\\w+/shop; .*\\[service:\\w+]: \\{.* -> absent",
                        "_service_maintenance:\\w+]?\\.ServiceTags\\[0]: ")
                .row(
                        "Unknown ids",
                        "^agent (unknown|random \\d+);.*(deregister/\\w+; status: 200|check/.*; status: 500) -> 404",
                        "; body: \"(No service registered|unknown service ID).* -> \"Unknown service ID")
                .row(
                        "Services of an agent",
                        "/agent/service.*\\.Datacenter: absent -> \"dc1\"",
                        "/agent/service/.*(ContentHash|x-consul-contenthash): .* -> absent");
    }
}
