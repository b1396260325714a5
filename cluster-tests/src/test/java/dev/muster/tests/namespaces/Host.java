// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/** A network namespace with its processes. The kernel ends them with this JVM, even after SIGKILL. Not thread-safe. */
final class Host implements AutoCloseable {
    /** The signal at the death of a parent follows its thread, so that thread has to last as long as the JVM. */
    private static final ExecutorService PARENT = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "parent-of-hosts");
        thread.setDaemon(true);
        return thread;
    });

    private final String name;
    private final String address;
    private final Path folder;
    private final List<Process> processes = new ArrayList<>();
    private final long pid;

    Host(String name, String address, Path folder) {
        this.name = name;
        this.address = address;
        this.folder = folder;
        Process holder = launch(
                new ProcessBuilder("unshare", "--net", "sh", "-c", "echo ready; exec cat").redirectErrorStream(true));
        // Before this line, the process is still in the network of the machine.
        String answer = holder.inputReader(UTF_8).lines().findFirst().orElse("");
        if (!answer.equals("ready")) {
            throw Programs.skipped("no network namespace can be created (expected: root): " + answer);
        }
        pid = holder.pid();
        run("ip link set lo up");
    }

    String address() {
        return address;
    }

    /** Returns a process by which commands can name the namespace. */
    long pid() {
        return pid;
    }

    /** Starts a program in the folder, and appends its standard error to {@code LOG.log}. */
    Process start(String log, Map<String, String> variables, String... command) {
        ProcessBuilder builder = inside(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(log + ".log").toFile()));
        builder.environment().putAll(variables);
        return launch(builder);
    }

    /** Runs commands of the shell, and returns their output. Throws if one fails. */
    String run(String script) {
        Process process = launch(inside("sh", "-ec", script).redirectErrorStream(true));
        String output = process.inputReader(UTF_8).lines().collect(Collectors.joining("\n"));
        if (process.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("on " + name + ": " + script + "\n" + output);
        }
        processes.remove(process);
        return output;
    }

    private ProcessBuilder inside(String... command) {
        ProcessBuilder builder = new ProcessBuilder("nsenter", "--net=/proc/" + pid + "/ns/net");
        builder.command().addAll(List.of(command));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("MUSTER_"));
        return builder.directory(folder.toFile());
    }

    private Process launch(ProcessBuilder builder) {
        builder.command().addAll(0, List.of("setpriv", "--pdeathsig=KILL"));
        Process process = CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return builder.start();
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        PARENT)
                .join();
        processes.add(process);
        return process;
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Override
    public String toString() {
        return name;
    }
}
