// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.files.DurableFile;
import dev.muster.junit.MusterExtension;
import dev.muster.tls.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/**
 * Checks the jar of muster-client that users get. The platform tests run it beside other versions of its libraries. The
 * test is in this module because it needs a registry, and the build packs the client while it tests the server.
 */
final class PackedClientIT {
    private static final Path CLIENT = jarOf(MusterClient.class);

    @RegisterExtension
    static final MusterExtension registry = new MusterExtension();

    /** No other jar has classes in this package, so no class path contains one of them twice. */
    @Test
    void allClassesAreInThePackageOfTheClient() throws IOException {
        try (JarFile jar = new JarFile(CLIENT.toFile())) {
            assertThat(jar.stream().map(Object::toString).filter(name -> name.endsWith(".class")))
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith("dev/muster/client/"));
        }
    }

    @Test
    void aProgramOnTheModulePathUsesTheClient(@TempDir Path folder) throws IOException {
        String module = """
                module orders {
                    requires dev.muster.client;
                    requires jdk.unsupported;
                    requires org.slf4j;
                }
                """;
        String program = """
                package orders;

                public final class Main {
                    public static void main(String[] arguments) {
                        try (var muster = dev.muster.client.MusterClient.connect(arguments[0])) {
                            muster.register(dev.muster.client.ServiceInstance.of("orders", "o1").endpoint("http", "10.0.0.5", 80));
                            System.out.print("found " + muster.lookup("orders").instances());
                        }
                    }
                }
                """;
        Path classes = folder.resolve("classes");
        Path log = folder.resolve("log");
        String modulePath = Stream.concat(Stream.of(CLIENT, classes), libraries())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "--module-path",
                        modulePath,
                        "-d",
                        classes.toString(),
                        Files.writeString(folder.resolve("module-info.java"), module)
                                .toString(),
                        Files.writeString(folder.resolve("Main.java"), program).toString());
        assertThat(compiled).isZero();
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--module-path",
                        modulePath,
                        "--module",
                        "orders/orders.Main",
                        registry.endpoint())
                .redirectError(log.toFile())
                .start();
        assertThat(new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .as(Files.readString(log))
                .isEqualTo("found [default/orders/o1 UP [10.0.0.5:80]]");
    }

    /** The other jars that Maven adds to the class path of a user. */
    private static Stream<Path> libraries() {
        return Stream.of(DurableFile.class, TlsFiles.class, Logger.class).map(PackedClientIT::jarOf);
    }

    private static Path jarOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }
}
