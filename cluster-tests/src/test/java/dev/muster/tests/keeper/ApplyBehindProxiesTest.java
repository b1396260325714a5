// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.InstanceStatus;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Deployments behind proxies that read the registry through a bridge. Settings and drain come from the manual. */
@ClusterTest(
        embedded = true,
        nodes = 1,
        settings = {"consul=on", "dns=on"})
@Tag("system")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class ApplyBehindProxiesTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final int DNS_PORT_OFFSET = 3;
    private static final int PER_SECOND = 20;
    /** The wait for open connections would hide a drain that is too short. */
    private static final String SHORT_GRACE = "grace: 500ms";

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final SmallService app = new SmallService(host);
    private final String address = "127.0.0.1:" + FreePorts.next();

    @Test
    void traefikWithTheConsulCatalogFailsNoCall(TestCluster cluster) throws Exception {
        Recipe recipe = Recipe.read("consul.md", "Traefik");
        List<String> command = new ArrayList<>(List.of(
                Programs.find("traefik").toString(),
                "--global.checknewversion=false",
                "--global.sendanonymoususage=false",
                "--entrypoints.web.address=" + address,
                "--providers.consulcatalog.defaultrule=Path(`/{{ .Name }}`)"));
        command.addAll(recipe.settingsFor("balancer:8500", cluster.node(1).port() + HTTP_PORT_OFFSET)
                .lines()
                .toList());

        deployBehind(command, recipe, cluster);
    }

    @Test
    void haproxyWithDnsFailsNoCall(TestCluster cluster) throws Exception {
        Recipe recipe = Recipe.read("dns.md", "HAProxy");
        String settings = recipe.settingsFor("10.0.0.1:7443", cluster.node(1).port() + DNS_PORT_OFFSET)
                .replace("_orders.", "_" + app.name() + ".");
        Path file = Files.writeString(host.folder().resolve("haproxy.cfg"), """
                global
                  maxconn 200
                defaults
                  mode http
                  timeout connect 5s
                  timeout client 1m
                  timeout server 1m
                frontend web
                  bind %s
                  default_backend orders
                %s
                """.formatted(address, settings));

        deployBehind(List.of(Programs.find("haproxy").toString(), "-db", "-f", file.toString()), recipe, cluster);
    }

    private void deployBehind(List<String> command, Recipe recipe, TestCluster cluster) throws Exception {
        String drain = "drain: " + recipe.drain();
        app.define("v1", drain, SHORT_GRACE);
        app.keep(cluster);
        URI route = URI.create("http://" + address + "/" + app.name());
        try (Child proxy = Child.of(command).start(host.folder().resolve("proxy.log"))) {
            try (Traffic duringStart = Traffic.to(route, PER_SECOND)) {
                duringStart.awaitMore(1);
            }
            try (Traffic traffic = Traffic.to(route, PER_SECOND)) {
                app.apply("v2", drain, SHORT_GRACE).succeeds();
                app.apply("v3", drain, SHORT_GRACE).succeeds();
                traffic.awaitMore(PER_SECOND).finish();

                assertThat(traffic.failures()).as("%s", proxy.output()).isEmpty();
            }
        }
        app.assertRuns(cluster.client(), "v3", InstanceStatus.UP);
    }

    /** The block below the heading of a proxy, and the drain from its row in the table of callers. */
    private record Recipe(String settings, String drain) {
        static Recipe read(String page, String proxy) throws IOException {
            String settings = find("using/" + page, "# " + proxy + "\n\n```text\n([^`]+)```")
                    .group(1);
            Matcher row = find("operating/keeper-deploy.md", "\\| \\[" + proxy + " .* \\| `(.+)` \\| `(.+)` \\|");
            assertThat(settings).as("%s agrees with the table", page).contains(row.group(1));
            return new Recipe(settings, row.group(2));
        }

        String settingsFor(String addressInManual, int port) {
            assertThat(settings).contains(addressInManual);
            return settings.replace(addressInManual, "127.0.0.1:" + port);
        }

        private static Matcher find(String page, String expression) throws IOException {
            Matcher matcher = Pattern.compile(expression).matcher(Files.readString(Path.of("../docs", page)));
            assertThat(matcher.find()).as("%s contains %s", page, expression).isTrue();
            return matcher;
        }
    }
}
