// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A process of a test, with its output in a file. It inherits no settings for Muster, Python or Node.js. */
public record Program(Process process, Path log) implements AutoCloseable {
    public static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The gate names the oldest version that the package supports. */
    public static String python() {
        return namedOrFound("TEST_PYTHON", "python3");
    }

    /** The gate names the oldest version that the package supports. */
    public static String node() {
        return namedOrFound("TEST_NODE", "node");
    }

    /** Returns {@link #python}, {@link #node}, or another program that {@code .ci/install} puts on the path. */
    static String runtime(String name) {
        return switch (name) {
            case "python" -> python();
            case "node" -> node();
            default -> Programs.find(name).toString();
        };
    }

    private static String namedOrFound(String variable, String name) {
        String named = System.getenv().getOrDefault(variable, "");
        return named.isEmpty() ? Programs.find(name).toString() : named;
    }

    static Program start(Path folder, Map<String, String> variables, String... command) {
        try {
            Path log = Files.createTempFile(folder, Path.of(command[0]).getFileName() + "-", ".log");
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            builder.environment()
                    .keySet()
                    .removeIf(name -> name.matches("(?i)(MUSTER|GIT)_.*|(PYTHON|NODE_|LD_LIBRARY_)PATH|http_proxy"));
            builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
            builder.environment().putAll(variables);
            return new Program(builder.start(), log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void run(Path folder, String... command) {
        try (Program program = start(folder, Map.of(), command)) {
            program.awaitSuccess();
        }
    }

    void awaitSuccess() {
        int code = awaitExit();
        assertThat(code).as("%s", output()).isZero();
    }

    int awaitExit() {
        await("the end, see " + log).atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive());
        return process.exitValue();
    }

    String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(output(), e);
        }
    }

    void signal(String name) {
        run(requireNonNull(log.getParent()), "sh", "-c", "kill -" + name + " " + process.pid());
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
