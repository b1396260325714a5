// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import static org.awaitility.Awaitility.await;

import dev.muster.config.VariableParser;
import dev.muster.files.DurableFile;
import dev.muster.host.control.Attribution;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.unit.Unit;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A host with a {@link VirtualKeeper}. Its units run {@code sleep}; time passes only while all their processes are asleep. */
final class VirtualHost implements AutoCloseable {
    /** A process of a unit, as the kernel shows it. */
    record Program(ProcessHandle handle, Map<String, String> variables) {}

    private static final Pattern ASLEEP = Pattern.compile("(?s)Name:\\s+sleep\\n.*State:\\s+S .*ShdPnd:\\s+0+\\n.*");

    final Path directory;
    VirtualKeeper keeper;
    String name = "alpha";

    private final List<ProcessHandle> foreign =
            ProcessHandle.current().children().toList();
    private final Processes processes = new Processes();
    private List<Program> programs = List.of();
    private int boots;

    VirtualHost(Path directory) {
        this.directory = directory;
    }

    Path write(String file, String... lines) throws IOException {
        Path path = directory.resolve(file);
        Files.setPosixFilePermissions(
                Files.createDirectories(path.getParent()), PosixFilePermissions.fromString("rwx------"));
        Files.writeString(path, String.join("\n", lines).replace("DIR", directory.toString()) + "\n");
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    }

    Path define(String unit, String... lines) throws IOException {
        return write("manifests/" + unit + ".yaml", lines);
    }

    /** Creates the program {@code RELEASE/sleep}. */
    void install(String release) throws IOException {
        Path program = Files.createDirectories(directory.resolve(release)).resolve("sleep");
        if (Files.notExists(program)) {
            Files.createSymbolicLink(program, Path.of("/bin/sleep"));
        }
    }

    void delete(String file) throws IOException {
        DurableFile.deleteFolder(directory.resolve(file));
    }

    /** A directory in the place of the temporary file makes each write of the state fail, even for root. */
    void failWrites(String unit, boolean fail) throws IOException {
        String temporary = "data/units/." + unit + ".state.new";
        if (fail) {
            write(temporary + "/obstacle");
        } else {
            delete(temporary);
        }
    }

    /** Removes the empty files that name unrecorded processes, as if the disk had refused them too. */
    void loseNotes() throws IOException {
        try (DirectoryStream<Path> notes =
                Files.newDirectoryStream(directory.resolve("data/units"), "*+unrecorded+*")) {
            for (Path note : notes) {
                Files.delete(note);
            }
        }
    }

    /** Kills the present keeper, if there is one, and starts the next one. */
    void startKeeper() throws IOException {
        Instant now = keeper == null ? Instant.ofEpochSecond(1_000) : keeper.now;
        if (keeper != null) {
            keeper.close();
        }
        settle();
        keeper =
                new VirtualKeeper(directory.resolve("manifests"), directory.resolve("data"), name, "boot" + boots, now);
        settle();
    }

    void reboot() throws IOException {
        children().forEach(ProcessHandle::destroyForcibly);
        boots++;
        startKeeper();
    }

    void run(int seconds) throws IOException {
        for (int second = 0; second < seconds; second++) {
            keeper.tick();
            settle();
            if (keeper.isKilled()) {
                startKeeper();
            }
        }
    }

    /** Begins to apply one file. Returns false if the file is refused. */
    boolean apply(String manifest) throws IOException {
        Manifests defined = Manifests.read(directory.resolve("manifests"), name);
        List<Target> targets = new ArrayList<>();
        for (Manifest file : defined.units()) {
            if (file.name().equals(manifest)) {
                targets.add(new Target(file, VariableParser.digest(EnvironmentFile.read(file.launch())), false));
            }
        }
        if (!targets.isEmpty()) {
            Plan plan = Plan.of(keeper.units, targets, defined, Plan.Removal.SURPLUS_COPIES);
            var unused = keeper.operations.add(
                    new Rollout(keeper.units, defined, plan, false, Attribution.NONE, keeper.now));
        }
        return !targets.isEmpty();
    }

    void crash(String unit) {
        programsOf(unit).stream()
                .findFirst()
                .ifPresent(program -> program.handle().destroyForcibly());
        settle();
    }

    Unit unit(String unit) {
        return keeper.units.find(unit).orElseThrow(() -> new AssertionError(unit + " is not supervised"));
    }

    List<Program> programsOf(String unit) {
        return programs.stream()
                .filter(program -> unit.equals(program.variables().get("MUSTER_UNIT")))
                .toList();
    }

    List<String> incidents() {
        return keeper.journal.newest(1_000, each -> true).stream()
                .map(incident -> incident.type() + " " + incident.text())
                .toList();
    }

    private void settle() {
        List<ProcessHandle> children = await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(this::children, all -> all.stream().allMatch(VirtualHost::isAsleep));
        programs = children.stream()
                .flatMap(child ->
                        processes.find(child.pid()).map(id -> new Program(child, processes.environment(id))).stream())
                .toList();
    }

    private List<ProcessHandle> children() {
        return ProcessHandle.current()
                .children()
                .filter(child -> !foreign.contains(child))
                .toList();
    }

    private static boolean isAsleep(ProcessHandle process) {
        try {
            return ASLEEP.matcher(Files.readString(Path.of("/proc/" + process.pid() + "/status")))
                    .matches();
        } catch (IOException exited) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        children().forEach(ProcessHandle::destroyForcibly);
        if (keeper != null) {
            keeper.close();
        }
    }
}
