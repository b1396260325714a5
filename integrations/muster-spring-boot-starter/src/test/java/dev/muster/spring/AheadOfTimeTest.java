// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.RestTemplate;

/** Runs an application with the code that Spring generates when it is built, as for a native image. */
@Tag("system")
final class AheadOfTimeTest {
    private static final Path LOG = Path.of("target/ahead-of-time.log");

    private static final Duration MAX_START = Duration.ofMinutes(3);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Test
    void anApplicationRunsWithGeneratedCode(@TempDir Path folder) throws Exception {
        Path sources = folder.resolve("sources");
        Path classes = Files.createDirectories(folder.resolve("classes"));
        List<String> arguments = List.of(
                "--server.port=0",
                "--spring.application.name=shop",
                "--spring.cloud.loadbalancer.eager-load.clients=shop",
                "--spring.cloud.refresh.enabled=false",
                "--spring.cloud.gateway.server.webflux.enabled=false",
                "--muster.endpoints=" + muster.endpoint());

        List<String> generator = new ArrayList<>(List.of(
                "org.springframework.boot.SpringApplicationAotProcessor",
                AheadOfTimeApplication.class.getName(),
                sources.toString(),
                folder.resolve("resources").toString(),
                classes.toString(),
                "dev.muster",
                "shop"));
        generator.addAll(arguments);
        java(classPath(), generator).awaitSuccess();
        compile(sources, classes);

        List<String> program =
                new ArrayList<>(List.of("-Dspring.aot.enabled=true", AheadOfTimeApplication.class.getName()));
        program.addAll(arguments);
        Child application = java(classes + File.pathSeparator + classPath(), program);
        try {
            await().atMost(MAX_START)
                    .until(() -> !muster.client().lookup("shop").instances().isEmpty());
            ServiceInstance shop = muster.client().lookup("shop").instances().get(0);
            String url = "http://" + shop.endpoint("http").address() + "/call";
            assertThat(new RestTemplate().getForObject(url, String.class)).isEqualTo("the shop");
        } finally {
            application.stop();
        }
    }

    private static String classPath() {
        return System.getProperty("java.class.path");
    }

    private static Child java(String classPath, List<String> arguments) {
        List<String> command =
                new ArrayList<>(List.of(Jvm.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath));
        command.addAll(Jvm.coverage());
        command.addAll(arguments);
        return Child.of(command).start(LOG);
    }

    private static void compile(Path sources, Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-nowarn", "-proc:none", "-cp", classes + File.pathSeparator + classPath(), "-d", "" + classes));
        try (Stream<Path> files = Files.walk(sources)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }
}
