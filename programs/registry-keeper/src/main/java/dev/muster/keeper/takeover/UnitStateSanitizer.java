// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.takeover;

import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.memory.LogPosition;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.healing.MemoryRecord;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import dev.muster.keeper.unit.store.UnitFile;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds the state of one unit anew from a file that may be forged. No stored manifest is parsed or kept, and neither
 * is a deployment, a replacement or the name of a bundle. Each field is copied by name, so a field that is added later
 * is dropped until this class handles it. Each instance checks one file; not thread-safe.
 */
final class UnitStateSanitizer {
    private static final Gson JSON = new Gson();

    /**
     * A process id that matches no process and no session. With no id at all, the keeper would adopt any process with
     * the unit's marker.
     */
    private static final ProcessId ENDED = new ProcessId("", -1, 0);

    /**
     * The syntax of a claim, the token with which a registration is continued. The registry client throws an exception
     * for a malformed claim.
     */
    private static final Pattern CLAIM = Pattern.compile("[0-9]{1,19}@[0-9a-f]{1,16}@[!-~]{1,256}");

    private static final long MAX_COUNT = 1L << 40;
    private static final long MAX_SIZE = 1L << 44;
    private static final int MAX_RESTARTS = 1_000;
    private static final int MAX_TEXT_CHARS = 1_000;
    private static final int MAX_PORTS = 16;
    private static final int FIRST_OPEN_PORT = 1_024;
    private static final int LAST_PORT = 65_535;
    private static final Duration MAX_PAUSE = Duration.ofDays(1);

    private final Optional<Manifest> file;
    private final boolean isOfUser;
    private final UserProcesses processes;
    private final Instant now;
    private final List<ProcessId> surplus = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param file the trusted manifest of the unit
     * @param isOfUser whether the unit runs as the default user. If not, it keeps neither its process nor its grown
     *     memory sizes
     */
    UnitStateSanitizer(Optional<Manifest> file, boolean isOfUser, UserProcesses processes, Instant now) {
        this.file = file;
        this.isOfUser = isOfUser;
        this.processes = processes;
        this.now = now;
    }

    /** Validates and rebuilds a stored state; empty if no keeper can have written this text. */
    Optional<CheckedState> check(String json) {
        try {
            UnitFile.Content content = rebuild(JSON.fromJson(json, UnitFile.Content.class));
            ProcessId process = content.memo().process();
            return Optional.of(new CheckedState(
                    JSON.toJson(content),
                    (process != null && !process.equals(ENDED)) || !surplus.isEmpty(),
                    List.copyOf(surplus),
                    List.copyOf(warnings)));
        } catch (RuntimeException malformed) {
            // This includes a NullPointerException, because Gson leaves missing fields null.
            return Optional.empty();
        }
    }

    private UnitFile.Content rebuild(UnitFile.Content stored) {
        ProcessRecord second = stored.second();
        long lastStart = Math.max(stored.processes().lastStart(), second == null ? 0 : second.start());
        Optional.ofNullable(second)
                .map(ProcessRecord::process)
                .filter(processes::owns)
                .ifPresent(surplus::add);
        if (stored.deployment().isPresent() || second != null) {
            warnings.add("the takeover has ended its running deployment or replacement");
        }
        UnitRecord memo = memo(stored.memo());
        ProcessRecord.Details details = stored.details();
        UnitFile.Lifecycle lifecycle = stored.lifecycle();
        String prepared = Optional.ofNullable(lifecycle)
                .map(UnitFile.Lifecycle::manifests)
                .map(UnitManifests.Stored::prepared)
                .filter(text -> isOfUser)
                .orElse("");
        return new UnitFile.Content(
                memo,
                ports(stored.ports()),
                CLAIM.matcher(stored.claim()).matches() ? stored.claim() : "",
                slot(stored.slot()),
                null,
                isOfUser ? growth(stored.memory()) : null,
                // If the stored state has no process details, leave them null: the keeper then derives them from the
                // trusted manifest.
                details == null && file.isPresent() ? null : details(memo.phase(), details),
                null,
                null,
                new UnitFile.Lifecycle(
                        file.map(Manifest::source)
                                .map(source -> new UnitManifests.Stored(source, source, null, prepared))
                                .orElse(null),
                        null,
                        slot(stored.serving().slot()),
                        lifecycle != null && lifecycle.isRemoved(),
                        count(lastStart)));
    }

    private UnitRecord memo(UnitRecord stored) {
        return new UnitRecord(
                stored.wanted(),
                requireNonNull(stored.phase()),
                count(stored.starts()),
                process(stored),
                stored.restarts().stream()
                        .limit(MAX_RESTARTS)
                        .map(millis -> notAfter(now, millis))
                        .toList(),
                stored.gaveUp(),
                isOfUser ? notAfter(now.plus(MAX_PAUSE), stored.pausedUntil()) : 0,
                printable(stored.cause()),
                printable(stored.boot()));
    }

    private @Nullable ProcessId process(UnitRecord stored) {
        ProcessId id = stored.process();
        if (id != null && processes.owns(id)) {
            if (isOfUser) {
                return id;
            }
            surplus.add(id);
            warnings.add("its manifest names another user, so its process " + id.pid() + " is stopped");
        } else if (id != null && stored.phase() != Phase.DOWN) {
            warnings.add("process " + id.pid()
                    + " is not adopted, because it has exited or does not run as the default user");
        }
        return stored.phase() == Phase.DOWN || (id == null && isOfUser) ? null : ENDED;
    }

    /**
     * Validates the stored ports. Fixed ports come from the manifest. A port that no keeper would have chosen is
     * dropped, so the unit gets a new one.
     */
    private Map<String, Integer> ports(Map<String, Integer> stored) {
        Map<String, Integer> ports = new TreeMap<>();
        stored.forEach((name, port) -> {
            if (isOfUser
                    && name.length() <= MAX_TEXT_CHARS
                    && port >= FIRST_OPEN_PORT
                    && port <= LAST_PORT
                    && ports.size() < MAX_PORTS) {
                ports.put(name, port);
            }
        });
        file.flatMap(Manifest::listing)
                .ifPresent(listing -> listing.endpoints()
                        .forEach(address -> address.port().ifPresent(port -> ports.put(address.name(), port))));
        return ports;
    }

    private ProcessRecord.Details details(Phase phase, ProcessRecord.@Nullable Details stored) {
        Manifest.Source source = file.map(Manifest::source).orElse(RunningManifest.UNKNOWN_PROGRAM);
        if (stored == null || !isOfUser) {
            return new ProcessRecord.Details(
                    phase,
                    source,
                    Map.of(),
                    ReportedErrorPosition.NONE,
                    null,
                    PidFile.Launch.UNKNOWN,
                    null,
                    false,
                    false,
                    null,
                    null);
        }
        boolean isOutdated = file.isPresent()
                && phase != Phase.DOWN
                && !source.text().equals(stored.manifest().text());
        if (isOutdated) {
            warnings.add(
                    "its file has changed since the start of its process, and counts from now on; run 'muster keeper apply'");
        }
        PidFile.Launch launch = stored.launch();
        LogPosition logStart = stored.logStart();
        return new ProcessRecord.Details(
                phase,
                source,
                sizes(stored.sizes()),
                mark(stored.mark()),
                logStart == null ? null : position(logStart),
                new PidFile.Launch(requireNonNull(launch.boot()), launch.ticks(), requireNonNull(launch.staleFile())),
                isOutdated ? ProcessRecord.OF_ANOTHER_FILE : printable(stored.variables()),
                false,
                false,
                null,
                null);
    }

    private ReportedErrorPosition mark(ReportedErrorPosition stored) {
        ProcessId jvm = stored.jvm();
        return new ReportedErrorPosition(
                requireNonNull(stored.counts()),
                jvm == null || processes.owns(jvm) ? jvm : ENDED,
                Map.copyOf(stored.uncounted()),
                position(stored.log()));
    }

    private static MemoryRecord growth(MemoryRecord stored) {
        return new MemoryRecord(
                sizes(stored.sizes()),
                stored.restarts(),
                requireNonNull(stored.reported()),
                copy(stored.bases()),
                copy(stored.replacements()),
                null);
    }

    private static Map<MemoryOption, Long> sizes(Map<MemoryOption, Long> stored) {
        require(stored.values().stream().allMatch(bytes -> bytes > 0 && bytes <= MAX_SIZE));
        return Map.copyOf(stored);
    }

    /** Copies a map. Throws if a key or a value is null. */
    private static <V> @Nullable Map<MemoryOption, V> copy(@Nullable Map<MemoryOption, V> stored) {
        return stored == null ? null : Map.copyOf(stored);
    }

    private static LogPosition position(LogPosition stored) {
        require(stored.offset() >= -1);
        return stored;
    }

    private static int slot(int stored) {
        require(stored == 0 || stored == 1);
        return stored;
    }

    private static long count(long stored) {
        require(stored >= 0 && stored <= MAX_COUNT);
        return stored;
    }

    private static long notAfter(Instant limit, long millis) {
        return Math.max(0, Math.min(millis, limit.toEpochMilli()));
    }

    private static @Nullable String printable(@Nullable String text) {
        return text == null
                ? null
                : text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS)).replaceAll("\\p{Cc}", " ");
    }

    private static void require(boolean isPlausible) {
        if (!isPlausible) {
            throw new IllegalArgumentException("a value that no keeper writes");
        }
    }
}
