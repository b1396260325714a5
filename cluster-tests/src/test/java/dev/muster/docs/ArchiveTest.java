// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the console examples of the documents as they stand, except for the ports, in an unpacked archive with only a JRE. */
@Tag("system")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class ArchiveTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String START = """
            $ bin/muster server --dev
            Ctrl-C stops the node.
            """;

    private static final Pattern APPLIED_FILE = Pattern.compile("\\$ muster apply -f (\\S+)");

    @TempDir
    private static Path home;

    private static UnpackedArchive archive;

    @BeforeAll
    static void unpack() throws IOException, InterruptedException {
        archive = UnpackedArchive.in(home);
    }

    @Test
    void readmeOfTheArchiveRunsAndItsNodeLeavesNothingBehind() throws IOException, InterruptedException {
        List<String> blocks = archive.document("README.md").blocks("console");
        assertThat(blocks.get(0)).startsWith("$ bin/muster server --dev\n");
        List<Path> before = archive.temporaryData();

        try (ConsoleLines console = new ConsoleLines(archive)) {
            blocks.forEach(console::run);
            console.run("""
                    $ curl -s 127.0.0.1:7442/
                    ...<title>...
                    $ curl -s 127.0.0.1:7442/eureka/apps
                    ...ORDERS...
                    $ curl -s 127.0.0.1:7442/v1/catalog/services
                    ..."orders"...
                    """);
            assertThat(archive.temporaryData()).hasSize(before.size() + 1);
            Process node = console.job(1);
            List<ProcessHandle> checker = checkerOf(node);

            node.destroy();

            assertThat(node.waitFor()).isZero();
            assertThat(archive.temporaryData()).isEqualTo(before);
            awaitEnd(checker);
        }
    }

    @Test
    void checkerEndsWithANodeThatIsKilled() throws IOException {
        try (ConsoleLines console = new ConsoleLines(archive)) {
            console.run(START);
            List<ProcessHandle> checker = checkerOf(console.job(1));

            console.job(1).destroyForcibly();

            awaitEnd(checker);
        }
    }

    @Test
    void nodeWhoseConsolePortIsTakenEndsAndNamesTheWayOut() throws IOException, InterruptedException {
        List<Path> before = archive.temporaryData();
        try (ConsoleLines console = new ConsoleLines(archive);
                ServerSocket other = new ServerSocket(console.basePort() + 2, 1, InetAddress.getLoopbackAddress())) {
            console.run("""
                    $ bin/muster server --dev
                    ...the HTTP port 127.0.0.1:%d cannot be opened...
                    To use other ports, ... --listen=...
                    """.formatted(other.getLocalPort()));

            assertThat(console.job(1).waitFor()).isEqualTo(75);
            assertThat(archive.temporaryData()).isEqualTo(before);
        }
    }

    @Test
    void tutorialTakesAServiceThroughACrashALeakAndANewVersion(@TempDir Path directory)
            throws IOException, InterruptedException {
        if (!Files.exists(Repository.path("examples/greeter/target/greeter-2.jar"))) {
            throw Programs.skipped("the service of the tutorial is not built; use the profile applications");
        }
        UnpackedArchive sources = UnpackedArchive.in(directory).asSources();
        try (ConsoleLines console = new ConsoleLines(sources)) {
            List<String> blocks = Document.of("docs/start.md").blocks("console");
            blocks.subList(0, blocks.size() - 1).forEach(console::run);
            console.run("""
                    $ muster keys create receipt --rate auto
                    $ muster keys create ticket
                    $ muster status
                    $ muster doctor || true
                    """);
            console.run(blocks.get(blocks.size() - 1));

            assertThat(console.terminal().replace(directory.toString(), ""))
                    .doesNotContain("backup", "restore", "hardware", "unreachable", "no members");
        }
    }

    /** The examples that need three nodes run in the cluster of the tutorial, before its leader is killed. */
    @Test
    void tutorialRunsWithOneNodeAndWithThree() throws IOException {
        Document tutorial = archive.document("docs/start-cluster.md");
        List<String> blocks = tutorial.blocks("console");
        int oneNode = indexOf(blocks, "server --dev");
        int threeNodes = indexOf(blocks, "cluster.sh up");

        try (ConsoleLines console = new ConsoleLines(archive)) {
            blocks.subList(0, threeNodes + 1).forEach(console::run);
            // The tutorial says that its first steps work with the cluster, too. Their jobs have the next numbers.
            blocks.subList(oneNode + 1, threeNodes)
                    .forEach(block -> console.run(block.replace("%2", "%4").replace("%3", "%5")));
            assertThat(Document.of("README.md").blocks("console"))
                    .isNotEmpty()
                    .allSatisfy(block -> console.run(block.replace("./deploy/muster", "muster")));
            assertThat(archive.document("docs/reference/http.md").blocks("console"))
                    .isNotEmpty()
                    .allSatisfy(console::run);
            blocks.subList(threeNodes + 1, blocks.size()).forEach(console::run);
        }
        assertThat(tutorial.text())
                .contains("`deploy/target/" + archive.folder().getFileName() + "`");
    }

    @ParameterizedTest
    @ValueSource(strings = {"numbers", "sequences", "cron", "grpc", "files", "checks"})
    void guidePageRunsWithTheDevelopmentNode(String name) throws IOException {
        runGuidePage(name, "");
    }

    /** Commands take the place of the reader's program, or of the restore, whose result the page shows. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "java | muster services register orders/orders-1 --endpoint http://10.0.0.5:8080 --zone eu-1",
                "consul | muster services register orders/orders-1 --endpoint http://10.0.0.5:8080",
                "numbers-restore | muster keys create invoice; muster keys retire invoice --yes"
            })
    void guidePageRunsAfterItsPrerequisite(String name, String commands) throws IOException {
        runGuidePage(name, "$ " + commands);
    }

    private static void runGuidePage(String name, String prerequisite) throws IOException {
        Document page = archive.document("docs/using/" + name + ".md");
        Matcher file = APPLIED_FILE.matcher(page.text());
        try (ConsoleLines console = new ConsoleLines(archive)) {
            if (file.find()) {
                String content = page.blocks("yaml").get(0).replace("7442", Integer.toString(console.basePort() + 2));
                Files.writeString(archive.folder().resolve(file.group(1)), content);
            }
            console.run("$ export PATH=\"$PWD/bin:$PATH\"\n" + START + prerequisite);

            assertThat(page.blocks("console")).isNotEmpty().allSatisfy(console::run);

            console.job(1).destroy();
            console.job(1).onExit().join();
        }
    }

    private static int indexOf(List<String> blocks, String text) {
        return blocks.indexOf(blocks.stream()
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow());
    }

    /** Returns the processes below a node, as soon as the JVM of its checker is among them. */
    private static List<ProcessHandle> checkerOf(Process node) {
        return await().atMost(PATIENCE)
                .until(
                        () -> node.descendants().toList(),
                        all -> all.stream()
                                .anyMatch(
                                        each -> each.info().command().orElse("").endsWith("/java")));
    }

    /** An ended process has no command, even if no parent has removed it from the process table yet. */
    private static void awaitEnd(List<ProcessHandle> processes) {
        await().atMost(PATIENCE)
                .until(() -> processes.stream()
                        .allMatch(each -> each.info().command().isEmpty()));
    }
}
