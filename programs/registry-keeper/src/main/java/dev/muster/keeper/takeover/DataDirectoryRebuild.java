// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.takeover;

import dev.muster.files.DurableFile;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.keeper.disk.TextChecksum;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.UntrustedJournal;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.NameRules;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.program.UnrecordedProcesses;
import dev.muster.keeper.unit.store.UnitFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a data directory from its old, untrusted entries. Everything that affects a decision is validated and
 * written to new files. Logs and bundles are moved, because they are large and processes write to the logs. Can be
 * repeated after a crash. Not thread-safe.
 *
 * <p>The wanted state, ports, registrations, grown sizes, incidents, logs and bundles stay. A process is adopted if it
 * runs as the default user; if its manifest names another user, it is restarted without a drain. A stored manifest is
 * replaced by the file in {@code --manifests}, so a changed file counts from the takeover on, even if its deployment
 * has failed. Without a valid file, the unit is {@code invalid} and its process is left alone. A running deployment or
 * replacement ends, and the process that does not serve is stopped. Links, special files, files of other users or with
 * a hard link, thread dumps and all else stay in {@code DATA/takeover-ID}.
 *
 * <p>The keeper exits with 73 while a process holds {@code DATA/lock}. After a crash, the next start finds the file
 * {@code DATA.takeover} and completes the takeover.
 */
final class DataDirectoryRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryRebuild.class);
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_ENTRIES = 1_000;
    private static final int MAX_BUNDLES = 100;
    private static final int MAX_BUNDLE_FILES = 100;

    private final UntrustedDirectory old;
    private final Path data;
    private final UserProcesses processes;
    private final Map<String, Manifest> files = new TreeMap<>();
    private final Set<String> invalidFiles;
    private final Runnable afterStep;
    private final Instant now = Instant.now();

    DataDirectoryRebuild(UntrustedDirectory old, Path data, Account user, Manifests manifests, Runnable afterStep) {
        this.old = old;
        this.data = data;
        this.processes = new UserProcesses(user);
        this.invalidFiles = manifests.problems().keySet();
        this.afterStep = afterStep;
        manifests.units().forEach(manifest -> files.put(manifest.unit(), manifest));
    }

    /** {@code bundles} is the name of the archive, if that is in the data directory. */
    void run(Optional<Path> bundles) throws IOException {
        journal();
        Optional<UntrustedDirectory> states = old.enter("units");
        if (states.isPresent()) {
            units(states.get());
        }
        if (bundles.isPresent()) {
            bundles(bundles.get().toString());
        }
    }

    private void journal() throws IOException {
        // Validate the journal name: it is the prefix of each process marker, and the keeper signals marked processes.
        Optional<String> name = text(old, "journal-name")
                .filter(text -> text.matches("[0-9a-f]{8}"))
                .filter(processes::ownsAllWithMarksOf);
        Files.deleteIfExists(data.resolve("journal-name"));
        if (name.isPresent()) {
            ChecksummedFile.replace(data.resolve("journal-name"), name.get());
        }
        Optional<String> sent = text(old, "incidents.sent").filter(text -> text.matches("[0-9]{1,12}"));
        if (sent.isPresent()) {
            ChecksummedFile.replace(data.resolve("incidents.sent"), sent.get());
        }
        UntrustedJournal journal = new UntrustedJournal();
        for (String file : List.of("incidents.old", "incidents.log")) {
            Optional<byte[]> lines = old.read(file, MAX_FILE_BYTES);
            if (lines.isPresent()) {
                DurableFile.replace(data.resolve(file), journal.wellFormed(lines.get()));
                afterStep.run();
            }
        }
    }

    private void units(UntrustedDirectory states) throws IOException {
        Path directory = create(data.resolve("units"));
        Path logs = create(data.resolve("logs"));
        // Start with the units that have a manifest, so that forged files cannot push them beyond the entry limit.
        Set<String> units = new TreeSet<>(files.keySet());
        states.names(name -> name.endsWith(UnitFile.ENDING), MAX_ENTRIES).stream()
                .map(name -> name.substring(0, name.length() - UnitFile.ENDING.length()))
                .filter(NameRules::isName)
                .forEach(units::add);
        List<String> notes = states.names(name -> name.contains(UnrecordedProcesses.NOTE), MAX_ENTRIES);
        for (String unit : units) {
            Optional<Manifest> file = Optional.ofNullable(files.get(unit));
            boolean isOfUser = file.map(processes::isUserOf).orElse(true);
            for (String note : notes) {
                Optional<ProcessId> id = UnrecordedProcesses.noted(unit, note).filter(processes::owns);
                if (id.isPresent()) {
                    noteForStop(directory, unit, id.get());
                }
            }
            if (state(states, unit, file, isOfUser, directory) && isOfUser) {
                logs(unit, logs);
                for (Manifest.Route route : file.map(Manifest::routes).orElse(List.of())) {
                    route(unit, route);
                }
            }
            afterStep.run();
        }
        DurableFile.syncFolder(directory);
        DurableFile.syncFolder(logs);
    }

    /** Validates and rewrites the state file of a unit. Returns whether the unit has a state file now. */
    private boolean state(
            UntrustedDirectory states, String unit, Optional<Manifest> file, boolean isOfUser, Path directory)
            throws IOException {
        Path target = directory.resolve(unit + UnitFile.ENDING);
        Optional<byte[]> bytes = states.read(unit + UnitFile.ENDING, MAX_FILE_BYTES);
        if (bytes.isEmpty()) {
            return false;
        }
        boolean isDefined = file.isPresent()
                || invalidFiles.contains(unit)
                || invalidFiles.contains(unit.replaceFirst("-[0-9]+$", ""));
        Optional<CheckedState> state = verified(bytes.get())
                .flatMap(json -> new UnitStateSanitizer(file, isOfUser, processes, now).check(json));
        if (!isDefined && state.filter(CheckedState::hasProcess).isEmpty()) {
            // Drop the state, because a later unit with that name would inherit it.
            LOG.warn("the takeover drops the state of {}, which has no manifest and no process", unit);
            return false;
        }
        if (state.isEmpty()) {
            // The old state is invalid. Write a deliberately damaged file, so that the unit is not started until an
            // operator acts, because its process may still run.
            DurableFile.replace(target, "damaged before the takeover\n".getBytes(StandardCharsets.UTF_8));
            return true;
        }
        for (ProcessId id : state.get().surplus()) {
            noteForStop(directory, unit, id);
        }
        state.get().warnings().forEach(warning -> LOG.warn("{}: {}", unit, warning));
        ChecksummedFile.replace(target, state.get().json());
        return true;
    }

    private static void noteForStop(Path directory, String unit, ProcessId id) throws IOException {
        Files.write(directory.resolve(UnrecordedProcesses.noteOf(unit, id)), new byte[0]);
    }

    /** Moves the logs of a unit. They stay owned by the user, because its processes reopen them as /dev/stderr. */
    private void logs(String unit, Path directory) throws IOException {
        Optional<UntrustedDirectory> logs = old.enter("logs");
        Optional<UntrustedDirectory> links = old.enter("log-links");
        for (String ending : List.of(".log", ".log.1", "+2.log", "+2.log.1", "+failed.log")) {
            if (links.isPresent()) {
                links.get().unlink(unit + ending);
            }
            if (logs.isPresent() && logs.get().move(unit + ending, directory)) {
                afterStep.run();
            }
        }
    }

    /**
     * Keeps the saved copy of a route only if it equals the proxy's file, because root would write the copy to that
     * file.
     */
    private void route(String unit, Manifest.Route route) throws IOException {
        Optional<UntrustedDirectory> routes = old.enter("routes");
        Optional<UntrustedDirectory> copies = routes.isPresent() ? routes.get().enter(unit) : Optional.empty();
        Optional<String> text = copies.isPresent() ? text(copies.get(), route.name()) : Optional.empty();
        if (text.isPresent() && hasContent(route.file(), text.get().getBytes(StandardCharsets.UTF_8))) {
            Path copy = create(data.resolve("routes").resolve(unit)).resolve(route.name());
            ChecksummedFile.replace(copy, text.get());
            Files.setLastModifiedTime(
                    copy, Collections.min(List.of(copies.orElseThrow().modified(route.name()), FileTime.from(now))));
        }
    }

    private static boolean hasContent(Path file, byte[] content) {
        try {
            return Arrays.equals(content, UntrustedFiles.readForUnit(file, content.length + 1));
        } catch (IOException missingOrRedirected) {
            return false;
        }
    }

    /**
     * Moves the bundles of the archive. Skips those that are dated in the future: they would count as the newest, and
     * cause all bundles written afterwards to be evicted.
     */
    private void bundles(String name) throws IOException {
        Optional<UntrustedDirectory> archive = old.enter(name);
        if (archive.isEmpty()) {
            return;
        }
        Path root = create(data.resolve(name));
        for (String bundle : archive.get()
                .names(each -> IncidentArchive.timeOf(each).filter(now::isAfter).isPresent(), MAX_BUNDLES)) {
            Optional<UntrustedDirectory> from = archive.get().enter(bundle);
            if (from.isPresent()) {
                bundle(from.get(), create(root.resolve(bundle)));
            }
        }
        DurableFile.syncFolder(root);
    }

    private void bundle(UntrustedDirectory from, Path to) throws IOException {
        for (String file : from.names(each -> each.matches("[A-Za-z0-9][A-Za-z0-9._-]*"), MAX_BUNDLE_FILES)) {
            if (from.move(file, to)) {
                afterStep.run();
            }
        }
        // This includes the files that were moved before a crash.
        try (DirectoryStream<Path> moved = Files.newDirectoryStream(to)) {
            for (Path file : moved) {
                UntrustedDirectory.seize(file);
            }
        }
        DurableFile.syncFolder(to);
    }

    private static Optional<String> text(UntrustedDirectory directory, String name) throws IOException {
        return directory.read(name, MAX_FILE_BYTES).flatMap(DataDirectoryRebuild::verified);
    }

    private static Optional<String> verified(byte[] bytes) {
        return TextChecksum.verify(new String(bytes, StandardCharsets.UTF_8));
    }

    private static Path create(Path directory) throws IOException {
        return Files.createDirectories(directory, UntrustedDirectory.ROOT_ONLY);
    }
}
