// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code apply} and {@code export} of 100,000 instances, with a heap of 256 MB. */
@Tag("nightly")
@DisabledOnOs(OS.WINDOWS)
final class LargeFilesIT {
    private static final String MUSTER = Path.of(System.getProperty("muster.distribution"), "bin/muster")
            .toAbsolutePath()
            .toString();
    private static final int INSTANCES = 100_000;

    /** In the form of an export. */
    private static final String ITEM = """
              - service: service-%05d
                id: instance-%06d
                namespace: default
                zone: eu-west-1a
                version: 2.3.0
                endpoints:
                  http:
                    host: %3$s
                    port: 8080
                    protocol: http
                  metrics:
                    host: %3$s
                    port: 9090
                    protocol: http
                metadata:
                  git: x%4$039x
                  tags: v2,prod
                  team: billing
            """;

    @TempDir
    private Path folder;

    private String endpoint = "";
    private Child node;

    @BeforeEach
    void startNode() throws IOException {
        endpoint = "127.0.0.1:" + FreePorts.forNodes(1);
        node = Child.of(MUSTER, "server", "--node=n1", "--data=data", "--peers=n1=" + endpoint)
                .in(folder)
                .without("MUSTER_.*")
                .with(Map.of("MUSTER_HEAP", "1g", "MUSTER_JAVA_OPTS", "-XX:TieredStopAtLevel=1"))
                .start(folder.resolve("node.log"));
        await().atMost(Duration.ofMinutes(2))
                .until(() -> muster("lock first -- true").code() == 0);
    }

    @AfterEach
    void stopNode() throws InterruptedException {
        node.kill();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, INSTANCES})
    @Timeout(600)
    void filesAreAppliedExportedAndCompared(int perService) throws Exception {
        Path first = write("first", perService);
        write("second", perService);

        assertThat(muster("apply -f first > changes"))
                .isEqualTo(new Result(0, "100000 added, 0 changed, 0 removed, 0 unchanged\n"));
        assertThat(muster("export > exported")).isEqualTo(new Result(0, ""));
        assertThat(Files.mismatch(first, folder.resolve("exported"))).isEqualTo(-1);
        assertThat(muster("apply -f - --dry-run --adopt --prune -w json < second > changes"))
                .isEqualTo(new Result(10, "0 to add, 100000 to change, 0 to remove, 0 unchanged\n"));
    }

    private Path write(String owner, int perService) throws IOException {
        Path file = folder.resolve(owner);
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write("owner: " + owner + "\ninstances:\n");
            for (int i = 0; i < INSTANCES; i++) {
                String host = "10." + (i >> 16) + "." + (i >> 8 & 255) + "." + (i & 255);
                out.write(ITEM.formatted(i / perService, i, host, i));
            }
        }
        return file;
    }

    private Result muster(String words) throws IOException, InterruptedException {
        Map<String, String> variables =
                Map.of("MUSTER_ENDPOINTS", endpoint, "MUSTER_TIMEOUT", "60s", "MUSTER_JAVA_OPTS", "-Xmx256m");
        return Script.run(Duration.ofMinutes(3), folder, variables, "bash", "-c", "\"$0\" " + words, MUSTER);
    }
}
