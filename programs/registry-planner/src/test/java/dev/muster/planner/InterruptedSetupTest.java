// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Interrupts commands at each of their changes, and repeats them. */
final class InterruptedSetupTest {
    private static final String NODES = " alpha beta gamma";

    @Test
    void newCluster() {
        atEachChange(Site::empty, "setup" + NODES + " --services=delta", "alpha", "beta", "gamma", "delta");
    }

    @Test
    void conversion() {
        atEachChange(
                InterruptedSetupTest::withHostInstalledByHand,
                "setup" + NODES + " --services=delta",
                "alpha",
                "beta",
                "gamma",
                "delta");
    }

    @Test
    void replacementOfANodeWithBackups() {
        atEachChange(Site::separate, "replace alpha zeta beta gamma", "beta", "gamma", "delta", "epsilon", "zeta");
    }

    @Test
    void replacementOfAHostForServices() {
        atEachChange(Site::separate, "replace delta zeta" + NODES, "alpha", "beta", "gamma", "epsilon", "zeta");
    }

    private static Site withHostInstalledByHand() {
        Site site = Site.encrypted();
        Machine delta = site.host("delta");
        delta.keeperRuns = true;
        delta.authorities = site.keys.trusted;
        delta.certificates = List.of(TlsDirectorySnapshot.KEEPER);
        return site;
    }

    private static void atEachChange(Supplier<Site> start, String command, String... hosts) {
        for (int changes = 0; ; changes++) {
            Site site = start.get();
            site.changesLeft = changes;
            if (site.run(command).code() == 0) {
                assertThat(changes).isGreaterThan(10);
                return;
            }
            site.changesLeft = Integer.MAX_VALUE;
            if (changes % 2 == 0) {
                site.settle();
            }

            String text = site.succeeds(command).text();

            List<Machine> machines = List.of(hosts).stream().map(site::host).toList();
            assertThat(machines)
                    .as("after %d changes: %s", changes, text)
                    .allMatch(host -> host.layout.equals("separate") && site.hasAccess(host) && !host.exposed)
                    .allMatch(host -> host.node.isEmpty() || (host.guarded && site.serves(host)))
                    .filteredOn(host -> host.savesBackups)
                    .hasSize(2);
            assertThat(site.admitted)
                    .as("after %d changes", changes)
                    .containsExactlyInAnyOrderElementsOf(machines.stream()
                            .flatMap(host -> host.certificates.stream())
                            .toList());
            assertThat(site.clusters).hasSize(1);
        }
    }
}
