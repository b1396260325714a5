// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.server.testing.MusterTestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the examples for Java services. */
@Tag("integration")
final class JavaPageTest {
    private final List<String> examples = Document.of("docs/using/java.md").blocks("java");
    private final List<String> reference = Document.of("docs/reference/java.md").blocks("java");

    @TempDir
    private Path folder;

    @Test
    void theExamplesOfTheLifeOfAServiceCompile() throws IOException {
        var _ = JavaLines.compile(folder, examples.get(0));
    }

    @Test
    void aCallerFindsAnInstance() throws IOException, ReflectiveOperationException {
        try (MusterTestServer registry = MusterTestServer.start();
                MusterClient muster = MusterClient.connect(registry.endpoint())) {
            muster.register(ServiceInstance.of("payments", "p1").endpoint("http", "127.0.0.1", 8080));

            String example = examples.get(1).replace("127.0.0.1:7440", registry.endpoint());
            assertThat(JavaLines.compile(folder, example).run()).contains("call 127.0.0.1:8080");
        }
    }

    @Test
    void aKeyspaceIssuesItsFirstNumber() throws IOException, ReflectiveOperationException {
        String example = Document.of("docs/using/numbers.md").blocks("java").get(0);
        try (MusterTestServer registry = MusterTestServer.start()) {
            JavaLines lines = JavaLines.compile(folder, example.replace("127.0.0.1:7440", registry.endpoint()));
            assertThat(lines.run()).contains("invoice 1000");
        }
    }

    @Test
    void aKeyspaceContinuesAboveASequence() throws IOException, ReflectiveOperationException {
        String example = Document.of("docs/reference/numbers.md").blocks("java").get(0);
        try (MusterTestServer registry = MusterTestServer.start()) {
            JavaLines lines = JavaLines.compile(folder, example.replace("127.0.0.1:7440", registry.endpoint()));

            assertThat(lines.run()).contains("order 5000000");
        }
    }

    @Test
    void maintenanceStartsAndEnds() throws IOException, ReflectiveOperationException {
        try (MusterTestServer registry = MusterTestServer.start()) {
            String example = reference.get(0).replace("127.0.0.1:7440", registry.endpoint());
            assertThat(JavaLines.compile(folder, example).run()).contains("restart host 10.0.0.5");
        }
    }
}
