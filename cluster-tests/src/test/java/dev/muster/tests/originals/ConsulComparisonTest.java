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
@ClusterTest(nodes = 1, embedded = true, settings = {"consul=on", "consul.registration=on"})
@Tag("long")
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
java.nio.file.Files.write(java.nio.file.Path.of("/tmp/w/cr/diffs"), both.differences().stream().map(Object::toString).toList()); //DEBUG

        assertThat(listedDifferences().problems(both.differences())).isEmpty();
    }

    private static ListedDifferences listedDifferences() throws IOException {
        return ListedDifferences.of("Consul")
                .row("Metadata", "Meta\\.(secure|weight): absent -> ")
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
                        "\\.(Service)?(Kind|Proxy|Connect): .* -> absent",
                        "\\.(Definition|Type): .* -> absent",
                        "(\\.Node|catalog/nodes; body\\[.*])\\.(Create|Modify)Index: a number -> absent")
                .row(
                        "Headers",
                        "header\\.(vary|x-cache|x-consul-effective-consistency): .* -> absent",
                        "header\\.(cache-control|x-content-type-options): absent -> ",
                        "^(cluster|invalid);.*header\\.x-consul-(index|knownleader|lastcontact): absent -> ")
                .row("Blocking queries", "^higher index;.*waited: \"true\" -> \"false\"")
                .row("Data center", "dc=dc2; status: 500 -> 400")
                .row("Parameters", "\\?(filter|node-meta)=.*; status: 200 -> 400", "\\?ns=test; status: 400 -> 200")
                .row("Consistency", "stale&consistent; status: 400 -> 200")
                .row("Errors", "^invalid;.*; body: \".+\" -> \".+\"", "^unsupported;.*; status: \\d+ -> 501");
    }
}
