// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.server.Main;
import dev.muster.support.Child;
import dev.muster.support.PortBlock;
import dev.muster.testing.HoldRegistration;
import dev.muster.testing.Release;
import dev.muster.testing.TestFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** All nodes return at once with other addresses, as pods do. Nodes and clients resolve their names with a hosts file. */
@Tag("system")
@Timeout(240)
@EnabledOnOs(value = OS.LINUX, disabledReason = "all of 127/8 has to be this machine")
final class NewAddressesTest {
    private static final int NODES = 3;
    private static final String NAME = "muster.test";
    private static final String OLD_SUBNET = "127.0.1.";
    private static final String NEW_SUBNET = "127.0.2.";
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration DISCOVERY = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path folder = TestFolders.fresh("NewAddressesTest");
    private final Path hosts = folder.resolve("hosts");
    private final Release build = Release.current().with("-Djdk.net.hosts.file=" + hosts);
    private final PortBlock ports = PortBlock.reserve(1);
    private final List<Child> processes = new ArrayList<>();

    @AfterEach
    void close() {
        processes.forEach(Child::close);
        ports.close();
    }

    @Test
    void clientWithTheOldAddressesInItsDnsCacheKeepsItsInstance() throws IOException {
        List<Child> nodes = startNodes(OLD_SUBNET);
        try (MusterClient observer = observer(OLD_SUBNET)) {
            await().atMost(TIMEOUT).ignoreException(MusterException.class).until(() -> !isListed(observer, "dead"));
        }
        Child dead = register(build, "dead");
        register(build.with("-Dsun.net.inetaddr.ttl=1"), "short-cache");
        Child client = register(build, "default-cache");
        // A name that the client first resolves after the restart would lead it to the new address.
        await("the client has resolved the names of all members")
                .during(DISCOVERY)
                .until(client::isAlive);

        nodes.forEach(Child::kill);
        dead.kill();
        startNodes(NEW_SUBNET);

        try (MusterClient observer = observer(NEW_SUBNET)) {
            await().atMost(TIMEOUT).ignoreException(MusterException.class).until(() -> !isListed(observer, "dead"));
            await().atMost(TIMEOUT).until(() -> isListed(observer, "default-cache"));
            assertThat(observer.events().list(EventQuery.all().types(EventType.INSTANCE_EXPIRED)))
                    .extracting(event -> event.key().orElseThrow().service())
                    .containsExactly("dead");
        }
    }

    private List<Child> startNodes(String subnet) throws IOException {
        List<Integer> numbers = IntStream.rangeClosed(1, NODES).boxed().toList();
        Files.write(
                hosts,
                numbers.stream()
                        .map(number -> subnet + number + " n" + number + "." + NAME + " " + NAME)
                        .toList());
        String peers = numbers.stream()
                .map(number -> "n" + number + "=n" + number + "." + NAME + ":" + ports.port(0))
                .collect(Collectors.joining(","));
        List<Child> nodes = numbers.stream()
                .map(number -> build.start(
                        folder,
                        "n" + number,
                        Main.class.getName(),
                        List.of(
                                "--node=n" + number,
                                "--cluster=addresses",
                                "--preset=local",
                                "--insecure=true",
                                "--data=" + folder.resolve("n" + number),
                                "--listen=" + subnet + number + ":" + ports.port(0),
                                "--advertise=n" + number + "." + NAME,
                                "--peers=" + peers)))
                .toList();
        processes.addAll(nodes);
        return nodes;
    }

    private Child register(Release jvm, String service) {
        List<String> arguments = List.of(NAME + ":" + ports.port(0), service, "a", Long.toString(TTL.toMillis()));
        Child process = jvm.start(folder, service, HoldRegistration.class.getName(), arguments);
        processes.add(process);
        process.awaitOutput("STATE REGISTERED", TIMEOUT);
        return process;
    }

    /** This JVM does not know the names. */
    private MusterClient observer(String subnet) {
        return MusterClient.builder()
                .endpoints(subnet + "1:" + ports.port(0))
                .discovery(false)
                .connect();
    }

    private static boolean isListed(MusterClient observer, String service) {
        return !observer.lookup(service).instances().isEmpty();
    }
}
