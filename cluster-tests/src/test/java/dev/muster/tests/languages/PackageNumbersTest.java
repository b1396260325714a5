// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static dev.muster.tests.languages.Drivers.OVER_HTTP;
import static dev.muster.tests.languages.HttpKeyspaces.send;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The numbers of the clients for Python and Node.js when their cluster is lost. */
@Tag("system")
@Timeout(120)
final class PackageNumbersTest {
    @Test
    void numbersContinueThroughAnOutageAndARestoreAtAnotherSite() throws IOException {
        try (TestCluster first = site("first").start();
                TestCluster standby = site("standby").start()) {
            standby.destroy();
            send(first, "PUT", "invoice", "{\"rate\":1000,\"burst\":2000}");
            send(first, "PUT", "wide", "{\"width\":128}");
            Path backup = first.backUp("numbers.backup");
            Drivers clients = clientsOf(first, standby);
            List<Long> numbers = take(clients, 2);
            clients.expect("number wide", "\\d+");

            first.destroy();
            numbers.addAll(take(clients, 20));
            standby.restore(backup);
            long safePoint = 2000 + 5 * 1000;
            clients.expect("reach invoice " + safePoint, "\\d+");
            numbers.addAll(take(clients, 5));

            assertThat(numbers).doesNotHaveDuplicates();
            clients.expect("number wide", "\\d+");
        }
    }

    @Test
    void emptyClusterIsRefusedUntilItsMarkIsHigher() throws IOException {
        try (TestCluster first = site("lost").start();
                TestCluster empty = site("empty").start()) {
            for (String language : OVER_HTTP) {
                send(first, "PUT", language, "{}");
                send(empty, "PUT", language, "{}");
            }
            empty.node(1).stop();
            Drivers clients = clientsOf(first, empty);
            List.of("0", "1", "2").forEach(number -> clients.expect("number @", number));

            first.destroy();
            empty.heal();
            clients.expect("lookup orders", "");
            for (int attempt = 0; attempt < 5; attempt++) {
                clients.expect("number @", "CLOSED");
            }

            for (String language : OVER_HTTP) {
                send(empty, "POST", language + "/next", "{\"size\":99}");
            }
            clients.expect("number @", "100");
        }
    }

    @Test
    void forkedChildrenShareNoReserve() {
        try (TestCluster cluster = site("forks").start()) {
            Path python = Program.PROJECT.resolve("integrations/python");
            Map<String, String> variables =
                    Map.of("PYTHONPATH", python + "/src", "MUSTER_HTTP_ENDPOINTS", Drivers.httpEndpoints(cluster));
            String[] command = {Program.python(), "-m", "unittest", "discover", python + "/tests", "-k", "without_hooks"
            };
            Child tests = cluster.closedWithCluster(Program.start(cluster.folder(), variables, command));
            tests.awaitSuccess();
            assertThat(tests.output()).contains("Ran 1 test");
        }
    }

    private static TestCluster.Builder site(String name) {
        return TestCluster.named("reserves-" + name).nodes(1).embedded(true);
    }

    private static Drivers clientsOf(TestCluster first, TestCluster second) {
        String endpoints = Drivers.httpEndpoints(first) + "," + Drivers.httpEndpoints(second);
        return Drivers.start(first, OVER_HTTP, Map.of("MUSTER_HTTP_ENDPOINTS", endpoints));
    }

    private static List<Long> take(Drivers clients, int count) {
        List<Long> numbers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            numbers.addAll(clients.numbers("number invoice").values());
        }
        return numbers;
    }
}
