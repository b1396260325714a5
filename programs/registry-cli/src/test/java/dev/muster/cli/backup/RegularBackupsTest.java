// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.FakeMuster;
import dev.muster.cli.FakeRegistration;
import dev.muster.cli.SampleBackup;
import dev.muster.cli.Shell;
import dev.muster.cli.Shell.Run;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.GlobalOptions;
import dev.muster.cli.output.Console;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.Position;
import dev.muster.client.Registration.State;
import dev.muster.support.Jvm;
import dev.muster.sync.backup.RegularBackups;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class RegularBackupsTest {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final long OTHER_EPOCH = 8;

    @TempDir
    private Path root;

    private final Shell shell = new Shell();
    private Path folder = Path.of("");
    private CompletableFuture<Run> running = CompletableFuture.completedFuture(new Run(0, "", ""));

    @BeforeEach
    void makeFolder() throws IOException {
        folder = Files.createDirectory(root.resolve("backups"));
        shell.muster.backup = SampleBackup.bytes();
    }

    @AfterEach
    void stop() {
        shell.stop.request();
        running.join();
    }

    @Tag("integration")
    @Test
    void aBackupIsSavedAndReportedAndTheOldestIsDeleted() throws IOException {
        save("2026-01-01T000000Z");
        Path newer = save("2026-01-02T000000Z");
        Path foreign = Files.writeString(folder.resolve("notes"), "mine");

        run("--keep", "2");

        InstanceUpdate good = awaitReport(InstanceStatus.UP);
        assertThat(metadata(good)).containsEntry("revision", "1").doesNotContainKey("problem");
        assertThat(Instant.parse(metadata(good).get("last-good")))
                .isAfter(Instant.now().minusSeconds(60));
        assertThat(shell.muster.registration.join().instance().metadata())
                .containsEntry("folder", folder.toString())
                .containsEntry("interval", "PT24H");
        assertThat(files()).hasSize(3).contains(newer, foreign);
        shell.stop.request();
        assertThat(running.join().exitCode()).isZero();
        assertThat(running.join().data())
                .startsWith("saved " + folder + "/muster-")
                .hasLineCount(1);
        assertThat(shell.muster.registration.join().closed).isTrue();
    }

    @Tag("integration")
    @Test
    void afterAStartNothingIsSavedBeforeItIsDue() throws IOException {
        Path young = save(name(Instant.now().minusSeconds(3600)));

        run("--every", "24h");

        awaitReport(InstanceStatus.UP);
        assertThat(shell.muster.asked).doesNotContain(Consistency.LINEARIZABLE);
        assertThat(files()).containsExactly(young);
    }

    @Tag("integration")
    @Test
    void aBackupWithATimeInTheFutureDoesNotReplaceTheNewOne() throws IOException {
        Path old = save("2026-01-01T000000Z");
        Path future = save(name(Instant.now().plus(Duration.ofDays(2000))));

        run("--keep", "1");

        Instant saved = Instant.parse(metadata(awaitReport(InstanceStatus.UP)).get("last-good"));
        assertThat(files())
                .containsExactlyInAnyOrder(folder.resolve("muster-" + name(saved) + ".backup"), future)
                .doesNotContain(old);
    }

    /** After a clock was set back, it reaches the time of a backup that is older than those with earlier names. */
    @Tag("integration")
    @Test
    void onlyANewBackupReplacesOthers() throws IOException {
        Path earlier = save(name(Instant.now().minusSeconds(7200)));
        Path later = save(name(Instant.now().minusSeconds(3600)));

        run("--keep", "1");

        awaitReport(InstanceStatus.UP);
        assertThat(files()).containsExactlyInAnyOrder(earlier, later);
    }

    /** The same holds on the first day after a restore, which also starts another epoch. */
    @Tag("integration")
    @Test
    void backupsOfAnotherClusterAreNeitherReportedNorDeleted() throws IOException {
        Path own = save("2026-01-01T000000Z");
        Path oldForeign = saveForeign("2025-01-01T000000Z");
        Path youngForeign = saveForeign(name(Instant.now().minusSeconds(3600)));

        run("--keep", "1");

        Map<String, String> report = metadata(awaitReport(InstanceStatus.UP));
        assertThat(files())
                .containsExactlyInAnyOrder(oldForeign, youngForeign, lastGood(report))
                .doesNotContain(own);
        assertThat(report).containsEntry("foreign", "2");
        assertThat(shell.messages.toString())
                .contains("warning: " + folder + ": 2 backups of another cluster or epoch");
    }

    @Tag("integration")
    @Test
    void aClusterThatReplacesTheFormerOneIsSavedAtOnce() throws IOException {
        run("--keep", "1");
        Path former = lastGood(metadata(awaitReport(InstanceStatus.UP)));

        shell.muster.backup = SampleBackup.bytes(OTHER_EPOCH);
        shell.muster.lookup = new LookupResult(new Position(OTHER_EPOCH, 1, 1), Duration.ZERO, List.of(), false, 0, 0);
        shell.muster.registration.join().become(State.REGISTERED);

        await().atMost(INTERVAL)
                .until(() -> metadata(awaitReport(InstanceStatus.UP)).containsKey("foreign"));
        Path next = lastGood(metadata(awaitReport(InstanceStatus.UP)));
        assertThat(files()).containsExactlyInAnyOrder(former, next);
        assertThat(former).hasBinaryContent(SampleBackup.bytes());
        assertThat(next).hasBinaryContent(SampleBackup.bytes(OTHER_EPOCH));
    }

    @Tag("integration")
    @Test
    void aClusterThatCannotBeSavedHasNoGoodBackupOfTheFormerOne() {
        run();
        awaitReport(InstanceStatus.UP);

        shell.muster.backup = new byte[] {1};
        shell.muster.lookup = new LookupResult(new Position(OTHER_EPOCH, 1, 1), Duration.ZERO, List.of(), false, 0, 0);
        shell.muster.registration.join().become(State.REGISTERED);

        await().atMost(INTERVAL)
                .until(() -> metadata(last(shell.muster.registration.join())).containsKey("problem"));
        assertThat(metadata(awaitReport(InstanceStatus.DOWN))).doesNotContainKeys("last-good", "revision");
    }

    @Tag("integration")
    @Test
    void theLastGoodBackupIsRegisteredWithoutALease() {
        run();

        Map<String, String> reported = metadata(awaitReport(InstanceStatus.UP));

        assertThat(List.copyOf(shell.muster.asked))
                .filteredOn(Change.class::isInstance)
                .last()
                .isInstanceOfSatisfying(Change.Register.class, last -> {
                    assertThat(last.instance().id())
                            .isEqualTo(
                                    shell.muster.registration.join().instance().id() + "-last");
                    assertThat(last.instance().metadata()).isEqualTo(reported).containsKeys("interval", "last-good");
                });
    }

    /** Counts rounds instead of seconds: one starts in each interval, and the first one after the damage has to report it. */
    @Tag("integration")
    @Test
    void damageBetweenTwoRoundsIsReportedByTheNextOne() throws IOException {
        run("--every", "1s");
        awaitReport(InstanceStatus.UP);
        List<InstanceUpdate> reports = shell.muster.registration.join().updates;

        Files.writeString(folder.resolve("muster-2026-01-01T000000Z.backup"), "damaged");
        int before = reports.size();

        // The first report can come from a round that was already running.
        await().atMost(LONGEST_WAIT).until(() -> reports.size() > before + 1);
        assertThat(metadata(reports.get(before + 1)).get("problem")).contains("not a complete backup");
    }

    @Tag("integration")
    @Test
    void theNextBackupIsSavedAfterTheInterval() {
        run("--every", "1s");

        await().atMost(LONGEST_WAIT)
                .until(() -> files().stream()
                                .filter(file -> file.toString().endsWith(".backup"))
                                .count()
                        >= 2);
    }

    @Tag("integration")
    @Test
    void aBackupThatWasDamagedLaterIsReportedUntilItIsRemoved() throws IOException {
        save("2025-12-31T000000Z");
        Path damaged = save("2026-01-01T000000Z");
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[40] ^= 1;
        Files.write(damaged, bytes);

        run("--every", INTERVAL.toSeconds() + "s", "--keep", "1");

        assertThat(metadata(firstReport()).get("problem"))
                .startsWith(damaged + ": not a complete backup")
                .contains("offset 12");
        assertThat(files()).as("a new one, and nothing deleted").hasSizeGreaterThanOrEqualTo(3);
        Files.delete(damaged);
        awaitReport(InstanceStatus.UP);
        await().atMost(LONGEST_WAIT).until(() -> files().size() == 1);
    }

    @Tag("integration")
    @Test
    void aMissingPermissionIsReportedUntilItIsGranted() {
        shell.muster.refusal = FakeMuster.refused(Reason.PERMISSION_DENIED, "backup lacks the permission BACKUP");

        run("--every", INTERVAL.toSeconds() + "s");

        assertThat(metadata(firstReport()))
                .containsEntry("problem", "backup lacks the permission BACKUP [PERMISSION_DENIED]")
                .doesNotContainKey("last-good");
        shell.muster.refusal = null;
        awaitReport(InstanceStatus.UP);
    }

    @Tag("integration")
    @Test
    void aFolderThatIsNotMountedIsReportedUntilItIs() throws IOException {
        Files.delete(folder);

        run("--every", INTERVAL.toSeconds() + "s");

        assertThat(metadata(firstReport()).get("problem")).isEqualTo(folder + ": there is no such file or folder");
        Files.createDirectory(folder);
        awaitReport(InstanceStatus.UP);
    }

    /** A limit for the size of files stands for the full disk, because it needs no root. */
    @Tag("system")
    @Test
    void aFullDiskIsReported() throws IOException {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -f 0; exec \"$@\"",
                        "sh",
                        Jvm.JAVA,
                        "-XX:-UsePerfData",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RunningBackups.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            // The end of the process ends a read.
            var _ = CompletableFuture.runAsync(
                    process::destroyForcibly,
                    CompletableFuture.delayedExecutor(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS));
            assertThat(output.readLine()).endsWith(" failed, next attempt in 10 s: File too large");
            assertThat(files()).isEmpty();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs {@code muster backup run} with its argument, against a registry that always answers. */
    static final class RunningBackups {
        private RunningBackups() {}

        public static void main(String[] arguments) throws IOException {
            Shell shell = new Shell();
            shell.muster.backup = SampleBackup.bytes();
            PrintWriter out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
            shell.run(new Console(out, out), "backup", "run", arguments[0]);
        }
    }

    @Tag("integration")
    @Test
    void aProgramThatFailsIsReportedAndGetsTheBackupAgain() throws IOException {
        Path program = program("[ -e " + root + "/mounted ] || exit 9; cp \"$1\" " + root + "/mounted");

        run("--every", "20s", "--then", program.toString());

        assertThat(metadata(awaitReport(InstanceStatus.DOWN)))
                .containsKey("last-good")
                .extractingByKey("problem")
                .asString()
                .startsWith("--then " + program + ": ended with 9");
        Files.createFile(root.resolve("mounted"));
        awaitReport(InstanceStatus.UP);
        assertThat(root.resolve("mounted")).hasBinaryContent(SampleBackup.bytes());
        assertThat(files()).hasSize(1);
    }

    @Tag("integration")
    @Test
    void aProgramThatHangsIsKilledAndReported() throws IOException {
        run("--every", "1s", "--then", program("sleep 1000").toString());

        assertThat(metadata(firstReport()).get("problem")).contains("killed", "1.0s");
    }

    @Tag("integration")
    @Test
    void aDiskThatHangsIsReportedUntilItContinues() {
        shell.muster.disk = new CompletableFuture<>();
        Context context = new Context(
                new GlobalOptions(),
                shell.environment,
                new Console(new PrintWriter(shell.data), new PrintWriter(shell.messages)),
                shell.muster::connect,
                shell.stop,
                System::nanoTime);
        running = CompletableFuture.supplyAsync(() -> {
            boolean stopped = RegularBackups.run(
                    new DaemonOutput(context),
                    shell.muster,
                    folder,
                    new BackupOptions().plan(),
                    Duration.ofMillis(100));
            return new Run(stopped ? 0 : 1, "", "");
        });

        assertThat(metadata(awaitReport(InstanceStatus.DOWN)).get("problem"))
                .startsWith("the backup still runs after 100ms");
        shell.muster.disk.complete(null);
        awaitReport(InstanceStatus.UP);
    }

    @Tag("integration")
    @Test
    void whatAKilledProcessHasLeftIsDeleted() throws IOException {
        Files.createDirectory(folder.resolve(".muster-trial-restore"));
        Files.writeString(folder.resolve(".muster-2026-01-01T000000Z.backup.new"), "half of a ba");

        run();

        awaitReport(InstanceStatus.UP);
        assertThat(files()).singleElement().asString().endsWith("Z.backup");
    }

    @Tag("integration")
    @Test
    void anotherProcessForTheSameFolderReplacesThisOne() {
        run();
        awaitReport(InstanceStatus.UP);

        shell.muster.registration.join().become(State.FENCED);

        assertThat(running.join().exitCode()).isEqualTo(ExitCode.REFUSED.number());
        assertThat(running.join().messages()).contains("another 'muster backup run'");
    }

    @Tag("integration")
    @Test
    void invalidOptionsAreRefusedAtOnce() {
        for (List<String> options :
                List.of(List.of("--every", "10ms"), List.of("--keep", "0"), List.of("--then", "nowhere/program"))) {
            List<String> command = new ArrayList<>(List.of("backup", "run", folder.toString()));
            command.addAll(options);
            Run run = shell.run(command.toArray(String[]::new));

            assertThat(run.exitCode()).isEqualTo(ExitCode.INVALID.number());
            assertThat(run.messages()).startsWith(options.get(0) + ": ").contains("expected: ");
        }
    }

    private void run(String... options) {
        List<String> command = new ArrayList<>(List.of("backup", "run", folder.toString()));
        command.addAll(List.of(options));
        running = CompletableFuture.supplyAsync(() -> shell.run(command.toArray(String[]::new)))
                .orTimeout(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Returns the first report, which has to be a problem and to arrive within one interval. */
    private InstanceUpdate firstReport() {
        List<InstanceUpdate> reports = shell.muster.registration.join().updates;
        await().pollInterval(Duration.ofMillis(20)).atMost(INTERVAL).until(() -> !reports.isEmpty());
        assertThat(reports.get(0).status()).contains(InstanceStatus.DOWN);
        return reports.get(0);
    }

    /** Waits until the last report has this status. */
    private InstanceUpdate awaitReport(InstanceStatus status) {
        FakeRegistration registration = shell.muster.registration.join();
        await().pollInterval(Duration.ofMillis(20))
                .atMost(LONGEST_WAIT)
                .until(() -> !registration.updates.isEmpty()
                        && last(registration).status().orElseThrow() == status);
        return last(registration);
    }

    private static InstanceUpdate last(FakeRegistration registration) {
        return registration.updates.get(registration.updates.size() - 1);
    }

    private static Map<String, String> metadata(InstanceUpdate report) {
        return report.metadata().orElseThrow();
    }

    private Path save(String time) throws IOException {
        return Files.write(folder.resolve("muster-" + time + ".backup"), shell.muster.backup);
    }

    private Path saveForeign(String time) throws IOException {
        return Files.write(save(time), SampleBackup.bytes(OTHER_EPOCH));
    }

    private Path lastGood(Map<String, String> report) {
        return folder.resolve("muster-" + name(Instant.parse(report.get("last-good"))) + ".backup");
    }

    private static String name(Instant time) {
        return time.toString().replaceAll("(\\d\\d):(\\d\\d):(\\d\\d).*", "$1$2$3Z");
    }

    private Path program(String script) throws IOException {
        Path program = Files.writeString(root.resolve("program"), "#!/bin/sh\n" + script + "\n");
        return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    private List<Path> files() throws IOException {
        try (var files = Files.list(folder)) {
            return files.toList();
        }
    }
}
