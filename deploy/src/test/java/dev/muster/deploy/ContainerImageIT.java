// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The container image, run by its own command in namespaces: as its own user, with 256 MiB of memory, and files that it
 * cannot change except its data.
 */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(600)
final class ContainerImageIT {
    static final Path IMAGE = Rack.DISTRIBUTION.resolveSibling(Rack.DISTRIBUTION.getFileName() + "-image.tar");
    private static final List<String> NODES = List.of("muster-0", "muster-1", "muster-2");
    private static final String ENDPOINTS = "muster-0:7440,muster-1:7440,muster-2:7440";

    @TempDir
    private Path folder;

    private Rack rack;

    /** Skips the test, with a printed reason, if this build has made no image. */
    static void requireImage() {
        if (!Files.exists(IMAGE)) {
            System.out.println("skipped: there is no " + IMAGE + "; build it with -Ppackages on Debian or Ubuntu");
        }
        assumeTrue(Files.exists(IMAGE));
    }

    @BeforeEach
    void loadImage() throws Exception {
        requireImage();
        rack = Rack.start(folder);
        rack.load(
                IMAGE,
                "MUSTER_PEERS=muster-0=muster-0:7440,muster-1=muster-1:7440,muster-2=muster-2:7440",
                "MUSTER_LISTEN=0.0.0.0:7440",
                "MUSTER_INSECURE=true");
    }

    @AfterEach
    void endAll() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void containersThatReturnUnderNewAddressesLoseNoWrite() throws Exception {
        rack.publishNames();
        for (int i = 0; i < NODES.size(); i++) {
            start(NODES.get(i), "10.77.0." + (i + 1));
        }
        awaitHealthy();
        assertThat(rack.describeProgram("muster-0"))
                .contains("Uid:\t10001\t")
                .contains("-Xmx128m")
                .doesNotContain("muster/bin/muster");

        try (Writes writes = Writes.begin(rack, folder.resolve("writes"), ENDPOINTS)) {
            for (int i = 0; i < NODES.size(); i++) {
                String node = NODES.get(i);
                rack.stopContainer(node);
                assertThat(rack.read(node, "/clean"))
                        .as("mark of an orderly stop")
                        .doesNotContain("No such file");
                start(node, "10.77.0." + (i + 11));
                awaitHealthy();
            }
            writes.end();
            writes.areAllAt(ENDPOINTS);
        }
    }

    private void start(String node, String address) throws Exception {
        rack.startContainer(node);
        rack.plugIn(node, address);
        rack.publishNames();
    }

    private void awaitHealthy() {
        await().atMost(Duration.ofMinutes(3))
                .until(() -> rack.muster("status", "--endpoints", ENDPOINTS).code() == 0);
    }
}
