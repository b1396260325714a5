// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.support.Seeds;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.tests.upgrade.EarlierRelease;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of the packages for Python and Node.js, and installs them as users do. Needs no network. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
final class PackagesTest {
    private static final Path PYTHON = Program.PROJECT.resolve("integrations/python");
    private static final Path NODEJS = Program.PROJECT.resolve("integrations/nodejs");

    /** Outside the checkout. */
    @TempDir
    private Path folder;

    private TestCluster cluster;

    @BeforeEach
    void prepare(TestCluster started) {
        cluster = started;
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "python-newest"})
    void testsForPythonPass(String runtime) {
        String python = Program.runtime(runtime);
        start("env", "PYTHONPATH=" + PYTHON + "/src", python, "-m", "unittest", "discover", PYTHON + "/tests")
                .awaitSuccess();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node-newest"})
    void testsForNodejsPass(String runtime) throws IOException {
        List<String> command = new ArrayList<>(List.of(Program.runtime(runtime), "--test"));
        try (Stream<Path> files = Files.list(NODEJS.resolve("test"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".test.js")).forEach(command::add);
        }
        start(command.toArray(String[]::new)).awaitSuccess();
    }

    @Test
    @Timeout(400)
    void installedPackagesRunExamplesThatFindTheJavaExampleAndEachOther() throws IOException {
        Matcher release =
                Pattern.compile("<version>([\\d.]+)").matcher(Files.readString(Program.PROJECT.resolve("pom.xml")));
        assertThat(release.find()).isTrue();
        installPython(release.group(1));
        installNodejs(release.group(1));
        startJavaExample("prices.Prices", cluster.node(1).endpoint());
        startJavaExample("orders.Orders", "--muster.discovery.hostname=127.0.0.1");

        List<Child> examples = List.of(
                start("from-wheel/bin/python", "stock.py", "0"),
                start("from-git/bin/python", "stock.py", "0"),
                start(Program.node(), "reviews.mjs", String.valueOf(cluster.sparePort())));

        MusterClient client = cluster.client();
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    assertThat(pages(client, "stock"))
                            .hasSize(2)
                            .containsOnly("7 in stock, books for 15 euros, 4 stars");
                    assertThat(pages(client, "reviews")).containsExactly("4 stars, books for 15 euros, 7 in stock");
                });
        stop(examples);
    }

    @Test
    void newestPipInstallsFromAGitUrl() throws IOException {
        installFromSource(Program.runtime("python-newest"), "from-git", gitUrl(repository()));
    }

    @Test
    void programsOfTheManualRun() throws IOException {
        linkPackages();
        runFirstBlocks(Program.PROJECT);
    }

    @Test
    void programsOfThePreviousReleaseRunUnchanged() throws IOException {
        Path release = sourcesOf(EarlierRelease.previousVersion());
        linkPackages();
        runFirstBlocks(release);

        Files.copy(release.resolve("integrations/python/examples/stock.py"), folder.resolve("stock.py"));
        Files.copy(release.resolve("integrations/nodejs/examples/reviews.mjs"), folder.resolve("reviews.mjs"));
        List<Child> examples = List.of(
                start(Program.python(), "stock.py", "0"),
                start(Program.node(), "reviews.mjs", String.valueOf(cluster.sparePort())));
        MusterClient client = cluster.client();
        await().untilAsserted(() -> {
            assertThat(pages(client, "stock")).singleElement().asString().matches("7 in stock, .*, 4 stars");
            assertThat(pages(client, "reviews")).singleElement().asString().matches("4 stars, .*, 7 in stock");
        });
        stop(examples);
    }

    private void stop(List<Child> examples) {
        examples.forEach(example -> example.signal("TERM"));
        examples.forEach(Child::awaitSuccess);
        assertThat(List.of("stock", "reviews"))
                .noneMatch(service -> cluster.client().lookup(service).known());
    }

    /** Returns a folder with the manual and the clients of a release. */
    private Path sourcesOf(String version) throws IOException {
        String commit = Files.readAllLines(Path.of("releases.txt")).stream()
                .filter(line -> line.startsWith(version + " "))
                .findFirst()
                .orElseThrow()
                .split(" ", -1)[1];
        String git = Programs.find("git").toString();
        String project = Program.PROJECT.toString();
        if (start(git, "-C", project, "cat-file", "-e", commit).awaitExit().code() != 0) {
            throw Programs.skipped("the git history does not have the release " + version);
        }
        Path sources = Files.createDirectory(folder.resolve(version));
        Program.run(folder, git, "-C", project, "archive", "-o", sources + ".tar", commit, "docs", "integrations");
        Program.run(sources, "tar", "-xf", sources + ".tar");
        return sources;
    }

    private void linkPackages() throws IOException {
        Files.createSymbolicLink(folder.resolve("muster"), PYTHON.resolve("src/muster"));
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("node_modules")).resolve("muster-client"), NODEJS);
    }

    private void runFirstBlocks(Path sources) throws IOException {
        HttpKeyspaces.send(cluster, "PUT", "invoice", "{\"rate\":1000}");
        runFirstBlock(sources.resolve("docs/using/python.md"), "python", Program.python(), "first.py");
        runFirstBlock(sources.resolve("docs/using/nodejs.md"), "js", Program.node(), "first.mjs");
    }

    private void runFirstBlock(Path page, String language, String interpreter, String file) throws IOException {
        Matcher block =
                Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$").matcher(Files.readString(page));
        assertThat(block.find()).isTrue();
        Files.writeString(
                folder.resolve(file),
                block.group(1).replaceAll("127\\.0\\.0\\.1:7442[\\d.:,]*", Drivers.httpEndpoints(cluster)));
        Child program = start(interpreter, file);
        program.awaitSuccess();
        assertThat(program.output()).matches("call http://10.0.0.5:8080\ninvoice \\d+ with token \\d+\n");
    }

    private void installPython(String version) throws IOException {
        if (start(Program.python(), "-c", "import setuptools, wheel, pip")
                        .awaitExit()
                        .code()
                != 0) {
            throw Programs.skipped("Python lacks pip, setuptools or wheel; name another one in TEST_PYTHON");
        }
        Path repository = repository();
        pip(Program.python(), "wheel", repository + "/integrations/python");
        installFromSource(Program.python(), "from-wheel", "muster_client-" + version + "-py3-none-any.whl");
        installFromSource(Program.python(), "from-git", gitUrl(repository));
        Files.copy(PYTHON.resolve("examples/stock.py"), folder.resolve("stock.py"));
    }

    /** The repository is a new one, because the checkout may have changes, or no history. */
    private Path repository() throws IOException {
        String git = Programs.find("git").toString();
        Path repository = folder.resolve("repository");
        Program.run(Files.createDirectories(repository.resolve("integrations")), "cp", "-R", PYTHON.toString(), ".");
        Program.run(repository, git, "init");
        Program.run(repository, git, "add", "integrations/python");
        Program.run(repository, git, "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-m", "test");
        Program.run(repository, git, "tag", "pinned");
        return repository;
    }

    /** Returns the line of the manual for {@code requirements.txt}. */
    private static String gitUrl(Path repository) {
        return "muster-client @ git+file://localhost" + repository + "@pinned#subdirectory=integrations/python";
    }

    private void installFromSource(String python, String environment, String source) {
        Program.run(folder, python, "-m", "venv", "--without-pip", "--system-site-packages", environment);
        pip(environment + "/bin/python", "install", source);
        Program.run(
                folder,
                environment + "/bin/python",
                "-c",
                "import muster.asgi, muster.gunicorn; open(muster.__path__[0] + '/py.typed')");
    }

    private void pip(String python, String command, String source) {
        Program.run(
                folder, python, "-m", "pip", command, "--no-index", "--no-build-isolation", "--no-cache-dir", source);
    }

    private void installNodejs(String version) throws IOException {
        String npm = Programs.find("npm").toString();
        Files.writeString(folder.resolve("package.json"), "{}");
        Files.writeString(folder.resolve(".npmrc"), "offline=true\naudit=false\nupdate-notifier=false\ncache=cache\n");
        Program.run(folder, npm, "pack", NODEJS.toString());
        Program.run(folder, npm, "install", "./muster-client-" + version + ".tgz");
        assertThat(folder.resolve("node_modules/muster-client/index.d.ts")).exists();
        Files.copy(NODEJS.resolve("examples/reviews.mjs"), folder.resolve("reviews.mjs"));
    }

    private void startJavaExample(String name, String argument) throws IOException {
        Path built = Program.PROJECT.resolve("examples/target");
        if (!Files.exists(built.resolve("run.classpath"))) {
            throw Programs.skipped("the examples are not built; add -Papplications");
        }
        String classPath =
                built.resolve("classes") + File.pathSeparator + Files.readString(built.resolve("run.classpath"));
        start(
                Jvm.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                "dev.muster.examples." + name,
                argument);
    }

    private Child start(String... command) {
        Map<String, String> environment = Map.of(
                "MUSTER_ENDPOINTS",
                cluster.node(1).endpoint(),
                "MUSTER_HTTP_ENDPOINTS",
                Drivers.httpEndpoints(cluster),
                "TEST_SEED",
                String.valueOf(Seeds.of(ClusterTest.SEED_PROPERTY)));
        return cluster.closedWithCluster(Program.start(folder, environment, command));
    }

    private static List<String> pages(MusterClient client, String service) throws IOException {
        List<String> pages = new ArrayList<>();
        for (ServiceInstance instance : client.lookup(service).instances()) {
            try (InputStream page = URI.create(
                            "http://" + instance.endpoint("http").address() + "/")
                    .toURL()
                    .openStream()) {
                pages.add(new String(page.readAllBytes(), UTF_8));
            }
        }
        return pages;
    }
}
