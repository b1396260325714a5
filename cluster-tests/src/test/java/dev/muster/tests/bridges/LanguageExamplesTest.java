// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples for other languages exactly as they are in the manual. */
@ClusterTest(embedded = true, settings = "election.timeout=300ms")
@Tag("system")
final class LanguageExamplesTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final Path EXAMPLES = Path.of("..", "docs/examples");

    /** The languages of the examples, each with the command that runs such a program. */
    private static final Map<String, List<String>> COMMANDS = Map.of(
            "go", List.of("go", "run", "follow.go"),
            "bash", List.of("bash", "follow.sh"));

    @Test
    @Timeout(300)
    void theyTakeANumberAndFollowAServiceBesideADeadAndASilentNode(TestCluster cluster) throws IOException {
        ForeignProgram.require("go", "curl");
        MusterClient muster = cluster.client();
        muster.keyspaces().create(KeyspaceSpec.of("invoice"));
        muster.register(ServiceInstance.of("orders", "o1").endpoint("http", "10.0.0.5", 8080));
        TestNode down = cluster.followers().get(0);
        down.kill();
        TestNode leader = cluster.awaitLeader();
        TcpProxy first = cluster.closedWithCluster(TcpProxy.create(leader.port() + HTTP_PORT_OFFSET));
        List<String> nodes = List.of(httpAddress(down), first.endpoint(), httpAddress(leader));

        Map<String, ForeignProgram> programs = new LinkedHashMap<>();
        for (Map.Entry<String, List<String>> entry : COMMANDS.entrySet()) {
            String language = entry.getKey();
            Path folder = Files.createDirectories(cluster.folder().resolve("example-" + language));
            List<String> program = entry.getValue();
            String file = program.get(program.size() - 1);
            Files.copy(EXAMPLES.resolve(file), folder.resolve(file));
            List<String> command = Stream.of(
                            List.of("env", "--chdir=" + folder, "--unset=" + ForeignProgram.LIBRARIES), program, nodes)
                    .flatMap(List::stream)
                    .toList();
            programs.put(language, cluster.closedWithCluster(ForeignProgram.start(folder, "output", command)));
        }

        programs.values().forEach(program -> program.awaitPrinted("orders.*10\\.0\\.0\\.5.*8080"));
        first.drop(TcpProxy.Direction.REPLIES);
        long silentSince = System.nanoTime();
        muster.register(ServiceInstance.of("orders", "o2").endpoint("http", "10.0.0.6", 8081));
        programs.values().forEach(program -> program.awaitPrinted("orders.*10\\.0\\.0\\.6.*8081"));
        assertThat(first.droppedBytes(TcpProxy.Direction.REPLIES)).isPositive();
        assertThat(Duration.ofNanos(System.nanoTime() - silentSince)).isLessThan(Duration.ofSeconds(30));
        programs.remove("go");
        programs.values().forEach(program -> program.awaitPrinted("invoice \\d+"));
    }

    @Test
    @Timeout(300)
    void theGoServiceStaysRegisteredUntilItIsStopped(TestCluster cluster) throws Exception {
        ForeignProgram.require("go");
        Path folder = Files.createDirectories(cluster.folder().resolve("register"));
        Path source = Files.copy(EXAMPLES.resolve("register.go"), folder.resolve("register.go"));
        String binary = folder.resolve("register").toString();
        Child.of("go", "build", "-o", binary, source.toString()).runOrFail();
        MusterClient muster = cluster.client();
        Callable<List<ServiceInstance>> listed = () -> muster.lookup("orders").instances();
        String dead = "127.0.0.1:" + FreePorts.next();

        try (Child service =
                Child.of(binary, dead, httpAddress(cluster.awaitLeader())).start(folder.resolve("output.log"))) {
            ServiceInstance first =
                    await().until(listed, found -> !found.isEmpty()).get(0);
            muster.writeDirect(Change.deregister(first.key()));
            await().until(listed, found -> !found.isEmpty());

            service.signal("TERM");

            service.awaitSuccess();
            assertThat(listed.call()).isEmpty();
        }
    }

    private static String httpAddress(TestNode node) {
        return "127.0.0.1:" + (node.port() + HTTP_PORT_OFFSET);
    }
}
