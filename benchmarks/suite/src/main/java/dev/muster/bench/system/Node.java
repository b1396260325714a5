// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The process of a server, or of many clients. It ends with this JVM at the latest. */
public final class Node {
    /** The maximum heap of each server with a JVM, in the format of the option -Xmx. */
    public static final String HEAP = System.getProperty("bench.heap", "2g");

    /** The clock ticks per second in /proc on all common architectures. */
    private static final double TICKS_PER_SECOND = 100;
    /** A line of the class histogram: rank, number of instances, bytes, and name of the class. */
    private static final Pattern HISTOGRAM_LINE =
            Pattern.compile("(?m)^ *[0-9]+: +[0-9]+ +(?<bytes>[0-9]+) +(?<type>\\S+)");

    private static final Pattern VERSION = Pattern.compile("[0-9]+\\.[0-9]+\\.[0-9]+");

    private final String name;
    private final List<String> command;
    private final Map<String, String> environment;
    private final Path log;
    private final Machine machine;
    private Process process;

    /** Whether a server runs in a JVM. */
    public enum Machine {
        JVM,
        NATIVE
    }

    private Node(Machine machine, String name, Path log, Map<String, String> environment, List<String> command)
            throws IOException {
        this.machine = machine;
        this.name = name;
        this.command = command;
        this.environment = environment;
        this.log = log;
        this.process = launch();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> process.destroyForcibly()));
    }

    /** Starts a process. Its output goes to the log. */
    public static Node start(
            Machine machine, String name, Path log, Map<String, String> environment, List<String> command)
            throws IOException {
        return new Node(machine, name, log, environment, command);
    }

    private Process launch() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** The name of the node in its cluster. */
    public String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    /** The processes that this one has started. */
    public List<ProcessHandle> children() {
        return process.children().toList();
    }

    /** Whether the process exists. Also true while it is paused. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL and waits for the end of the process. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor();
    }

    /** Starts the process again after {@link #kill}. */
    public void restart() throws IOException {
        process = launch();
    }

    /** Sends SIGSTOP: the process keeps its connections but does not respond. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Sends SIGCONT after {@link #pause}. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        run(List.of("/bin/kill", "-" + name, Long.toString(process.pid())));
    }

    /** Runs a command to its end, and returns its output. Throws if it fails. */
    public static String run(List<String> arguments) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(arguments).redirectErrorStream(true).start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (child.waitFor() != 0) {
            throw new IOException(arguments + " ended with " + child.exitValue() + ": " + output);
        }
        return output;
    }

    /** Finds a program on the path. */
    public static Optional<Path> program(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "/usr/bin").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns the first version number that a program prints for {@code --version}. */
    public static String version(String program) throws IOException, InterruptedException {
        String output = run(List.of(program, "--version"));
        Matcher number = VERSION.matcher(output);
        if (!number.find()) {
            throw new IOException(program + " --version prints no version: " + output);
        }
        return number.group();
    }

    /** Sends SIGTERM, and SIGKILL if the process does not end in time. */
    public void stop() {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The CPU time of the threads since their start. */
    public ThreadTimes threadTimes() {
        return ThreadTimes.of(process.pid());
    }

    /** The CPU time of the process since its start. */
    public double cpuSeconds() {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
        } catch (IOException e) {
            return 0;
        }
    }

    /** The number of open sockets. */
    public long sockets() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
            return all.filter(Node::isSocket).count();
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException closed) {
            return false;
        }
    }

    public double residentMegabytes() {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> Double.parseDouble(line.replaceAll("[^0-9]", "")) / 1024)
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Triggers a full garbage collection and returns the size of the live heap. Empty if there is no JVM. */
    public OptionalDouble liveHeapMegabytes() throws IOException, InterruptedException {
        if (machine != Machine.JVM) {
            return OptionalDouble.empty();
        }
        Matcher classes = HISTOGRAM_LINE.matcher(jcmd("GC.class_histogram"));
        double bytes = 0;
        while (classes.find()) {
            // Collectors fill gaps between live objects with these filler objects.
            bytes += classes.group("type").contains("jdk.internal.vm.Filler")
                    ? 0
                    : Double.parseDouble(classes.group("bytes"));
        }
        if (bytes == 0) {
            throw new IOException("jcmd GC.class_histogram names no class of " + name);
        }
        return OptionalDouble.of(bytes / (1 << 20));
    }

    private String jcmd(String diagnosticCommand) throws IOException, InterruptedException {
        String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return run(List.of(tool, Long.toString(process.pid()), diagnosticCommand));
    }
}
