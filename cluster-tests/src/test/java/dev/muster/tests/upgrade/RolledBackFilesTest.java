// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.load.PrintView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The previous release reads backups, disk caches and keeper data of this release, as long as the upgrade is not
 * finished.
 */
@Tag("system")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@ExtendWith(ProcessLock.class)
final class RolledBackFilesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CLI = "dev.muster.cli.Main";

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private Release previous;
    private TestCluster cluster;

    @BeforeEach
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void upgrade() throws IOException, InterruptedException {
        previous = EarlierRelease.previous();
        cluster = TestCluster.named("rolled-back-files")
                .nodes(1)
                .release(previous)
                .start();
        TestNode node = cluster.node(1);
        node.stop();
        node.install(Release.current());
        node.restart();
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void previousReleaseReadsAndContinuesBackups() {
        Path file = cluster.backUp("whole.backup");
        Path folder = cluster.folder().resolve("followed");
        follow(Release.current(), folder);
        long revision = follow(previous, folder);

        assertThat(command(previous, "backup", "verify", file.toString())).contains("whole");
        assertThat(command(previous, "backup", "verify", folder.toString())).contains("whole", Long.toString(revision));
    }

    @Test
    void previousReleaseReadsTheDiskCacheOfAClient() {
        register("a");
        Path cache = cluster.folder().resolve("cache");
        Child writer = printView(Release.current(), cache, cluster.endpoints()[0]);
        writer.awaitOutput("^VIEW registry a$", TIMEOUT);
        await("the list is in the cache").atMost(TIMEOUT).until(() -> hasList(cache));
        writer.kill();

        Child reader = printView(previous, cache, "127.0.0.1:" + cluster.sparePort());

        reader.awaitOutput("^VIEW disk a$", TIMEOUT);
        reader.kill();
    }

    @Test
    void previousReleaseReadsTheDataOfAKeeper() {
        host.manifest("kept", """
            argv: [/bin/sleep, 1000]
            register: {service: kept, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
            """);
        Child current = host.keeper(cluster, "--lease=20s");
        awaitReady(0);
        long first = host.pid("kept");
        ProcessHandle.of(first).orElseThrow().destroyForcibly();
        awaitReady(first);
        long second = host.pid("kept");
        String incidents = host.send("{\"do\":\"incidents\"}");
        current.kill();

        host.keeper(previous, cluster, "--lease=20s");

        await("the keeper answers")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> host.send("{\"do\":\"ps\"}").contains("\"ready\""));
        assertThat(host.pid("kept")).as("adopted process").isEqualTo(second);
        assertThat(incidents).contains("SIGKILL");
        assertThat(host.send("{\"do\":\"incidents\"}")).isEqualTo(incidents);
    }

    private void awaitReady(long previousPid) {
        await("the unit is ready and registered, and the keeper has recorded this")
                .atMost(TIMEOUT)
                .until(() -> host.pid("kept") != previousPid
                        && host.unitState("kept").contains("READY")
                        && host.unitState("kept").contains("@"));
    }

    /**
     * Runs {@code muster backup follow} of this release until the backup contains a new change. Returns the revision of
     * the change.
     */
    private long follow(Release release, Path folder) {
        Child follower = start(release, "backup", "follow", folder.toString(), "--write-out", "simple");
        follower.awaitOutput("^[0-9]+\t", TIMEOUT);
        long revision = register("followed");
        await("revision " + revision + " is in the folder")
                .atMost(TIMEOUT)
                .until(() -> follower.output()
                        .lines()
                        .filter(line -> line.matches("[0-9]+\t.*"))
                        .anyMatch(line -> Long.parseLong(line.substring(0, line.indexOf('\t'))) >= revision));
        follower.stop();
        return revision;
    }

    private long register(String id) {
        MusterClient client = cluster.client();
        return client.writeDirect(
                        Change.register(ServiceInstance.of("files", id).endpoint("grpc", "10.0.0.1", 8080)))
                .position()
                .revision();
    }

    private String command(Release release, String... arguments) {
        Child command = start(release, arguments);
        assertThat(command.awaitExit(TIMEOUT).code()).as(command::output).isZero();
        return command.output();
    }

    private Child start(Release release, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--endpoints=" + cluster.endpoints()[0]);
        return closeWithCluster(release.start(cluster.folder(), "command", CLI, all));
    }

    private Child printView(Release release, Path cache, String endpoint) {
        return closeWithCluster(release.start(
                cluster.folder(), "view", PrintView.class.getName(), List.of(cache.toString(), "files", endpoint)));
    }

    private Child closeWithCluster(Child child) {
        cluster.closedWithCluster(() -> {
            if (child.isAlive()) {
                child.kill();
            }
        });
        return child;
    }

    private static boolean hasList(Path cache) throws IOException {
        if (!Files.isDirectory(cache)) {
            return false;
        }
        try (var files = Files.list(cache)) {
            return files.anyMatch(file -> file.toString().endsWith(".list"));
        }
    }
}
