// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A new Debian system without a network, in namespaces of its own: {@code debian.sh}. For one thread. */
final class Debian implements AutoCloseable {
    /** The package that this build has made. */
    static final Path PACKAGE = Path.of(System.getProperty("muster.distribution"))
            .toAbsolutePath()
            .resolveSibling("muster_%s_all.deb".formatted(System.getProperty("muster.version")));

    /** Without any package that is not essential. Made once, because that takes a minute. */
    private static final Path BASE = PACKAGE.resolveSibling("debian");

    private static final Duration MOST = Duration.ofMinutes(8);

    private final Path folder;
    private final Process process;
    private final long first;

    private Debian(Path folder, Process process) {
        this.folder = folder;
        this.process = process;
        this.first = process.children().findFirst().orElseThrow().pid();
    }

    private static Optional<String> missing() {
        if (!Files.exists(PACKAGE)) {
            return Optional.of("there is no " + PACKAGE + "; build it with -Ppackages");
        } else if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of("only root can create a Debian system");
        }
        return Stream.of("debootstrap", "dpkg-deb", "unshare", "nsenter", "ip")
                .filter(program -> Stream.of(System.getenv("PATH").split(":", -1))
                        .noneMatch(path -> Files.isExecutable(Path.of(path, program))))
                .findFirst()
                .map(program -> "there is no program " + program);
    }

    /** Skips the test, with a printed reason, if this machine cannot have a package or install it. */
    static void requirePackages() {
        Optional<String> missing = missing();
        missing.ifPresent(reason -> System.out.println("skipped: no test of the Debian package: " + reason));
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing);
    }

    /** Starts a system with its files in a folder, and with a JDK. */
    static Debian start(Path folder) throws IOException, InterruptedException {
        if (!Files.exists(BASE)) {
            Path half = BASE.resolveSibling("debian.new");
            run(folder, "rm", "-rf", half.toString());
            run(folder, "debootstrap", "--variant=minbase", "bookworm", half.toString());
            Files.move(half, BASE, StandardCopyOption.ATOMIC_MOVE);
        }
        Process process = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--uts",
                        "--net",
                        "--pid",
                        "--fork",
                        "--mount-proc",
                        Path.of("src/test/resources/debian.sh").toAbsolutePath().toString(),
                        BASE.toString(),
                        folder.toString(),
                        System.getProperty("java.home"))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader words = process.inputReader();
        assertThat(words.readLine()).isEqualTo("ready");
        Debian debian = new Debian(folder, process);
        debian.install(debian.describeJava());
        return debian;
    }

    /** Makes a package that only says that the system has a JDK. */
    private Path describeJava() throws IOException, InterruptedException {
        Path content = Files.createDirectories(folder.resolve("java/DEBIAN"));
        Files.writeString(content.resolve("control"), """
                Package: java-of-the-host
                Version: 25
                Architecture: all
                Maintainer: Nobody <nobody@example.org>
                Provides: java25-runtime-headless
                Description: JDK that no package has installed
                """);
        return build(content.getParent());
    }

    /** Makes the package of a lower version, whose jars also have that version in their names. */
    static Path withVersion(String version, Path folder) throws IOException, InterruptedException {
        Path content = folder.resolve("package-" + version);
        run(folder, "dpkg-deb", "--raw-extract", PACKAGE.toString(), content.toString());
        run(folder, "bash", "-ec", """
                cd "$0"
                rm DEBIAN/md5sums
                sed -i "s/^Version: .*/Version: $2/" DEBIAN/control
                cd opt/muster/lib
                for jar in registry-*-"$1".jar; do mv "$jar" "${jar%-"$1".jar}-$2.jar"; done
                sed -i "s/-$1\\\\.jar/-$2.jar/g" ./*.classpath
                """, content.toString(), System.getProperty("muster.version"), version);
        return build(content);
    }

    private static Path build(Path content) throws IOException, InterruptedException {
        Path file = content.resolveSibling(content.getFileName() + ".deb");
        run(content, "dpkg-deb", "-Znone", "--build", content.toString(), file.toString());
        return file;
    }

    private static void run(Path folder, String... command) throws IOException, InterruptedException {
        Result result = Script.run(MOST, folder, Map.of(), command);
        assertThat(result.code()).as(result.text()).isZero();
    }

    /** Installs a package as an administrator does, or upgrades it. Returns what that has printed. */
    String install(Path file) throws IOException, InterruptedException {
        Path copy = root().resolve("root").resolve(file.getFileName());
        run(folder, enter("cp", file.toString(), copy.toString()));
        return succeeds("apt-get install --yes /root/" + file.getFileName());
    }

    /** Runs a command of the shell as root. */
    Result on(String command) throws IOException, InterruptedException {
        return Script.run(MOST, folder, Map.of(), inside(command));
    }

    String succeeds(String command) throws IOException, InterruptedException {
        Result result = on(command);
        assertThat(result.code()).as(command + "\n" + result.text()).isZero();
        return result.text();
    }

    /** Runs a command of the shell at a terminal, and answers the question that ends with this text. */
    String answer(String command, String question, String answer) throws IOException, InterruptedException {
        Process terminal = new ProcessBuilder(inside("script --quiet --return --command '" + command + "' /dev/null"))
                .redirectErrorStream(true)
                .start();
        StringBuilder shown = new StringBuilder();
        for (int next = terminal.getInputStream().read();
                next >= 0;
                next = terminal.getInputStream().read()) {
            shown.append((char) next);
            if (shown.toString().endsWith(question)) {
                terminal.outputWriter().append(answer).append('\n').flush();
            }
        }
        assertThat(terminal.waitFor()).as(shown.toString()).isZero();
        return shown.toString();
    }

    private String[] inside(String command) {
        return enter(
                "chroot",
                root().toString(),
                "env",
                "-i",
                "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
                "HOME=/root",
                "LANG=C.UTF-8",
                "TERM=xterm",
                "sh",
                "-c",
                command);
    }

    private String[] enter(String... command) {
        return Stream.concat(
                        List.of("nsenter", "--target", Long.toString(first), "--mount", "--uts", "--net", "--pid")
                                .stream(),
                        Stream.of(command))
                .toArray(String[]::new);
    }

    private Path root() {
        return folder.resolve("root");
    }

    /** Ends all processes of the system. */
    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS))
                    .as("the system ended")
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
