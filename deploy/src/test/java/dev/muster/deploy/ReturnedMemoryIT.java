// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node of the launcher shrinks its heap after a burst. The log of its garbage collector shows how. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Tag("timed")
final class ReturnedMemoryIT {
    private static final String LAUNCHER =
            Rack.DISTRIBUTION.resolve("bin/muster").toString();
    private static final Pattern HEAP_SIZE = Pattern.compile("->\\d+M\\((\\d+)M\\)");

    private final String endpoint = "127.0.0.1:" + FreePorts.forNodes(1);

    @TempDir
    private Path directory;

    @Test
    void heapShrinksAfterABurstAndThenRests() throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                        LAUNCHER,
                        "server",
                        "--node=n1",
                        "--data=data",
                        "--listen=" + endpoint,
                        "--peers=n1=" + endpoint)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("node.log").toFile());
        command.environment().putAll(Map.of("MUSTER_HEAP", "2g", "MUSTER_JAVA_OPTS", "-Xlog:gc:file=gc.log"));
        Process node = command.start();
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> muster("status").code() == 0);
            for (String work : List.of("register-new", "register")) {
                Result burst = muster("bench", "--work", work, "--in-flight", "1024", "--time", "8s");
                assertThat(burst.code()).as(burst.text()).isZero();
            }
            int afterBurst = heapMegabytes();

            await().atMost(Duration.ofMinutes(3)).until(() -> collections().contains("Periodic Collection"));
            await("an end of the collections")
                    .pollInterval(Duration.ofSeconds(1))
                    .during(Duration.ofSeconds(15))
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> System.currentTimeMillis()
                                    - Files.getLastModifiedTime(log()).toMillis()
                            > 1500);

            assertThat(heapMegabytes()).as(collections()).isLessThan(100).isLessThan(afterBurst / 2);
            assertThat(collections()).doesNotContain("Pause Full");
            assertThat(muster("status").code()).isZero();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private Result muster(String... arguments) throws IOException, InterruptedException {
        return Script.run(
                directory,
                Map.of("MUSTER_ENDPOINTS", endpoint),
                Stream.concat(Stream.of(LAUNCHER), Stream.of(arguments)).toArray(String[]::new));
    }

    private Path log() {
        return directory.resolve("gc.log");
    }

    private String collections() throws IOException {
        return Files.readString(log());
    }

    private int heapMegabytes() throws IOException {
        return HEAP_SIZE
                .matcher(collections())
                .results()
                .map(size -> Integer.parseInt(size.group(1)))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }
}
