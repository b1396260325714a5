// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import dev.muster.support.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Hosts with power and network cables, each in namespaces of its own, on this machine: {@code rack.sh}. All of it is gone
 * when it is switched off or the JVM ends. Commands of the rack reach the hosts by ssh under their names. For one thread.
 */
final class Rack {
    /** The distribution that is tested. */
    static final Path DISTRIBUTION =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath();

    private static final String SCRIPT =
            Path.of("src/test/resources/rack.sh").toAbsolutePath().toString();
    private static final Path SYSTEMD = Path.of("/lib/systemd/systemd");
    private static final Duration MOST = Duration.ofMinutes(5);

    /** The limit of a command grows with the hosts, which share the CPUs of this machine. Setting up one takes 20 s of CPU time. */
    private static final Duration MOST_PER_HOST = Duration.ofSeconds(30);

    private final Path folder;
    private final Path inside;
    private final Process process;
    private final long first;
    private final Map<String, String> addresses = new TreeMap<>();

    private Path programs = DISTRIBUTION;

    private Rack(Path folder, Path inside, Process process) {
        this.folder = folder;
        this.inside = inside;
        this.process = process;
        this.first = process.children().findFirst().orElseThrow().pid();
    }

    /** What this machine lacks for a rack, if anything. */
    private static Optional<String> missing() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of("only root can create network and mount namespaces");
        }
        return Stream.of("sshd", "ssh", "ip", "unshare", "nsenter")
                .filter(program -> Stream.of(System.getenv("PATH").split(":", -1))
                        .noneMatch(path -> Files.isExecutable(Path.of(path, program))))
                .findFirst()
                .map(program -> "there is no program " + program);
    }

    /** Makes an empty rack, with its files in a folder. Skips the test if this machine cannot have one. */
    static Rack start(Path folder) throws IOException {
        Optional<String> missing = missing();
        missing.ifPresent(reason -> System.out.println("skipped: no hosts for hosts.sh: " + reason));
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing);
        Path inside = Files.createDirectory(folder.resolve("rack"));
        Process process = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--uts",
                        "--net",
                        "--pid",
                        "--fork",
                        "--mount-proc",
                        SCRIPT,
                        "run",
                        inside.toString())
                .redirectError(folder.resolve("rack.log").toFile())
                .start();
        BufferedReader words = process.inputReader();
        assertThat(words.readLine()).as("see rack.log").isEqualTo("ready");
        return new Rack(folder, inside, process);
    }

    /**
     * Uses a copy of the distribution with archives of classes from now on, which halve the start of each program. The first
     * test after a build creates them.
     */
    void useArchives() throws IOException, InterruptedException {
        programs = DISTRIBUTION.resolveSibling("archived").resolve(DISTRIBUTION.getFileName());
        rack("copy_with_archives", DISTRIBUTION.toString(), programs.toString());
    }

    /** Returns the distribution that the commands of this rack use. */
    Path programs() {
        return programs;
    }

    /** Switches a host on; with systemd, if it is wanted and this machine has it. Its cable is not plugged in. */
    void powerOn(String host, boolean systemd) throws IOException, InterruptedException {
        rack("power_on", host, systemd && Files.exists(SYSTEMD) ? "systemd" : "shell");
    }

    /** Switches a host on whose systemd has no units but those of the test. Skips the test if there is no systemd. */
    void powerOnBare(String host) throws IOException, InterruptedException {
        assumeTrue(Files.exists(SYSTEMD), "skipped: there is no " + SYSTEMD);
        rack("power_on", host, "systemd", "bare");
    }

    /** Makes an image known, which all containers have, with these variables for its program. */
    void load(Path image, String... variables) throws IOException, InterruptedException {
        rack(
                "load",
                Stream.concat(Stream.of(image.toString()), Stream.of(variables)).toArray(String[]::new));
    }

    /** Runs all containers as a user that the image does not know, as OpenShift does. */
    void runAs(int user) throws IOException, InterruptedException {
        rack("run_as", Integer.toString(user));
    }

    /** Replaces the files in the folder /etc/muster of all containers. */
    void configure(Path settings) throws IOException, InterruptedException {
        rack("configure", settings.toString());
    }

    /**
     * Starts a container with the program of the image or another command, and with the data that one of the same name has left.
     * Its cable is not plugged in.
     */
    void startContainer(String name, String... command) throws IOException, InterruptedException {
        rack(
                "power_on",
                Stream.concat(Stream.of(name, "container"), Stream.of(command)).toArray(String[]::new));
    }

    /** Runs a command in a container, as "docker exec" does. */
    Result execute(String container, String... command) throws IOException, InterruptedException {
        return run(Stream.concat(Stream.of(SCRIPT, "execute", inside.toString(), container), Stream.of(command)));
    }

    /** Ends the program of a container like Docker and Kubernetes do. */
    void stopContainer(String name) throws IOException, InterruptedException {
        rack("cut_power", name, "TERM");
    }

    /** Gives names to the addresses of all hosts and containers, as Docker and a service muster in the namespace reg do. */
    void publishNames() throws IOException, InterruptedException {
        rack(
                "publish",
                addresses.entrySet().stream()
                        .map(host -> "%s %s %2$s.muster %2$s.muster.reg.svc".formatted(host.getValue(), host.getKey()))
                        .toArray(String[]::new));
    }

    /** Keeps many busy hosts from taking the CPUs of the others, as if those were separate machines. */
    void shareCpu(List<String> hosts) throws IOException, InterruptedException {
        rack("share_cpu", hosts.toArray(String[]::new));
    }

    /** Ends all processes of a host at once. What it has written stays. */
    void cutPower(String host) throws IOException, InterruptedException {
        rack("cut_power", host);
    }

    /** Connects a host to the network, or gives it another address. */
    void plugIn(String host, String address) throws IOException, InterruptedException {
        rack("plug_in", host, address);
        addresses.put(host, address);
        StringBuilder config = new StringBuilder();
        addresses.forEach((name, each) -> config.append("Host %s%nHostName %s%n".formatted(name, each)));
        config.append("""
                Host *
                User root
                IdentityFile %s/key
                StrictHostKeyChecking no
                UserKnownHostsFile /dev/null
                LogLevel ERROR
                KexAlgorithms curve25519-sha256
                Ciphers aes128-gcm@openssh.com
                """.formatted(inside));
        Files.writeString(config(), config);
    }

    /** Makes ssh reach all other hosts through this one, until a further host is plugged in. */
    void connectThrough(String jumpHost) throws IOException {
        Files.writeString(config(), "Host * !%1$s%nProxyJump %1$s%n".formatted(jumpHost), StandardOpenOption.APPEND);
    }

    /** Runs the hosts.sh of a distribution on a machine of the network that is none of the hosts. */
    Result hosts(Path distribution, String... arguments) throws IOException, InterruptedException {
        return withTls(distribution.resolve("bin/hosts.sh"), arguments);
    }

    /** Runs a program with the option {@code --tls}. */
    Result withTls(Path program, String... arguments) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Result result = run(wordsWithTls(program, arguments));
        System.out.printf(
                "%s %s: %d after %d ms%n%s%n",
                program.getFileName(),
                String.join(" ", arguments),
                result.code(),
                (System.nanoTime() - start) / 1_000_000,
                result.text());
        return result;
    }

    /** Starts hosts.sh like {@link #hosts}, and returns while it runs. */
    Process startHosts(Path distribution, String... arguments) throws IOException {
        return startWithTls(distribution.resolve("bin/hosts.sh"), arguments);
    }

    /** Starts a program like {@link #withTls}, and returns while it runs. Its output goes to {@code hosts.log}. */
    Process startWithTls(Path program, String... arguments) throws IOException {
        ProcessBuilder script = new ProcessBuilder(enter(wordsWithTls(program, arguments)));
        script.environment().putAll(variables());
        return script.redirectErrorStream(true)
                .redirectOutput(folder.resolve("hosts.log").toFile())
                .start();
    }

    private Stream<String> wordsWithTls(Path program, String... arguments) {
        return Stream.of(Stream.of(program.toString()), Stream.of(arguments), Stream.of("--tls", tls().toString()))
                .flatMap(words -> words);
    }

    /** Copies a folder of this machine to a host, as a new folder that all users can read. */
    void copy(Path from, String host, String to) throws IOException, InterruptedException {
        String copy =
                "tar -c -C \"$0\" . | ssh -F \"$1\" \"$2\" \"umask 022 && mkdir -p '$3' && tar -x --no-same-owner -C '$3'\"";
        Result copied =
                run(Stream.of("bash", "-o", "pipefail", "-c", copy, from.toString(), config().toString(), host, to));
        assertThat(copied.code()).as(copied.text()).isZero();
    }

    /** Runs commands of the manual in the parent of the folder "tls", on a machine that is none of the hosts. */
    Result shell(String commands) throws IOException, InterruptedException {
        String setup = """
                cd "$0"; PATH=$1:$PATH; ssh() { command ssh $MUSTER_SSH_OPTIONS "$@"; }
                scp() { command scp $MUSTER_SSH_OPTIONS "$@"; }
                """;
        String path = programs.resolve("bin").toString();
        return run(Stream.of("bash", "-e", "-c", setup + commands, folder.toString(), path));
    }

    /** Runs a command on a host. */
    Result on(String host, String command) throws IOException, InterruptedException {
        return run(Stream.of("ssh", "-F", config().toString(), host, command));
    }

    /** Runs commands on a host that have to succeed, and returns their output. They find {@code muster} on the path. */
    String succeeds(String host, String commands) throws IOException, InterruptedException {
        Result result = on(host, "set -e; umask 022; . /etc/profile.d/muster.sh\n" + commands);
        assertThat(result.code())
                .as("%s: %s%n%s", host, commands, result.text())
                .isZero();
        return result.text();
    }

    /** Whether a process runs on a host, by its number there. Faster than a command on the host. */
    boolean runs(String host, String pid) {
        try {
            return run(Stream.of(
                                    "sh",
                                    "-c",
                                    "test -e /proc/$(cat \"$0\")/root/proc/\"$1\"",
                                    inside.resolve(host).resolve("pid").toString(),
                                    pid))
                            .code()
                    == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Describes the first program of a container: its user and its command. */
    String describeProgram(String container) throws IOException, InterruptedException {
        String describe = "process=/proc/$(cat \"$0\"); grep Uid $process/status; tr '\\0' ' ' <$process/cmdline";
        return run(Stream.of(
                        "sh",
                        "-c",
                        describe,
                        inside.resolve(container).resolve("pid").toString()))
                .text();
    }

    /** Returns a file that the host has written. The host needs neither power nor a network. */
    String read(String host, String file) throws IOException, InterruptedException {
        return run(Stream.of("cat", inside.resolve(host).resolve("disk") + file))
                .text();
    }

    /** Runs a command of Muster on a machine of the network that is none of the hosts. */
    Result muster(String... arguments) throws IOException, InterruptedException {
        return run(Stream.concat(Stream.of(programs.resolve("bin/muster").toString()), Stream.of(arguments)));
    }

    /** Runs a Java program of this build on a machine of the network that is none of the hosts. */
    Result java(Class<?> main, String... arguments) throws IOException, InterruptedException {
        return run(javaCommand(main, arguments));
    }

    /** Prepares a Java program of this build that runs on a machine of the network that is none of the hosts. */
    ProcessBuilder program(Class<?> main, String... arguments) {
        return command(javaCommand(main, arguments).toArray(String[]::new));
    }

    /** Prepares a command that runs on a machine of the network that is none of the hosts. */
    ProcessBuilder command(String... words) {
        ProcessBuilder program = new ProcessBuilder(enter(Stream.of(words)));
        program.environment().putAll(variables());
        return program;
    }

    private static Stream<String> javaCommand(Class<?> main, String... arguments) {
        Stream<String> java = Stream.of(
                Jvm.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                // The program runs in another folder.
                Stream.of(System.getProperty("java.class.path").split(":", -1))
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .collect(Collectors.joining(":")),
                main.getName());
        return Stream.concat(java, Stream.of(arguments));
    }

    /** Ends all processes of all hosts, and removes what was made for them. */
    void switchOff() throws IOException, InterruptedException {
        process.getOutputStream().close();
        boolean ended = process.waitFor(60, TimeUnit.SECONDS);
        if (!ended) {
            ProcessHandle.of(first).ifPresent(ProcessHandle::destroyForcibly);
        }
        assertThat(ended).as("the rack ended by itself").isTrue();
    }

    private void rack(String command, String... arguments) throws IOException, InterruptedException {
        Result result = run(Stream.concat(Stream.of(SCRIPT, command, inside.toString()), Stream.of(arguments)));
        assertThat(result.code()).as(result.text()).isZero();
    }

    private Result run(Stream<String> command) throws IOException, InterruptedException {
        Duration limit = Collections.max(List.of(MOST, MOST_PER_HOST.multipliedBy(addresses.size())));
        return Script.run(limit, folder, variables(), enter(command).toArray(String[]::new));
    }

    private List<String> enter(Stream<String> command) {
        Stream<String> enter =
                Stream.of("nsenter", "--target", Long.toString(first), "--mount", "--uts", "--net", "--pid");
        return Stream.concat(enter, command).toList();
    }

    /** What the commands need for ssh, and for the certificates that hosts.sh creates in the folder. */
    private Map<String, String> variables() {
        Map<String, String> variables =
                new TreeMap<>(Map.of("MUSTER_SSH_OPTIONS", "-F " + config() + " -o ConnectTimeout=10"));
        // All hosts share the processors of this machine.
        variables.put("MUSTER_AOT_CACHE", "off");
        if (Files.exists(tls())) {
            variables.put("MUSTER_CACERT", tls().resolve("ca.pem").toString());
            variables.put("MUSTER_CERT", tls().resolve("operator.pem").toString());
            variables.put("MUSTER_KEY", tls().resolve("operator-key.pem").toString());
        }
        return variables;
    }

    private Path tls() {
        return folder.resolve("tls");
    }

    private Path config() {
        return folder.resolve("ssh-config");
    }
}
