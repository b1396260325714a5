// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.config.TextFile;
import dev.muster.config.YamlDocument;
import dev.muster.config.system.BackupNames;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The units of the keeper that save backups. */
public record BackupUnits(LocalHost host) {
    private static final String DAILY = "registry-backup";
    private static final int BASE64_LINE_CHARS = 32_768;
    private static final long RESTART_SECONDS = 60;
    private static final long FOLLOW_SECONDS = 30;
    /**
     * How long to wait after a restarted {@code backup follow} is up. Nodes with a standby site look for that backup
     * every 10 s, and warn until they have seen it again.
     */
    private static final long FOLLOW_NOTICE_SECONDS = 11;

    /**
     * A unit that saves backups. {@code isRegular} is true if it runs {@code backup run}, and false for
     * {@code backup follow}.
     */
    record Unit(String name, boolean isRegular, String directory) {}

    List<Unit> all() throws IOException {
        List<Unit> units = new ArrayList<>();
        for (ManifestOnHost file : ManifestOnHost.all(host)) {
            List<String> words = file.musterArguments();
            if (words.size() > 2
                    && words.get(0).equals("backup")
                    && words.get(1).matches("run|follow")) {
                units.add(new Unit(file.unit(), words.get(1).equals("run"), words.get(2)));
            }
        }
        return units;
    }

    /** Starts the daily backups unless they run, and waits for the first one. */
    public void schedule(long seconds) throws IOException {
        Path directory = host.path(HostFile.BACKUPS);
        Path manifest = ManifestOnHost.pathOf(host, DAILY);
        if (!host.accounts().owns(Ownership.BACKUPS, directory)) {
            new DirectoryHandover(host).give(directory, Ownership.BACKUPS);
        }
        if (!Files.exists(manifest)) {
            YamlDocument example = YamlDocument.parse(
                    TextFile.read(host.installation().programs().resolve("conf/keeper/" + DAILY + ".yaml.example")));
            host.files()
                    .put(
                            manifest,
                            OwnedFiles.PUBLIC,
                            (host.system().has(HostFile.BACKUP_CERTIFICATE) ? example : example.with("environment", ""))
                                    .text());
            host.keeper().offer(manifest);
        }
        host.keeper().startUnlessItHasRead(manifest);
        // A file alone proves nothing: it can be the backup of a former cluster.
        if (!host.await(
                seconds, () -> !OwnedFiles.list(directory, "muster-*.backup").isEmpty() && hasGoodBackup())) {
            var _ = host.muster()
                    .command("keeper", "logs", DAILY, "--lines", "10")
                    .exitCode(host.reply()::error);
            throw new RequestFailure("there is no good backup in " + directory + " after " + seconds + " s");
        }
    }

    /** Restarts the backup units, because the program of an older release may not understand the data of a newer one. A stopped unit stays stopped. */
    public void restart() throws IOException {
        Command.Result states =
                host.muster().command("keeper", "ps", "--write-out", "simple").result();
        if (states.code() != 0 && states.lines().isEmpty()) {
            throw new RequestFailure(states.code(), "");
        }
        List<Unit> units = all();
        for (Unit unit : units) {
            if (states.rows().stream().anyMatch(cells -> cells.get(0).equals(unit.name()) && cells.contains("ready"))) {
                host.muster()
                        .command("keeper", "restart", "--no-wait", unit.name())
                        .run();
            }
        }
        if (units.stream().anyMatch(Unit::isRegular) && !host.await(RESTART_SECONDS, this::hasGoodBackup)) {
            host.reply().output("the backups have not succeeded since their restart; see: muster status");
        }
        if (!units.stream().allMatch(Unit::isRegular) && host.await(FOLLOW_SECONDS, () -> isUp(""))) {
            var _ = host.await(FOLLOW_NOTICE_SECONDS, () -> false);
        }
    }

    /** Prints the name and the size of the newest regular backup, if there is one. */
    public void printNewest() throws IOException {
        Optional<Path> newest = files().stream().max(Comparator.comparing(OwnedFiles::nameOf));
        if (newest.isPresent()) {
            host.reply().output(OwnedFiles.nameOf(newest.get()) + " " + Files.size(newest.get()));
        }
    }

    /**
     * Prints a regular backup in lines of Base64. The file is read as the owner of its directory and not as root,
     * because that user could replace it with a symbolic link.
     */
    public void printContent(String name) throws IOException {
        Path file = files().stream()
                .filter(each -> OwnedFiles.nameOf(each).equals(name))
                .findFirst()
                .orElseThrow(() -> new RequestFailure(name + " is gone"));
        String owner = Files.getOwner(Objects.requireNonNull(file.getParent())).getName();
        host.accounts()
                .as(owner, "base64", "--wrap=" + BASE64_LINE_CHARS, "--", file)
                .run();
    }

    private List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Unit unit : all()) {
            if (unit.isRegular()) {
                files.addAll(OwnedFiles.list(Path.of(unit.directory()), "muster-*Z{,.after-change}.backup"));
            }
        }
        return files;
    }

    /**
     * Whether the registry lists the regular backups of this host as good. Their instance id begins with the host name.
     */
    private boolean hasGoodBackup() throws IOException {
        return isUp(BackupNames.idPrefix(host.system().hostname()));
    }

    /** Whether a running process whose id has this prefix reports its backups as good. */
    private boolean isUp(String prefix) throws IOException {
        return host.muster().instancesOf("backup").stream()
                .anyMatch(cells -> cells.size() > 1
                        && cells.get(0).matches(prefix + "[0-9a-f]{8}")
                        && cells.get(1).equals("up"));
    }
}
