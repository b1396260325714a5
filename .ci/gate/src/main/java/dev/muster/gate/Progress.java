// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Stores the findings after each step, so that an interrupted run can continue. Used by one thread. */
final class Progress {
    private final Path directory;
    private final Supplier<Optional<String>> head;
    private final Optional<String> commit;
    private final Path file;
    final Findings findings;

    /**
     * Continues an unfinished run of the same commit, or deletes the earlier results.
     *
     * @param head gives the commit under test; nothing if the run cannot be continued
     */
    Progress(Path directory, Supplier<Optional<String>> head, Map<Integer, Set<String>> guarantees) throws IOException {
        this.directory = directory;
        this.head = head;
        commit = head.get();
        file = directory.resolve(commit.orElse("findings") + ".txt");
        boolean continues = commit.isPresent() && Files.exists(file) && !Files.exists(directory.resolve("summary.txt"));
        if (!continues) {
            Shell.delete(directory);
        }
        Files.createDirectories(directory);
        findings = new Findings(guarantees, continues ? Files.readAllLines(file) : List.of());
    }

    /** Keeps the failures in the reports that the interrupted step has written to these directories, or moved to the results. */
    void recall(List<Path> written) throws IOException {
        if (Files.exists(file)) {
            Stream.concat(written.stream(), Stream.of(directory))
                    .flatMap(place -> Checkout.filesBelow(place, "TEST-.*\\.xml").stream())
                    .filter(report ->
                            report.toFile().lastModified() > file.toFile().lastModified())
                    .forEach(this::recallReport);
            save();
        }
    }

    private void recallReport(Path report) {
        try {
            findings.recall(ClassResult.read("", report));
        } catch (IOException e) {
            System.out.println("ci: the interruption has truncated " + report);
        }
    }

    /** Runs a step, unless it has ended before the interruption. A step that has failed stays failed. */
    void once(String name, BooleanSupplier action) throws IOException {
        if (findings.all(Findings.Kind.STEP).stream().anyMatch(step -> step.endsWith("  " + name))) {
            System.out.println("=== " + name + ": ended before the interruption");
        } else if (!always(name, action)) {
            findings.add(Findings.Kind.FAILED, "step '" + name + "': see its output");
        }
        if (commit.isPresent() && !commit.equals(head.get())) {
            throw new CancellationException("the checkout has changed (expected: commit " + commit.get() + ")");
        }
        save();
    }

    private void save() throws IOException {
        Files.move(Files.write(directory.resolve("next"), findings.lines()), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Runs a step that a continued run needs again. Returns whether it has succeeded. */
    boolean always(String name, BooleanSupplier action) {
        System.out.println("\n=== " + name);
        long start = System.nanoTime();
        boolean succeeded = action.getAsBoolean();
        findings.add(Findings.Kind.STEP, (System.nanoTime() - start) / 1e9, name);
        return succeeded;
    }

    /** Prints and stores the summary. The next run begins anew. */
    void finish() throws IOException {
        String summary = findings.summary()
                + commit.map(id -> "ci: tested commit " + id + "\n").orElse("");
        System.out.print(summary);
        Files.writeString(directory.resolve("summary.txt"), summary);
    }
}
