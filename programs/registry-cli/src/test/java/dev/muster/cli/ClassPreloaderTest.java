// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassPreloaderTest {
    private final List<String> requested = new CopyOnWriteArrayList<>();

    private final ClassLoader loader = new ClassLoader(ClassPreloaderTest.class.getClassLoader()) {
        @Override
        public Class<?> loadClass(String name) throws ClassNotFoundException {
            requested.add(name);
            return super.loadClass(name);
        }
    };

    @TempDir
    private Path folder;

    @Test
    void missingClassDoesNotStopTheOthers() throws IOException {
        Path list = Files.write(folder.resolve("list"), List.of("io.grpc.Removed", "io.grpc.Status"));

        ClassPreloader.start(list, loader).await();

        assertThat(requested).containsExactly("io.grpc.Removed", "io.grpc.Status");
    }

    @Test
    void commandDoesNotFailWithoutTheList() {
        ClassPreloader.start(folder.resolve("deleted"), loader).await();

        assertThat(requested).isEmpty();
    }
}
