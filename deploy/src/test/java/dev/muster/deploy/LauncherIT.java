// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The launcher, with a JDK that only prints how it was called. */
@DisabledOnOs(OS.WINDOWS)
final class LauncherIT {
    private static final Path HOME = Path.of(System.getProperty("muster.distribution"));
    private static final Path LAUNCHER = HOME.resolve("bin/muster").toAbsolutePath();

    @TempDir
    private Path folder;

    @Tag("integration")
    @Test
    void everyProgramGetsItsOwnJarsAndAllOfThemAreThere() throws Exception {
        assertThat(jars(call("status")))
                .contains("registry-cli", "registry-client-classes", "grpc-netty-shaded", "slf4j-nop")
                .noneMatch(
                        jar -> jar.startsWith("ratis") || jar.equals("registry-server") || jar.startsWith("logback"));
        assertThat(jars(call("server")))
                .contains("registry-server", "registry-core", "ratis-server", "logback-classic")
                .doesNotContain("registry-cli", "registry-client-classes", "slf4j-nop");
        assertThat(jars(call("keeper", "run")))
                .contains("registry-keeper", "registry-client-classes", "logback-classic")
                .doesNotContain("registry-cli", "registry-server", "ratis-server", "slf4j-nop", "picocli");
    }

    @Tag("integration")
    @Test
    void theSchemasOfBothApisAreInTheDistribution() throws IOException {
        assertThat(Files.readString(HOME.resolve("api/openapi.json"))).contains("\"openapi\"", "\"/v1/services\"");
        try (Stream<Path> schemas = Files.list(Path.of("../proto/src/main/proto/muster/v1"))) {
            assertThat(schemas.toList())
                    .isNotEmpty()
                    .allSatisfy(
                            schema -> assertThat(HOME.resolve("api/muster/v1").resolve(schema.getFileName()))
                                    .hasSameBinaryContentAs(schema));
        }
    }

    @Tag("integration")
    @Test
    void theFirstWordChoosesTheProgramAndTheRestIsPassedOn() throws Exception {
        assertThat(call("server", "--node", "a b").lines()).endsWith("dev.muster.server.Main", "--node", "a b");
        assertThat(call("recover", "x", "--data", "a b").lines())
                .endsWith("dev.muster.server.recover.Main", "x", "--data", "a b");
        assertThat(call("keeper", "run", "--data", "a b").lines())
                .endsWith("dev.muster.keeper.Main", "run", "--data", "a b")
                .contains("-Xmx48m");
        assertThat(call("keeper", "validate", "x").lines()).endsWith("dev.muster.keeper.Main", "validate", "x");
        assertThat(call("keeper", "ps").lines()).endsWith("dev.muster.cli.Main", "keeper", "ps");
        assertThat(call("tour", "await").lines()).endsWith("dev.muster.cli.Main", "tour", "await");
        assertThat(call("java", "my classes", "my.Main", "a b").text()).endsWith(".jar:my classes\nmy.Main\na b\n");
        assertThat(call("services", "ls").lines()).endsWith("dev.muster.cli.Main", "services", "ls");
        assertThat(call().lines()).endsWith("dev.muster.cli.Main");
    }

    @Tag("integration")
    @Test
    void everyProgramGetsTheOptionsThatSuitIt() throws Exception {
        assertThat(call("server").lines())
                .contains("-Xmx256m", "-XX:+CrashOnOutOfMemoryError")
                .doesNotContain("-XX:TieredStopAtLevel=1");
        assertThat(call("status").lines()).contains("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        assertThat(call("keeper", "replace").lines())
                .contains("-Dio.grpc.netty.shaded.io.netty.transport.noNative=true");
        // With ExitOnOutOfMemoryError a JVM ends with 3, which says that the configuration is wrong.
        assertThat(call("keeper", "run").lines())
                .contains("-XX:+CrashOnOutOfMemoryError")
                .doesNotContain("-XX:+ExitOnOutOfMemoryError");
        assertThat(run(jdk("25.0.1"), Map.of("MUSTER_HEAP", "1g", "MUSTER_JAVA_OPTS", "-Da=1  -Db=2"), "server")
                        .lines())
                .contains("-Xmx1g", "-Da=1", "-Db=2", "--sun-misc-unsafe-memory-access=allow")
                .doesNotContain("-Xmx256m");
        String finalFields = "--enable-final-field-mutation=ALL-UNNAMED";
        assertThat(run(jdk("26"), Map.of(), "server").lines()).contains(finalFields);
        assertThat(run(jdk("25.0.1"), Map.of(), "server").lines()).doesNotContain(finalFields);
    }

    @Tag("integration")
    @Test
    void optionsOfTheUserWinOverThoseInTheOptionFiles() throws Exception {
        Map<String, String> own = Map.of("MUSTER_JAVA_OPTS", "-XX:MaxGCPauseMillis=77 -XX:+PrintCommandLineFlags");

        Result result = run(Path.of(System.getProperty("java.home")), own, "server", "--help");

        assertThat(result.text()).contains("-XX:MaxGCPauseMillis=77 ", "-XX:InlineSmallCode=500 ");
    }

    @Test
    @Tag("system")
    void programLearnsWhetherItsOutputIsATerminal() throws Exception {
        Programs.require("script");
        Map<String, String> variables = Map.of("JAVA_HOME", jdk("25").toString());
        String status = "'" + LAUNCHER + "' status";

        assertThat(Script.run(folder, variables, "script", "-qec", "stty cols 173; " + status, "/dev/null")
                        .text())
                .contains("-Dmuster.terminal=true", "-Dmuster.terminal.width=173");
        assertThat(Script.run(folder, variables, "script", "-qec", status + " | cat", "/dev/null")
                        .text())
                .contains("dev.muster.cli.Main")
                .doesNotContain("muster.terminal");
    }

    @Tag("integration")
    @Test
    void heapsInTheRangeOfTheDefaultStartSmall() throws Exception {
        assertThat(call("server").lines()).contains("-Xms40m");
        for (String heap : List.of("256m", "1g", "4194304k")) {
            assertThat(run(jdk("25"), Map.of("MUSTER_HEAP", heap), "server").lines())
                    .as(heap)
                    .contains("-Xms40m");
        }
        for (String heap : List.of("32m", "255m", "5g")) {
            assertThat(run(jdk("25"), Map.of("MUSTER_HEAP", heap), "server").lines())
                    .as(heap)
                    .noneMatch(option -> option.startsWith("-Xms"));
        }
    }

    @Test
    void tuningOptionsEndWithTheNewestTestedJdk() throws Exception {
        String[] tuning = {
            "-XX:G1RSetUpdatingPauseTimePercent=90", "-XX:G1ExpandByPercentOfAvailable=0", "-XX:ArchiveRelocationMode=0"
        };
        Map<String, String> heap = Map.of("MUSTER_HEAP", "1g");

        assertThat(run(jdk("27"), heap, "server").lines()).contains(tuning);
        assertThat(run(jdk("28"), heap, "server").lines()).doesNotContain(tuning);
    }

    @Tag("integration")
    @Test
    void defaultHeapIsAQuarterOfTheMemoryWithinBounds() throws Exception {
        Path jdk = jdk("25");
        Script.write(jdk.resolve("bin/java"), """
                #!/bin/sh
                case "$*" in *-version) exec '%s/bin/java' "$@" ;; esac
                printf '%%s\\n' "$@"
                """.formatted(System.getProperty("java.home")));

        for (var sizes : Map.of("600m", "-Xmx256m", "2g", "-Xmx512m", "256g", "-Xmx4096m")
                .entrySet()) {
            Map<String, String> memory = Map.of("JAVA_TOOL_OPTIONS", "-javaagent:none -XX:MaxRAM=" + sizes.getKey());

            assertThat(run(jdk, memory, "server").lines()).contains(sizes.getValue());
            assertThat(run(jdk, memory, "recover").lines()).contains(sizes.getValue());
        }
        assertThat(run(jdk, Map.of(), "server").lines()).contains("-Xms40m");
    }

    @Tag("integration")
    @Test
    void commandWithoutMemoryEndsWithOneLine() throws Exception {
        Files.writeString(folder.resolve("large.yaml"), "# comment\n".repeat(3_000_000));
        Path jdk = Path.of(System.getProperty("java.home"));

        Result result = run(jdk, Map.of("MUSTER_JAVA_OPTS", "-Xmx16m"), "apply", "-f", "large.yaml");

        assertThat(result.lines()).singleElement().asString().contains("out of memory", "MUSTER_JAVA_OPTS");
        assertThat(result.code()).isEqualTo(1);
    }

    @Tag("integration")
    @Test
    void heapSizesOfTheUserDoNotConflictWithThoseOfTheLauncher() throws Exception {
        String ratio = "-XX:MaxHeapFreeRatio=50";
        Files.writeString(folder.resolve("options"), ratio);
        for (var option : List.of(
                Map.entry("MUSTER_JAVA_OPTS", "-Xmx36m"),
                Map.entry("MUSTER_JAVA_OPTS", "@options"),
                Map.entry("JAVA_TOOL_OPTIONS", "-XX:VMOptionsFile=options"),
                Map.entry("_JAVA_OPTIONS", ratio))) {
            Result result = run(Path.of(System.getProperty("java.home")), Map.ofEntries(option), "server", "--help");

            assertThat(result.code()).as(result.text()).isZero();
        }
    }

    @Tag("integration")
    @Test
    void itRunsThroughSymbolicLinks() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), LAUNCHER);
        Path second = Files.createSymbolicLink(folder.resolve("second link"), link);

        Result result = Script.run(folder, Map.of("JAVA_HOME", jdk("25").toString()), second.toString(), "x");

        assertThat(result.lines()).endsWith("dev.muster.cli.Main", "x");
        Result lock = Script.run(folder, Map.of("JAVA_HOME", jdk("25").toString()), second.toString(), "lock");
        assertThat(lock.lines()).contains("-XX:+UseSerialGC").endsWith("dev.muster.cli.Main", "lock");
    }

    @Tag("integration")
    @Test
    void lockInAnArgumentFileRefusesAnArgumentThatJavaWouldChange() throws Exception {
        Map<String, String> real = Map.of("JAVA_HOME", System.getProperty("java.home"));
        Files.writeString(folder.resolve("words"), "lock job");
        String latin1 = "\"$0\" @words --endpoints 127.0.0.1:1 -- printf $'caf\\xe9'";

        var result = Script.run(folder, real, "bash", "-c", latin1, LAUNCHER.toString());

        assertThat(result.code()).isEqualTo(3);
        assertThat(result.text()).contains("cannot be passed on unchanged");
    }

    @Tag("integration")
    @Test
    void commandsLearnTheLocaleOfTheCaller() throws Exception {
        assertThat(run(jdk("25"), Map.of("LC_ALL", "C"), "lock").lines()).contains("-Dmuster.locale=C");
    }

    @Tag("integration")
    @Test
    void helpOfTheServerComesFromTheServer() throws Exception {
        assertThat(run(jdk("25"), Map.of(), "help", "server").lines()).endsWith("dev.muster.server.Main", "--help");
    }

    @Tag("integration")
    @Test
    void lettersBeyondAsciiNeedNoLocale() throws Exception {
        Path jdk = jdk("25");
        Script.write(jdk.resolve("bin/java"), "#!/bin/sh\necho \"$LC_ALL\"\n");
        Map<String, String> none = Map.of("LC_ALL", "", "LC_CTYPE", "", "LANG", "");
        Map<String, String> real = new TreeMap<>(none);
        real.put("JAVA_HOME", System.getProperty("java.home"));

        assertThat(run(jdk, none, "status").text()).isEqualTo("C.UTF-8\n");
        assertThat(run(jdk, Map.of("LC_ALL", "C"), "status").text()).isEqualTo("C.UTF-8\n");
        assertThat(run(jdk, Map.of("LC_ALL", "", "LANG", "C.UTF-8"), "status").text())
                .as("a locale that has them stays")
                .isEqualTo("\n");
        assertThat(Script.run(folder, real, LAUNCHER.toString(), "backup", "verify", "Größe")
                        .text())
                .contains("Größe");
        assertThat(HOME.resolve("systemd/muster-keeper.service")).content().contains("Environment=LANG=C.UTF-8");
        assertThat(HOME.resolve("systemd/muster-server.service")).content().contains("Environment=LANG=C.UTF-8");
    }

    @Tag("integration")
    @Test
    void aColonInTheNameOfItsFolderIsRefusedInWords() throws Exception {
        Path copy = folder.resolve("a:b/bin/muster");
        Files.createDirectories(copy.getParent());
        Files.copy(LAUNCHER, copy);

        Result result = Script.run(folder, Map.of("JAVA_HOME", jdk("25").toString()), copy.toString(), "status");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.lines()).singleElement().asString().contains("a:b has a colon in its name");
    }

    @Tag("integration")
    @Test
    void launcherWithoutItsPartsSaysWhatToDo() throws Exception {
        Path copy = folder.resolve("partial/bin/muster");
        Files.createDirectories(copy.getParent());
        Files.copy(LAUNCHER, copy);

        Result result = Script.run(folder, Map.of("JAVA_HOME", jdk("25").toString()), copy.toString(), "status");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.lines())
                .singleElement()
                .asString()
                .contains("launcher/java.sh is missing", "install Muster again");
    }

    @Tag("integration")
    @Test
    void itEndsAsItsProgramEnds() throws Exception {
        Path jdk = jdk("25");
        Script.write(jdk.resolve("bin/java"), "#!/bin/sh\nexit 74\n");

        assertThat(run(jdk, Map.of(), "server").code()).isEqualTo(74);
    }

    @Tag("integration")
    @Test
    void signalOfHooksForRenewedCertificatesDoesNotEndANode() throws Exception {
        Path jdk = jdk("25");
        Script.write(jdk.resolve("bin/java"), "#!/bin/sh\nkill -HUP $$\necho runs\n");

        assertThat(run(jdk, Map.of(), "server").text()).isEqualTo("runs\n");
    }

    @Tag("integration")
    @Test
    void withoutAJdkItSaysWhatItLookedFor() throws Exception {
        assertThat(run(folder.resolve("none"), Map.of(), "status").text())
                .contains("no JDK 25 or newer found; looked in:")
                .contains(folder.resolve("none").toString());
    }

    private Result call(String... arguments) throws IOException, InterruptedException {
        return run(jdk("25.0.1"), Map.of(), arguments);
    }

    private Result run(Path jdk, Map<String, String> variables, String... arguments)
            throws IOException, InterruptedException {
        Map<String, String> all = new TreeMap<>(variables);
        all.put("JAVA_HOME", jdk.toString());
        String[] command = new String[arguments.length + 1];
        command[0] = LAUNCHER.toString();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        return Script.run(folder, all, command);
    }

    /** A JDK of this version that prints its arguments, one a line, and the options in place of a file of the launcher. */
    private Path jdk(String version) throws IOException {
        Path jdk = folder.resolve("jdk " + version);
        Script.write(jdk.resolve("bin/java"), """
                #!/bin/sh
                for word; do
                  case $word in @/*.options) grep '^[^#]' "${word#@}" ;; *) printf '%s\\n' "$word" ;; esac
                done
                """);
        Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        return jdk;
    }

    /** The artifacts on the class path that the JDK was called with. */
    private static List<String> jars(Result result) {
        List<String> lines = result.lines();
        List<Path> paths = Arrays.stream(lines.get(lines.indexOf("-cp") + 1).split(":", -1))
                .map(Path::of)
                .toList();
        assertThat(paths).allMatch(Files::isRegularFile);
        return paths.stream()
                .map(path -> path.getFileName().toString().replaceFirst("-[0-9].*", ""))
                .toList();
    }
}
