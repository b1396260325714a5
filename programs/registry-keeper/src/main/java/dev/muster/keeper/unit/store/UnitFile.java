// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.store;

import com.google.gson.Gson;
import dev.muster.config.FileProblem;
import dev.muster.keeper.disk.ChecksummedFile;
import dev.muster.keeper.disk.DamagedFileException;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.deployment.Deployment;
import dev.muster.keeper.unit.healing.MemoryRecord;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.keeper.unit.replacement.UnitProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with the persistent state of one unit. Replaced atomically. Not thread-safe. */
public final class UnitFile {
    public static final String ENDING = ".state";

    private static final Logger LOG = LoggerFactory.getLogger(UnitFile.class);
    private static final Gson JSON = new Gson();

    private final Path path;
    private Content content;
    private Optional<String> problem = Optional.empty();

    /**
     * The content of the file. Immutable.
     *
     * @param memo the state of the unit and of its serving process
     * @param ports the allocated ports, by endpoint name
     * @param claim the claim with which the serving process holds its registration; empty if there is none
     * @param slot 1 if the id of the instance ends with .2. Up to release 0.5.0, it also selects the log
     * @param second the other process during a replacement: the successor before the switch, the old process after it
     * @param growth the state of the memory healing, if there is any
     * @param details the details of the serving process. Releases up to 0.5.0 ignore this field and the following ones
     * @param replacement the running replacement
     * @param incidents the incidents of the last state change, which the journal may still lack
     * @param lifecycle the manifests and the running deployment
     */
    public record Content(
            UnitRecord memo,
            Map<String, Integer> ports,
            String claim,
            int slot,
            @Nullable ProcessRecord second,
            @Nullable MemoryRecord growth,
            ProcessRecord.@Nullable Details details,
            Replacement.@Nullable Stored replacement,
            @Nullable List<Incident> incidents,
            @Nullable Lifecycle lifecycle) {
        public static final Content NEW =
                new Content(UnitRecord.NEW, Map.of(), "", 0, null, null, null, null, null, null);

        public ProcessRecord serving() {
            return new ProcessRecord(
                    memo.starts(),
                    lifecycle == null ? slot : lifecycle.logSlot(),
                    memo.process(),
                    ports,
                    claim,
                    details);
        }

        public UnitProcesses.Stored processes() {
            return new UnitProcesses.Stored(
                    serving(),
                    memo.phase(),
                    second,
                    replacement,
                    Math.max(
                            lifecycle == null ? 0 : lifecycle.lastStart(),
                            deployment().map(Deployment.Stored::lastStart).orElse(0L)));
        }

        /**
         * Whether the instance id has the suffix {@code .2}. Up to release 0.5.0, each replacement changed the id, and
         * a unit keeps its last one.
         */
        public boolean hasSecondId() {
            return slot == 1;
        }

        public Optional<Deployment.Stored> deployment() {
            return Optional.ofNullable(lifecycle).map(Lifecycle::deployment);
        }

        public MemoryRecord memory() {
            return growth == null ? MemoryRecord.NONE : growth;
        }
    }

    /**
     * The manifests of a unit, and its running deployment. Immutable.
     *
     * @param logSlot the slot of the serving process; the second process has the other one
     * @param isRemoved whether the keeper forgets the unit when its process has ended
     * @param lastStart the number of the last start, also of a successor that has failed; 0 up to release 0.6.0
     */
    public record Lifecycle(
            UnitManifests.@Nullable Stored manifests,
            Deployment.@Nullable Stored deployment,
            int logSlot,
            boolean isRemoved,
            long lastStart) {}

    private UnitFile(Path path, Content content) {
        this.path = path;
        this.content = content;
    }

    /**
     * Reads the file of a unit, or returns an initial state if there is none.
     *
     * @throws IOException if the file cannot be read or is damaged
     */
    public static UnitFile open(Path folder, String unit) throws IOException {
        Path path = folder.resolve(unit + ENDING);
        try {
            return new UnitFile(
                    path,
                    ChecksummedFile.read(path)
                            .map(json -> JSON.fromJson(json, Content.class))
                            .orElse(Content.NEW));
        } catch (DamagedFileException e) {
            throw new IOException(e.getMessage() + " (end the unit by hand, then remove the file)", e);
        }
    }

    /** The units that have a file. */
    public static List<String> unitsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(ENDING))
                    .map(name -> name.substring(0, name.length() - ENDING.length()))
                    .toList();
        }
    }

    /** The manifest that a unit had last; empty if it has no file, or one of a release up to 0.5.0. */
    public static Optional<Manifest> manifestOf(Path folder, String unit, String host, Optional<String> defaultUser) {
        return Optional.ofNullable(peek(folder, unit).lifecycle())
                .map(Lifecycle::manifests)
                .flatMap(stored -> stored.on(host).parse(unit, defaultUser));
    }

    /**
     * Whether the unit's state marks this manifest file as withheld: a deployment of the file has begun and has not
     * succeeded.
     */
    public static boolean withholds(Path folder, String unit, Manifest file) {
        return Optional.ofNullable(peek(folder, unit).lifecycle())
                .map(Lifecycle::manifests)
                .map(UnitManifests.Stored::withheld)
                .filter(source -> source.text().equals(file.source().text()))
                .isPresent();
    }

    /** Whether the previous keeper has begun to remove the unit. */
    public static boolean isRemoved(Path folder, String unit) {
        Lifecycle lifecycle = peek(folder, unit).lifecycle();
        return lifecycle != null && lifecycle.isRemoved();
    }

    /** The slot of the log that a unit had last. */
    public static int logSlotOf(Path folder, String unit) {
        return peek(folder, unit).serving().slot();
    }

    /** The process that served last. */
    public static Optional<ProcessId> processOf(Path folder, String unit) {
        return Optional.ofNullable(peek(folder, unit).memo().process());
    }

    /** The allocated ports of both processes of a unit. */
    public static Collection<Integer> portsOf(Path folder, String unit) {
        Content content = peek(folder, unit);
        return Stream.concat(Stream.of(content.serving()), Stream.ofNullable(content.second()))
                .flatMap(process -> process.ports().values().stream())
                .toList();
    }

    /**
     * Reads the content of a unit's file. Returns the initial state if the file is unreadable; {@link #open} reports
     * that error.
     */
    static Content peek(Path folder, String unit) {
        try {
            return open(folder, unit).content();
        } catch (IOException e) {
            return Content.NEW;
        }
    }

    public Content content() {
        return content;
    }

    /** Why the last content is not on the disk; empty if it is. */
    public Optional<String> problem() {
        return problem;
    }

    /**
     * Replaces the content durably. A failure is only logged and kept for {@link #problem}, because a unit has to run
     * even if the keeper's disk is full.
     */
    public void write(Content newContent) {
        if (newContent.equals(content) && problem.isEmpty()) {
            return;
        }
        try {
            ChecksummedFile.replace(path, JSON.toJson(newContent));
            content = newContent;
            problem.ifPresent(former -> LOG.info("{} is written again", path));
            problem = Optional.empty();
        } catch (IOException e) {
            String text = "its state cannot be written to " + path + ": " + FileProblem.reason(e);
            if (problem.isEmpty()) {
                LOG.error("a unit is supervised, but {}", text);
            }
            problem = Optional.of(text);
        }
    }
}
