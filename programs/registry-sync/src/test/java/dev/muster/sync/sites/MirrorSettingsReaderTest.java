// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.document.ProblemCollector;
import dev.muster.core.name.ServiceName;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MirrorSettingsReaderTest {
    private static final String EAST = "name: east, endpoints: ['e1:7440'], services: [orders, 'shop/*']";

    private final ProblemCollector problems = new ProblemCollector("sites.yaml");

    @TempDir
    Path folder;

    @Test
    void mostExactRuleAppliesButNeverToCopiesOrReservedNames() throws IOException {
        MirrorSettings sites =
                read("sites: [{EAST, cacert: ca.pem}]; failover: {'*/cart': {below: 2}, shop/cart*: {}, shop/cart: always}")
                        .orElseThrow();

        assertThat(sites.stale()).hasMinutes(5);
        assertThat(sites.returnAfter()).hasSeconds(30);
        assertThat(sites.all().get(0).tls()).contains(TlsFiles.of(folder.resolve("ca.pem")));
        assertThat(Stream.of("shop", "eastern", "east", "east-shop", "muster", "locks")
                        .map(namespace -> sites.ruleOf(new ServiceName(namespace, "cart")))
                        .map(rule -> rule.map(FailoverRule::belowText).orElse("none")))
                .containsExactly("always", "2", "none", "none", "none", "none");
    }

    @ParameterizedTest
    @CsvSource({"east/a, 1", "east-eu/a, 1", "east-*/a, 1", "east*/a, 0", "eastern/a, 0", "*/a, 0", "east-default/a, 0"
    })
    void ruleForANamespaceOfCopiesIsAWarning(String pattern, int warnings) throws IOException {
        assertThat(read("sites: [{name: east, endpoints: ['e1:7440'], services: ['*/*']}]; failover: {'" + pattern
                        + "': always}"))
                .isPresent();

        assertThat(problems.warnings())
                .hasSize(warnings)
                .allMatch(line -> line.contains("never used") && line.endsWith("[sites.yaml:2]"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""                                                       | not a block
            sites: []                                                | sites: 0 (expected: 1 to 16
            sites: [{name: a.b}]                                     | name: a.b (expected: 1 to 32
            sites: [{name: default}]                                 | name: default (expected:
            sites: [{name: a}]                                       | services: missing or empty
            sites: [{name: a, endpoints: [e1]}]                      | endpoints: e1 (expected: host:port
            sites: [{name: a, services: [locks/a]}]                  | locks/a is never copied
            sites: [{EAST}, {EAST}]                                  | east would share namespaces
            sites: [{name: east-2}, {EAST}]                          | with the site east-2
            sites: [{EAST, token-file: none}]                        | token-file: /
            sites: [{EAST, cert: a.pem}]                             | cacert: a certificate or a key, but no
            sites: [{EAST, tokenfile: a}]                            | did you mean token-file?
            sites: [{EAST}]; stale: 2h                               | stale: 2h (expected:
            sites: [{EAST}]; stale: 5s                               | [sites.yaml:2]
            sites: [{EAST}]; failover: {orders: {below: 0}}          | failover.orders.below: 0
            sites: [{EAST}]; failover: {orders: yes}                 | {below: NUMBER} or always
            sites: [{EAST}]; failover: {order: always}               | is copied from no site
            sites: [{EAST}]; failover: {Orders: {}, orders: always}  | in another spelling
            sites: [{EAST, kubernetes: 'https://k'}]                 | endpoints: given beside 'kubernetes'
            sites: [{EAST, labels: a=b}]                             | labels: unknown
            sites: [{name: a, kubernetes: 'http://k'}]               | (expected: https://HOST:PORT
            sites: [{name: a, kubernetes: 'https://k:65536'}]        | (expected: https://HOST:PORT
            sites: [{name: a, kubernetes: in-cluster}]               | KUBERNETES_SERVICE_HOST
            sites: [{name: a, kubernetes: 'https://k', stale: 25h}]  | stale: 25h
            """)
    void faultyFileIsRefusedWithTheReason(String text, String reason) throws IOException {
        assertThat(read(text)).isEmpty();
        assertThat(String.join("\n", problems.lines())).contains(reason);
    }

    @Test
    void siteInAPodTakesItsAccountAndHasItsOwnStale() throws Exception {
        MirrorSettings sites = MirrorSettingsReader.parse(
                        folder.resolve("sites.yaml"),
                        "sites: [{name: pods, kubernetes: in-cluster, services: [a]}, {" + EAST + "}]",
                        Map.of("KUBERNETES_SERVICE_HOST", "::1", "KUBERNETES_SERVICE_PORT", "443"),
                        (file, warnings) -> file::toString,
                        problems)
                .orElseThrow();
        Site pods = sites.all().get(0);
        String account = "/var/run/secrets/kubernetes.io/serviceaccount/";

        assertThat(pods.kubernetes().orElseThrow().address()).isEqualTo("https://[::1]:443");
        assertThat(pods.token().orElseThrow().get()).isEqualTo(account + "token");
        assertThat(pods.tls()).contains(TlsFiles.of(Path.of(account + "ca.crt")));
        assertThat(sites.all()).map(sites::staleOf).containsExactly(Duration.ofHours(1), Duration.ofMinutes(5));
    }

    private Optional<MirrorSettings> read(String text) throws IOException {
        return MirrorSettingsReader.read(
                Files.writeString(
                        folder.resolve("sites.yaml"), text.replace("EAST", EAST).replace("; ", "\n")),
                problems);
    }
}
