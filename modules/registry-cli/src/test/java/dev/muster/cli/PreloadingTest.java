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

final class PreloadingTest {
    private final List<String> requested = new CopyOnWriteArrayList<>();

    private final ClassLoader loader = new ClassLoader(PreloadingTest.class.getClassLoader()) {
        @Override
        public Class<?> loadClass(String name) throws ClassNotFoundException {
            requested.add(name);
            return super.loadClass(name);
        }
    };

    @TempDir
    private Path folder;

    @Test
    void onlyTheLibrariesOfTheClientAreInitializedInTheOrderOfTheLog() throws IOException {
        preload("""
                7 Initializing 'picocli/CommandLine$Tracer'(no method) (0x0000000800369548) by thread "main"
                Start class verification for: io.grpc.Metadata
                8 Initializing 'io/grpc/Status$Code' (0x0000000800384cc0) by thread "main"
                9 Initializing 'io/grpc/Status$$Lambda+0x00000000210164e0'(no method) (0x00000000210164e0) by thread "main"
                10 Initializing 'com/google/protobuf/ByteString' (0x0000000800372010)
                """);

        assertThat(requested).containsExactly("io.grpc.Status$Code", "com.google.protobuf.ByteString");
    }

    @Test
    void missingClassDoesNotStopTheOthers() throws IOException {
        preload("""
                1 Initializing 'io/grpc/Removed' (0x0000000800384cc0)
                2 Initializing 'io/grpc/Status' (0x0000000800372010)
                """);

        assertThat(requested).containsExactly("io.grpc.Removed", "io.grpc.Status");
    }

    @Test
    void commandDoesNotFailWithoutTheLog() {
        Preloading.start(folder.resolve("deleted"), loader).await();

        assertThat(requested).isEmpty();
    }

    private void preload(String log) throws IOException {
        Preloading.start(Files.writeString(folder.resolve("log"), log), loader).await();
    }
}
