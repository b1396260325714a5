// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.program;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.process.ProcessFamily;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.UnitUser;
import dev.muster.keeper.unit.context.KeeperContext;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the processes whose start the previous keeper could not store, so that a unit never runs twice. They are not adopted, because
 * their ports and their manifest are unknown.
 *
 * <p>Such a process is recognized by its marker variable, which has a higher start number than the stored ones. A
 * program that sets its process title erases that variable. So a keeper that cannot write the state file also creates a
 * note: an empty file with the process id in its name, which most full file systems still allow. Confined to the
 * keeper's event loop.
 *
 * <p>Such a process gets no drain, and its unit is then started again.
 */
public final class UnrecordedProcesses {
    /**
     * Separates the unit name from the process id in the name of a note, the empty file that identifies an unrecorded
     * process.
     */
    public static final String NOTE = "+unrecorded+";

    private static final Pattern PROCESS = Pattern.compile("(.+)\\+([0-9]{1,18})\\+([0-9]{1,18})");
    private static final Logger LOG = LoggerFactory.getLogger(UnrecordedProcesses.class);

    private final KeeperContext context;
    private final Path directory;
    private final String unit;
    private final Map<ProcessId, Path> notes = new HashMap<>();
    private final List<ProcessFamily> stopping = new ArrayList<>();
    private Instant killAt = Instant.MAX;

    /** Finds the empty files in whose names the previous keeper has recorded the processes that it could not store. */
    public UnrecordedProcesses(String unit, KeeperContext context) throws IOException {
        this.context = context;
        this.directory = context.data().resolve("units");
        this.unit = unit;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                noted(unit, String.valueOf(file.getFileName())).ifPresent(id -> notes.put(id, file));
            }
        }
    }

    /** The name of the file that tells a keeper to stop this process. */
    public static String noteOf(String unit, ProcessId id) {
        return unit + NOTE + id.boot() + "+" + id.pid() + "+" + id.startTicks();
    }

    /**
     * Returns the process id in a file name that {@link #noteOf} has created for this unit; empty for any other name.
     */
    public static Optional<ProcessId> noted(String unit, String file) {
        return Optional.of(file)
                .filter(name -> name.startsWith(unit + NOTE))
                .map(name -> PROCESS.matcher(name.substring(unit.length() + NOTE.length())))
                .filter(Matcher::matches)
                .map(id -> new ProcessId(id.group(1), Long.parseLong(id.group(2)), Long.parseLong(id.group(3))));
    }

    /**
     * Creates an empty file whose name identifies a process that the unit's state file may lack, so that the next
     * keeper finds the process.
     */
    public void note(ProcessId id) {
        if (!notes.containsKey(id) && context.processes().isAlive(id)) {
            Path file = directory.resolve(noteOf(unit, id));
            try {
                notes.put(id, Files.createFile(file));
            } catch (IOException e) {
                LOG.debug("only its mark identifies process {}", id.pid(), e);
            }
        }
    }

    /**
     * Asks the unrecorded processes to exit, and returns the oldest one of each session.
     *
     * @param firstUnknown the lowest number of a start that the unit's file does not have
     * @param adopted the processes that this keeper supervises
     */
    public List<ProcessId> stop(Manifest manifest, long firstUnknown, List<ProcessId> adopted) {
        Processes processes = context.processes();
        UnitUser user = UnitUser.of(manifest.launch().user());
        Map<Long, ProcessId> sessions = new TreeMap<>();
        Stream.concat(
                        notes.keySet().stream().filter(processes::isAlive),
                        findMarked(manifest, firstUnknown).filter(user::mayHaveStarted))
                .sorted(Comparator.comparingLong(ProcessId::startTicks).thenComparingLong(ProcessId::pid))
                .forEach(id -> sessions.putIfAbsent(processes.sessionOf(id), id));
        adopted.stream().filter(processes::isAlive).map(processes::sessionOf).forEach(sessions::remove);
        for (ProcessId oldest : sessions.values()) {
            ProcessFamily family = ProcessFamily.ofDaemon(
                    processes, oldest, new PidFile.Launch(oldest.boot(), oldest.startTicks(), ""), user);
            family.stopWith(manifest.signals().stop());
            family.terminate();
            stopping.add(family);
        }
        killAt = context.clock().instant().plus(manifest.grace());
        return List.copyOf(sessions.values());
    }

    private Stream<ProcessId> findMarked(Manifest manifest, long firstUnknown) {
        if (manifest.keepsDetached()) {
            // Do not search by marker: detached jobs of an earlier unit with this name can have any start number.
            return Stream.empty();
        }
        String mark = Launcher.MARK_VARIABLE + "=" + context.markerPrefix(manifest.unit());
        Pattern ofAStart = Pattern.compile(Pattern.quote(mark) + "[0-9]{1,18}");
        return context
                .processes()
                .findWithVariable(line -> ofAStart.matcher(line).matches()
                        && Long.parseLong(line.substring(mark.length())) >= firstUnknown)
                .stream();
    }

    public boolean areRunning() {
        return !stopping.isEmpty();
    }

    /** Continues the stop procedure, and deletes the notes of processes that have exited. */
    public void tick(Instant now) {
        for (ProcessFamily family : List.copyOf(stopping)) {
            boolean remains = family.terminateOrphans();
            if (!remains) {
                stopping.remove(family);
            } else if (now.isAfter(killAt)) {
                family.kill();
            }
        }
        Map.copyOf(notes).forEach((id, file) -> {
            if (!context.processes().isAlive(id)) {
                notes.remove(id);
                var _ = file.toFile().delete();
            }
        });
    }
}
