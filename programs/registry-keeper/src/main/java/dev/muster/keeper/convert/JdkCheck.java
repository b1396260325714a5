// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.process.Account;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests that keeper, node and backups will find a JDK. It runs the launcher with the user and the variables of each, because these
 * differ from those of an ssh session, and decide which JDKs the launcher accepts. Not thread-safe.
 */
final class JdkCheck {
    private static final int TIMEOUT_SECONDS = 120;
    private static final int MAX_OUTPUT_BYTES = 2_000;

    private final Layout layout;
    private final KeeperStartupConfig start;
    private final ConversionReport report;
    private final Set<List<String>> tested = new HashSet<>();

    JdkCheck(Layout layout, KeeperStartupConfig start, ConversionReport report) {
        this.layout = layout;
        this.start = start;
        this.report = report;
    }

    /**
     * Tests the launcher as this user with the keeper's variables. This runs the programs that those variables name.
     */
    void testKeeper(String user) {
        test("the keeper", user, start.variable("JAVA_HOME"), keeperPath());
    }

    /**
     * Tests the launcher for each node and backup unit. A unit inherits the keeper's PATH, but not its JAVA_HOME. A
     * host without manifests is tested for its future node.
     */
    void testUnits(List<UnitToConvert> units) {
        if (units.isEmpty()) {
            test("a unit", defaultUser(), Optional.empty(), keeperPath());
        }
        for (UnitToConvert unit : units) {
            if (unit.manifest().isRegistryNode() || unit.call().isBackup()) {
                Map<String, String> variables = unit.call().variables();
                test(
                        "unit " + unit.manifest().unit(),
                        userOf(unit),
                        Optional.ofNullable(variables.get("JAVA_HOME")),
                        variables.getOrDefault("PATH", keeperPath()));
            }
        }
    }

    /**
     * Warns about the installed JDKs that the launcher skips because a user other than root can change them. The launcher may use an
     * older JDK in their place.
     */
    void noteSkippedJdks() {
        for (String directory : List.of("usr/lib/jvm", "opt")) {
            try (Stream<Path> entries = Files.list(layout.root().resolve(directory))) {
                entries.filter(home -> Files.isRegularFile(home.resolve("lib/modules")))
                        .forEach(home -> NonRootWriteCheck.ofJdk(home)
                                .ifPresent(reason -> report.note("warning: the search for a JDK skips " + home
                                        + ", because " + reason + "; " + NonRootWriteCheck.remedyForJdk(home))));
            } catch (IOException noDirectory) {
                // The launcher finds no JDK there either.
            }
        }
    }

    /**
     * Returns the user as which the launcher is tested for a unit. The manifest's {@code user} applies only if nobody but root can
     * change the manifest file, because the test runs the programs that the manifest's variables name.
     */
    private String userOf(UnitToConvert unit) {
        return unit.manifest()
                .launch()
                .user()
                .filter(user ->
                        start.isRoot() && NonRootWriteCheck.of(unit.file()).isEmpty())
                .orElse(defaultUser());
    }

    private String defaultUser() {
        return start.isRoot() ? layout.services() : start.user();
    }

    private String keeperPath() {
        return start.variable("PATH").orElse(KeeperStartupConfig.SYSTEM_PATH);
    }

    private void test(String program, String user, Optional<String> javaHome, String path) {
        try {
            List<String> command = new ArrayList<>(Account.named(user).commandPrefix());
            command.addAll(List.of("/usr/bin/env", "-i", "PATH=" + path, "JAVA_HOME=" + javaHome.orElse("")));
            command.addAll(List.of(layout.programs().resolve("bin/muster").toString(), "version"));
            if (tested.add(command)) {
                run(command);
            }
        } catch (IOException e) {
            report.problem(program + " could not start as user " + user + ": " + e.getMessage());
        }
    }

    /**
     * Runs a command, and throws with its output if it fails. The output goes to a file, because a process that
     * outlives the command could keep a pipe open.
     */
    private static void run(List<String> command) throws IOException {
        Path output = Files.createTempFile("muster-jdk", null);
        try {
            Process launcher = new ProcessBuilder(command)
                    .directory(new File("/"))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!launcher.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                launcher.destroyForcibly();
                throw new IOException("'muster version' has not ended within " + TIMEOUT_SECONDS + " s");
            }
            if (launcher.exitValue() != 0) {
                try (var text = Files.newInputStream(output)) {
                    throw new IOException(new String(text.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8)
                            .strip()
                            .replaceAll("\\s+", " "));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            Files.delete(output);
        }
    }
}
