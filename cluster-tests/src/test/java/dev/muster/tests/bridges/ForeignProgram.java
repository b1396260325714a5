// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;

/** A program that knows nothing of Muster, and prints to a log which instances it knows. */
final class ForeignProgram implements AutoCloseable {
    private static final Duration LIFETIME = Duration.ofMinutes(6);
    /** Libraries of other programs, among which can be one of another Python. */
    static final String LIBRARIES = "LD_LIBRARY_PATH";

    /** Includes the start of the program: Spring Boot, or the compiler of Go. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private static final Path SPRING = Path.of("..", "integrations", "tests", "bridge-spring", "3");

    private final Child process;

    private ForeignProgram(Child process) {
        this.process = process;
    }

    static ForeignProgram start(Path folder, String name, List<String> command) {
        return new ForeignProgram(Child.of(command).lifetime(LIFETIME).start(folder.resolve(name + ".log")));
    }

    /** Starts the application with Spring Boot 2, 3 or 4. */
    static ForeignProgram startSpring(int version, Path folder, String name, List<String> arguments) {
        return startSpring(version, folder, name, 0, arguments);
    }

    /** Starts the application at this port; 0 means any. */
    static ForeignProgram startSpring(int version, Path folder, String name, int port, List<String> arguments) {
        try {
            Path module = SPRING.resolveSibling(Integer.toString(version));
            String classPath = SPRING.resolve("target/classes").toAbsolutePath().normalize()
                    + File.pathSeparator
                    + Files.readString(module.resolve("target/run.classpath"));
            List<String> command = new ArrayList<>(List.of(
                    Jvm.JAVA,
                    "-Xmx128m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    classPath,
                    "dev.muster.bridge.clients.DiscoveringApplication",
                    "--server.port=" + port,
                    "--spring.main.banner-mode=off",
                    "--spring.application.name=" + name));
            command.addAll(arguments);
            return start(folder, name, command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Skips the test unless these programs are on the path. */
    static void require(String... names) {
        for (String name : names) {
            var _ = Programs.find(name);
        }
    }

    /** Skips the test unless Node.js finds the package. */
    static void requireNodePackage(String name) {
        require("node");
        requireSuccess(
                "there is no package " + name + " for Node.js; install it and set NODE_PATH",
                "node",
                "-e",
                "require('" + name + "')");
    }

    /** Skips the test unless Python finds the package. */
    static void requirePythonPackage(String name) {
        require("python3");
        requireSuccess(
                "there is no package " + name + " for python3; install it and set PYTHONPATH",
                "env",
                "-u",
                LIBRARIES,
                "python3",
                "-c",
                "import " + name);
    }

    private static void requireSuccess(String problem, String... command) {
        if (Child.of(command).run().code() != 0) {
            throw Programs.skipped(problem);
        }
    }

    /** Waits until the last line that the program has printed contains all of these texts. */
    void awaitKnown(List<String> instances) {
        awaitKnown(instances, LONGEST_WAIT);
    }

    void awaitKnown(List<String> instances, Duration longest) {
        awaitLine().atMost(longest).untilAsserted(() -> assertThat(lastLine()).contains(instances));
    }

    /** Waits until the last line does not contain this text. */
    void awaitForgotten(String instance) {
        awaitLine().untilAsserted(() -> assertThat(lastLine()).doesNotContain(instance));
    }

    /** Waits until the last line contains the remaining instances, and not this one. An empty line does not count. */
    void awaitForgotten(String instance, List<String> remaining) {
        awaitLine()
                .untilAsserted(() -> assertThat(lastLine()).contains(remaining).doesNotContain(instance));
    }

    /** Waits until the program has printed a line with this pattern. */
    void awaitPrinted(String pattern) {
        awaitLine().untilAsserted(() -> assertThat(process.output()).containsPattern(pattern));
    }

    /** Returns the calls that have failed, as the program has printed them. */
    List<String> failures() {
        return lines("failed ");
    }

    /** Sends SIGSTOP. */
    void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        process.process().descendants().forEach(program -> Child.signal(name, program.pid()));
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() {
        process.close();
    }

    private ConditionFactory awaitLine() {
        return await("see " + process.log())
                .atMost(LONGEST_WAIT)
                .pollInterval(Duration.ofMillis(100))
                .failFast("the program has ended, see " + process.log(), () -> !process.isAlive());
    }

    private List<String> lines(String prefix) {
        return process.output().lines().filter(line -> line.startsWith(prefix)).toList();
    }

    private String lastLine() {
        List<String> lines = lines("knows ");
        return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }

    @Override
    public void close() {
        process.stop();
    }
}
