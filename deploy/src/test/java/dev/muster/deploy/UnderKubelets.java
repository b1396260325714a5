// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test class a cluster of {@link Kubelets}, and each test a namespace in it. */
@EnabledOnOs(OS.LINUX)
@Timeout(900)
abstract class UnderKubelets {
    static final String VERSION = System.getProperty("muster.version");

    static Kubelets kubelets;

    @TempDir
    Path directory;

    PodNamespace namespace;

    @BeforeAll
    static void startKubelets(TestInfo test) throws Exception {
        kubelets = Kubelets.start(test.getTestClass().orElseThrow());
    }

    @AfterAll
    static void stopKubelets() throws Exception {
        Kubelets started = kubelets;
        kubelets = null;
        if (started != null) {
            started.stop();
        }
    }

    @BeforeEach
    void createNamespace() throws IOException {
        namespace = new PodNamespace(kubelets, directory);
    }

    @AfterEach
    void endPods() {
        namespace.clear();
    }
}
