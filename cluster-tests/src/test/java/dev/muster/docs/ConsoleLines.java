// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.muster.support.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the console examples of documents in an unpacked archive, on free ports. All processes end with this object.
 * A line that begins with {@code $} is a command. Its output must
 * contain the following lines in this order; numbers and column widths may differ, and {@code ...} stands for any text.
 * As in a terminal, the output can also come from a job that was started with {@code &}. Not thread-safe.
 */
final class ConsoleLines implements AutoCloseable {
    private static final int DEFAULT_PORT = 7440;
    private static final int NODES = 3;
    /** The client port, the Raft port and the HTTP port. */
    private static final int PORTS_PER_NODE = 3;

    private static final int TIMEOUT_SECONDS = 100;
    /** The leak of the tutorial takes two minutes. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(4);

    private static final String PROMPT = "$ ";
    private static final Pattern NUMBER = Pattern.compile("\\d+([,.]?)");

    private static final Pattern JOB = Pattern.compile("%(\\d)$");

    /** A reader runs it in a terminal of its own, unless it ends with {@code &}. */
    private static final String DEV_NODE = "muster server --dev";

    /** The commands that a reader repeats until they show a change. */
    private static final Pattern REPEATED = Pattern.compile("muster (explain .*|keeper ps|keeper incidents)");

    /** The lines that change the shell. Each command has a new shell, which runs them again. */
    private static final Pattern SHELL_STATE = Pattern.compile("(export|umask|cd|\\w+\\(\\)) .*");

    private static final Pattern KILL_AND_WAIT = Pattern.compile("kill %(\\d); wait %\\1");

    private final List<Process> jobs = new ArrayList<>();
    private final StringBuilder exports = new StringBuilder();
    private final UnpackedArchive archive;
    private final Path terminal;
    private final int basePort = FreePorts.forNodes(NODES);

    ConsoleLines(UnpackedArchive archive) throws IOException {
        this.archive = archive;
        this.terminal = Files.createTempFile(archive.home(), "terminal", ".txt");
    }

    /** Runs a block of examples. */
    void run(String block) {
        List<String> lines = block.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i)).startsWith(PROMPT);
            List<String> expectedLines = lines.stream()
                    .skip(i + 1L)
                    .takeWhile(line -> !line.startsWith(PROMPT))
                    .toList();
            run(lines.get(i).substring(PROMPT.length()), expectedLines);
            i += expectedLines.size();
        }
    }

    private void run(String line, List<String> expectedLines) {
        String expected = expectedLines.stream()
                .map(this::replacePorts)
                .map(ConsoleLines::pattern)
                .collect(Collectors.joining("(?s:.*)", "(?m)", ""));
        int before = terminal().length();
        type(line);
        await().atMost(MAX_WAIT)
                .pollInterval(Duration.ofSeconds(REPEATED.matcher(line).matches() ? 1 : 0)
                        .plusMillis(100))
                .pollInSameThread()
                .untilAsserted(() -> {
                    String printed = terminal().substring(before);
                    if (REPEATED.matcher(line).matches()
                            && !Pattern.compile(expected).matcher(printed).find()) {
                        type(line);
                    }
                    assertThat(printed).as(line).containsPattern(expected);
                });
    }

    /** Does what an interactive shell does with a line. */
    private void type(String line) {
        String command = replacePorts(line)
                .replace(DEV_NODE, DEV_NODE + " --listen=127.0.0.1:" + basePort)
                .replace("cluster.sh up", "cluster.sh up --base-port " + basePort);
        Matcher killAndWait = KILL_AND_WAIT.matcher(line);
        if (SHELL_STATE.matcher(line).matches()) {
            exports.append(command).append('\n');
        } else if (killAndWait.matches()) {
            Process job = job(Integer.parseInt(killAndWait.group(1)));
            job.destroy();
            job.onExit().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } else if (REPEATED.matcher(line).matches()) {
            bash(command + " || true");
        } else if (line.endsWith(" &") || line.endsWith(DEV_NODE)) {
            jobs.add(start("exec " + command.replaceFirst(" &$", "")));
        } else {
            bash(JOB.matcher(command)
                    .replaceAll(job ->
                            Long.toString(job(Integer.parseInt(job.group(1))).pid())));
        }
    }

    /** Returns a job by its number in the shell. */
    Process job(int number) {
        return jobs.get(number - 1);
    }

    /** Returns the client port of the first node. */
    int basePort() {
        return basePort;
    }

    /** Returns a pattern for a line of output. It accepts other numbers and column widths. */
    private static String pattern(String line) {
        return Stream.of(line.strip().split("\\s+"))
                .map(ConsoleLines::wordPattern)
                .collect(Collectors.joining("\\s+", "^ *", "\\s*$"));
    }

    private static String wordPattern(String word) {
        Matcher number = NUMBER.matcher(word);
        if (number.matches()) {
            return "\\d+" + number.group(1);
        }
        return Stream.of(word.split("\\.{3}", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
    }

    private Process start(String command) {
        ProcessBuilder bash = archive.shell(exports + command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(terminal.toFile()));
        bash.environment().put("MUSTER_ENDPOINTS", replacePorts(endpoints()));
        bash.environment().put("MUSTER_TIMEOUT", "30s");
        try {
            return bash.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what all commands have printed so far. */
    String terminal() {
        return Repository.read(terminal);
    }

    private boolean hasCluster() {
        return Files.exists(archive.home().resolve(".local/state/muster/cluster"));
    }

    private void bash(String command) {
        Process process = start(command);
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                fail(command + " did not end within " + TIMEOUT_SECONDS + " s:\n" + terminal());
            }
            assertThat(process.exitValue()).as("%s%n%s", command, terminal()).isZero();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while this ran: " + command, e);
        }
    }

    private static String endpoints() {
        return IntStream.range(0, NODES)
                .mapToObj(node -> "127.0.0.1:" + (DEFAULT_PORT + 10 * node))
                .collect(Collectors.joining(","));
    }

    private String replacePorts(String text) {
        String replaced = text;
        for (int node = 0; node < NODES; node++) {
            for (int port = 10 * node; port < 10 * node + PORTS_PER_NODE; port++) {
                replaced = replaced.replace(Integer.toString(DEFAULT_PORT + port), Integer.toString(basePort + port));
            }
        }
        return replaced;
    }

    /** Stops the jobs and the cluster, even if the test was interrupted by its timeout. */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        try {
            // Units would outlive a killed keeper.
            jobs.stream().flatMap(Process::descendants).forEach(ProcessHandle::destroyForcibly);
            jobs.forEach(Process::destroyForcibly);
            if (hasCluster()) {
                bash("bin/cluster.sh down");
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
