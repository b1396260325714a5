// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.cli.Shell;
import dev.muster.cli.context.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InitCommandTest {
    private static final String WEB = "spring-web-6.2.0 spring-webmvc-6.2.0 tomcat-embed-core-10.1.0";
    private static final String ACTUATOR = WEB + " spring-boot-actuator-autoconfigure-3.5.0";
    private static final String PROPERTIES = "application.properties";
    private static final String TCP = "ready: {tcp: \"*:${port.http}\"";

    private final Shell shell = new Shell();
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void aJarWithActuatorGetsItsProbes() throws IOException {
        Path jar = springJar(ACTUATOR, Map.of());

        Shell.Run run = shell.run("keeper", "init", jar.toString());

        assertThat(run.exitCode()).as(run.messages()).isZero();
        assertThat(run.data().replaceFirst("#.*\n", "").replaceFirst("/.*/java\n", "JAVA\n"))
                .isEqualTo("""
                argv:
                  - JAVA
                  - "-jar"
                  - orders-1.4.2.jar
                  - "--server.port=${port.http}"
                  - "--server.shutdown=graceful"
                  - "--management.endpoint.health.probes.enabled=true"
                folder: %s
                register:
                  service: orders
                  id: orders-${host}
                  endpoints:
                    http: {host: "${address}", port: auto}
                ready: {http: "http://127.0.0.1:${port.http}/actuator/health/readiness", every: 1s, timeout: 5s, failures: 3}
                alive: {http: "http://127.0.0.1:${port.http}/actuator/health/liveness", every: 5s, timeout: 10s, failures: 3}
                start: 3m
                trial: 10s
                """.formatted(folder));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            application.properties      | server.servlet.contextPath=/shop/                         | ${port.http}/shop/actuator/health/readiness
            config/application.yaml     | management: {endpoints.web: {base-path: /}}               | ${port.http}/health/readiness
            application.yml             | {management.server.port: 81, server.servlet.context-path: /a} | ${port.management}/actuator/health/readiness
            application-prod.properties | management.server.port=81                                 | --management.server.port=${port.management}
            application.yml             | management.endpoints.web.exposure.include: [info, health] | /actuator/health/readiness
            application.properties      | spring.application.name=Order Service                     | service: order-service
            application.properties      | muster.namespace=shop                                     | namespace: shop
            application.properties      | server.ssl.bundle=web                                     | port: auto, protocol: https}
            """)
    void thePropertiesInTheJarCount(String file, String text, String expected) throws IOException {
        assertThat(init(springJar(ACTUATOR, Map.of(file, text)).toString())).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            application-prod.properties | server.servlet.context-path=/shop                 | its path is not known
            application.properties      | server.servlet.context-path=${BASE}               | its path is not known
            application.properties      | management.endpoints.web.exposure.include=metrics | exposure.include
            application.properties      | management.endpoint.health.enabled=false          | health.enabled
            application.properties      | management.server.port=-1                         | switched off
            application.properties      | server.ssl.bundle=web                             | needs TLS
            application.yml             | a: [                                              | cannot be read
            """)
    void actuatorIsNotAskedIfItMayNotAnswer(String file, String text, String reason) throws IOException {
        assertThat(init(springJar(ACTUATOR, Map.of(file, text)).toString())).contains(TCP, reason);
    }

    @Test
    void aDocumentOfAProfileMakesAValueUnknown() throws IOException {
        String yaml = "server.servlet.context-path: /a\n---\nspring.config.activate.on-profile: x\n";

        assertThat(init(springJar(ACTUATOR, Map.of("application.yml", yaml)).toString()))
                .contains("/a/actuator");
        Path jar = springJar(ACTUATOR, Map.of("application.yml", yaml + "server.servlet.context-path: /b\n"));
        assertThat(init(jar.toString())).contains(TCP);
        assertThat(init(jar.toString(), "--server.servlet.context-path=/c")).contains("/c/actuator");
    }

    @Test
    void theLibrariesDecideAboutPortAndProbes() throws IOException {
        assertThat(init(springJar(WEB, Map.of()).toString())).contains(TCP, "--server.port");
        assertThat(init(springJar(ACTUATOR + " spring-security-web-6.5.0", Map.of())
                        .toString()))
                .contains(TCP, "Spring Security");
        assertThat(init(springJar("spring-core-6.2.0", Map.of()).toString()))
                .contains("no known web server")
                .doesNotContain("register:", "ready:", "${port");
    }

    @Test
    void theStarterNeverRegistersBesideTheKeeper() throws IOException {
        String off = "--muster.discovery.register=false";
        Map<String, String> named = Map.of(PROPERTIES, "spring.application.name=cart");

        assertThat(init(springJar(WEB + " muster-spring-boot-starter-0.8.0", named)
                        .toString()))
                .doesNotContain(off);
        assertThat(shell.run("keeper", "init", "--name", "other", jar().toString())
                        .data())
                .contains(off, "service: other");
        assertThat(shell.run("keeper", "init", "--namespace", "shop", jar().toString())
                        .data())
                .contains(off, "namespace: shop");
        assertThat(init(springJar(WEB + " muster-spring-boot-starter-0.8.0", Map.of())
                        .toString()))
                .contains(off);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            spring-boot-grpc-server-4.2.0                                        | spring.grpc.server.port
            spring-grpc-spring-boot-autoconfigure-0.12.0                         | spring.grpc.server.port
            grpc-spring-boot-starter-3.1.0 grpc-server-spring-boot-starter-3.1.0 | grpc.server.port
            grpc-spring-boot-starter-5.2.0                                       | grpc.port
            """)
    void aGrpcServerGetsAnAutomaticPort(String libraries, String property) throws IOException {
        String[] expected = {"\"--" + property + "=${port.grpc}\"", "grpc: {host: \"${address}\", port: auto}"};

        assertThat(init(springJar(WEB + " " + libraries, Map.of()).toString()))
                .contains(expected)
                .contains(TCP);
        assertThat(init(springJar(libraries, Map.of()).toString()))
                .contains(expected)
                .contains("ready: {tcp: \"*:${port.grpc}\"")
                .doesNotContain("port.http");
        assertThat(init(springJar(WEB + " " + libraries, Map.of(PROPERTIES, property + "=-1"))
                        .toString()))
                .doesNotContain("grpc");
    }

    @Test
    void importedFilesCountAndACycleEnds() throws IOException {
        Map<String, String> files = new HashMap<>(Map.of(
                PROPERTIES,
                "spring.config.import=optional:classpath:/web.yml,file:/etc/a.yml",
                "web.yml",
                "server.servlet.context-path: /shop"));
        assertThat(init(springJar(ACTUATOR, files).toString())).contains("/shop/actuator/health/readiness");

        files.put("web.yml", "spring.config.import: classpath:web.yml");
        assertThat(init(springJar(ACTUATOR, files).toString())).contains(TCP);
    }

    @Test
    void quarkusGetsItsOwnVariableAndTheNameOfTheApplication() throws IOException {
        Path directory = folder.resolve("quarkus-app");
        Files.createFile(Files.createDirectories(directory.resolve("lib/main"))
                .resolve("io.quarkus.quarkus-vertx-http-3.33.0.jar"));
        String manifest = "Main-Class: io.quarkus.bootstrap.runner.QuarkusEntryPoint\nImplementation-Title: billing\n";
        Files.move(zip(Map.of("META-INF/MANIFEST.MF", manifest)), directory.resolve("quarkus-run.jar"));

        assertThat(init("quarkus-app"))
                .isEqualTo(init("quarkus-app/quarkus-run.jar"))
                .contains(
                        "QUARKUS_HTTP_PORT: \"${port.http}\"",
                        "service: billing\n",
                        "folder: " + directory,
                        "whole directory")
                .doesNotContain("grpc", " PORT");
    }

    @Test
    void optionsNameTheHostsAndTheProtocol() {
        assertThat(shell.run("keeper", "init", "--hosts", "delta,ops@::1", "--protocol", "none", "/bin/sh")
                        .data())
                .contains("hosts: [delta, \"ops@::1\"]\n")
                .doesNotContain("PORT", "register:", "ready:");
        assertThat(shell.run("keeper", "init", "--name=a", "--protocol", "grpc", "/bin/sh", "$PORT")
                        .data())
                .contains("PORT: \"${port.grpc}\"", "- \"${port.grpc}\"", "tcp: \"*:${port.grpc}\"");
        assertRefused("destinations for ssh", "--hosts=-oProxyCommand=x", "/bin/sh");
        assertRefused("only one of them", "--protocol", "none", "/bin/sh", "$PORT");
    }

    @Test
    void aJarIsRecognizedInACommand() throws IOException {
        springJar(ACTUATOR, Map.of());

        assertThat(init("java", "-Xmx1g", "-jar", "orders-1.4.2.jar"))
                .contains("/java\n  - \"-Xmx1g\"\n", "service: orders\n", "/actuator/health/readiness");
        assertThatThrownBy(() -> init("orders-1.4.2.jar", "--server.port=80")).hasMessageContaining("no port");
    }

    @Test
    void anyOtherProgramGetsItsPortInAVariable() throws IOException {
        Files.setPosixFilePermissions(
                Files.createFile(folder.resolve("server")), PosixFilePermissions.fromString("rwx------"));
        zip(Map.of("META-INF/MANIFEST.MF", "Main-Class: Main\n"));

        assertThat(init("./server", "--at=:$PORT", "${HOME}", "it's \"so\""))
                .contains(
                        "  - /usr/bin/env\n  - \"./server\"\n  - \"--at=:${port.http}\"\n  - \"$${HOME}\"\n",
                        "  - \"it's \\\"so\\\"\"\n",
                        "folder: " + folder + "\n",
                        "  PORT: \"${port.http}\"\n",
                        "service: server\n",
                        TCP);
        assertThat(init("server")).contains("\"./server\"");
        assertThat(init("sh", "run.sh")).contains("  - /usr/bin/env\n  - sh\n");
        assertThat(init(jar().toString())).contains("PORT: ").doesNotContain("--server.port");
        assertThat(warnings).isEmpty();
        assertThat(init("elsewhere")).contains("  - elsewhere\n");
        assertThat(warnings).singleElement().asString().contains("not a program of this machine");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"name": "@acme/web", "scripts": {"start": "node src/main.js"}}     | node,src/main.js
            {"name": "web", "scripts": {"start": "next start"}}                 | npm,start
            {"name": "web", "scripts": {"start": "node a.js", "prestart": "x"}} | npm,start
            {"name": "web"}                                                     | node,index.js
            """)
    void aDirectoryIsStartedAsItsPackageSays(String description, String command) throws IOException {
        Path directory = Files.createDirectory(folder.resolve("my app"));
        Files.writeString(directory.resolve("package.json"), description);
        Files.createFile(directory.resolve("index.js"));

        assertThat(init("my app"))
                .contains(
                        "  - /usr/bin/env\n  - " + command.replace(",", "\n  - ") + "\nfolder: \"" + directory + "\"\n",
                        "NODE_ENV: production",
                        "PORT: ",
                        "service: web\n");
    }

    @Test
    void whatCannotRunIsRefusedWithoutOutput() throws IOException {
        assertRefused("no such file", folder.resolve("missing.jar").toString());
        assertRefused("package.json: no such file", folder.toString());
        Files.writeString(folder.resolve("package.json"), "{");
        assertRefused("not JSON", folder.toString());
        assertRefused("not executable", folder.resolve("package.json").toString());
        Files.writeString(folder.resolve("package.json"), "{}");
        assertRefused("nothing to start", folder.toString());
        assertRefused("a complete jar", Files.writeString(jar(), "half").toString());
        assertRefused("no Main-Class", zip(Map.of("A.class", "")).toString());
        assertRefused("--name", "--name", "Two Words", springJar(WEB, Map.of()).toString());
        assertRefused("variables belong", "A=b", "server");
    }

    private void assertRefused(String message, String... words) {
        Shell.Run run = shell.run(
                Stream.concat(Stream.of("keeper", "init"), Stream.of(words)).toArray(String[]::new));

        assertThat(run.exitCode()).as(run.messages()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.messages()).contains(message);
        assertThat(run.data()).isEmpty();
    }

    private String init(String... words) {
        return new ProgramRecognizer(folder, "/usr/bin:/bin", warnings::add)
                .draft(List.of(words), Optional.empty(), "", Optional.empty())
                .text();
    }

    private Path springJar(String libraries, Map<String, String> settings) throws IOException {
        Map<String, String> files = new HashMap<>();
        files.put("META-INF/MANIFEST.MF", "Main-Class: JarLauncher\nStart-Class: Orders\n");
        Stream.of(libraries.split(" ")).forEach(name -> files.put("BOOT-INF/lib/" + name + ".jar", ""));
        settings.forEach((name, text) -> files.put("BOOT-INF/classes/" + name, text));
        return zip(files);
    }

    private Path jar() {
        return folder.resolve("orders-1.4.2.jar");
    }

    private Path zip(Map<String, String> files) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar()))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return jar();
    }
}
