// SPDX-License-Identifier: Apache-2.0
package dev.muster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The client and its dependencies run inside a service on Java 17, although the build and the nodes need a later JDK. */
final class OldestJvmIT {
    private static final String SERVICE = """
            import dev.muster.client.MusterClient;
            import dev.muster.client.ServiceInstance;

            class Service {
                public static void main(String[] arguments) {
                    try (MusterClient client = MusterClient.builder().endpoints(arguments[0]).connect()) {
                        client.register(ServiceInstance.of("orders", "orders-1").endpoint("grpc", "10.0.0.6", 8080));
                        String address = client.lookup("orders").instances().get(0).endpoint("grpc").address();
                        System.out.println("Java " + Runtime.version().feature() + " found " + address);
                    }
                }
            }
            """;

    @RegisterExtension
    final MusterExtension muster = new MusterExtension();

    @Test
    void aServiceRegistersAndFindsItself(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("Service.java"), SERVICE);
        Path output = directory.resolve("output");
        Process service = new ProcessBuilder(
                        java17().toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString(),
                        muster.endpoint())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(service.waitFor(2, TimeUnit.MINUTES)).as("has ended").isTrue();
            assertThat(Files.readString(output)).contains("Java 17 found 10.0.0.6:8080");
            assertThat(service.exitValue()).isZero();
        } finally {
            service.destroyForcibly();
        }
    }

    private static Path java17() throws IOException {
        Path all = Path.of("/usr/lib/jvm");
        try (Stream<Path> installed = Files.isDirectory(all) ? Files.list(all) : Stream.empty()) {
            return installed
                    .filter(home ->
                            home.toString().matches(".*-17\\b.*") && Files.isExecutable(home.resolve("bin/javac")))
                    .map(home -> home.resolve("bin/java"))
                    .findFirst()
                    .orElseGet(() -> abort("skipped: there is no JDK 17 in " + all));
        }
    }
}
