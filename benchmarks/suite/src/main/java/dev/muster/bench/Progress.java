// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import dev.muster.bench.report.Measurement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Stores the results of completed steps in a file, so that an interrupted run can continue. Not thread-safe. */
final class Progress {
    private static final Gson GSON = new Gson();

    private final Path file;
    private final Map<String, List<Measurement>> results;

    private Progress(Path file, Map<String, List<Measurement>> results) {
        this.file = file;
        this.results = results;
    }

    /**
     * Opens the file of a run. The identity contains everything that influences the results. Runs with different
     * identities have different files.
     */
    static Progress of(Path folder, String identity) throws IOException {
        Path file = folder.resolve(
                "unfinished-" + UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)) + ".json");
        Map<String, List<Measurement>> results = new LinkedHashMap<>();
        if (Files.exists(file)) {
            results.putAll(GSON.fromJson(Files.readString(file), new TypeToken<Map<String, List<Measurement>>>() {}));
        }
        return new Progress(file, results);
    }

    boolean isDone(Plan.Step step) {
        return results.containsKey(step.name());
    }

    /** Marks the step as done. Its results are in the file when this method returns. */
    void done(Plan.Step step, List<Measurement> measured) throws IOException {
        results.put(step.name(), List.copyOf(measured));
        // Written to a new file first, so that an interruption leaves no incomplete file.
        Path written = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(written, GSON.toJson(results));
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The results of all completed steps, in the order of the plan. */
    List<Measurement> results(Plan plan) {
        return plan.steps().stream()
                .filter(this::isDone)
                .flatMap(step -> results.getOrDefault(step.name(), List.of()).stream())
                .toList();
    }

    /** Deletes the results. The next run with this identity starts from the beginning. */
    void clear() throws IOException {
        results.clear();
        Files.deleteIfExists(file);
    }
}
