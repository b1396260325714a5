// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.config.FileProblem;
import dev.muster.keeper.manifest.LoopbackAdvice;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestAdvice;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.RegistryRules;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Implements {@code muster keeper validate}: prints the problems of invalid manifests and the parsed values of valid
 * ones. A unit that the registry would reject counts as invalid, although a keeper would run it. Not thread-safe.
 *
 * <p>It formats its table itself, because the keeper does not depend on the CLI.
 */
final class ManifestCheck {
    private static final int TERMINAL_WIDTH = 120;
    private static final Gson JSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    private final PrintStream out;
    private final PrintStream err;
    private final boolean isTerminal;
    private final List<Manifest> valid = new ArrayList<>();
    private final Map<String, String> problems = new TreeMap<>();

    ManifestCheck(PrintStream out, PrintStream err, boolean isTerminal) {
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
    }

    /** Reads a folder or a file and prints the result in one of the formats table, wide, simple and json. */
    ExitCode check(Path place, String format, Optional<String> defaultUser) {
        try {
            Manifests manifests = Manifests.read(place, Options.hostName(), defaultUser);
            problems.putAll(manifests.problems());
            manifests.units().forEach(this::checkRegistration);
            manifests.warnings().forEach(err::println);
            valid.stream()
                    .flatMap(unit ->
                            Stream.concat(ManifestAdvice.about(unit).stream(), LoopbackAdvice.about(unit).stream()))
                    .distinct()
                    .forEach(err::println);
            manifests.misnamed().forEach((file, reason) -> err.println(file + ": " + reason));
        } catch (IOException e) {
            err.println(place + ": " + FileProblem.reason(e) + " (expected: a file or a folder that can be read)");
            return ExitCode.INVALID;
        }
        problems.values().forEach(err::println);
        switch (format) {
            case "json" -> out.println(JSON.toJson(json()));
            case "simple" -> valid.forEach(unit -> out.println(String.join("\t", cells(unit))));
            default -> {
                valid.forEach(unit -> out.println(unit.unit() + ": good"));
                printTable(isTerminal && format.equals("table") ? TERMINAL_WIDTH : Integer.MAX_VALUE);
                printReplacements();
            }
        }
        return problems.isEmpty() ? ExitCode.OK : ExitCode.INVALID;
    }

    private void checkRegistration(Manifest unit) {
        RegistryRules.refusal(unit)
                .ifPresentOrElse(
                        refusal -> problems.put(unit.name(), refusal + " [" + unit.name() + ".yaml]"),
                        () -> valid.add(unit));
    }

    private void printTable(int maxWidth) {
        if (valid.isEmpty()) {
            return;
        }
        List<List<String>> rows = new ArrayList<>(List.of(ManifestView.HEADERS));
        valid.forEach(unit -> rows.add(cells(unit)));
        int[] widths = new int[ManifestView.HEADERS.size()];
        rows.forEach(row -> {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        });
        if (Arrays.stream(widths).sum() + 2 * (widths.length - 1) > maxWidth) {
            valid.forEach(this::printVertically);
            return;
        }
        out.println();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = row.get(i).isEmpty() ? "-" : row.get(i);
                line.append(cell).append(" ".repeat(widths[i] + 2 - cell.length()));
            }
            out.println(line.toString().stripTrailing());
        }
    }

    private void printVertically(Manifest unit) {
        out.println();
        List<String> cells = cells(unit);
        for (int i = 0; i < cells.size(); i++) {
            out.printf("%-9s  %s%n", ManifestView.HEADERS.get(i), cells.get(i).isEmpty() ? "-" : cells.get(i));
        }
    }

    private void printReplacements() {
        List<Manifest> replaceable = valid.stream().filter(Manifest::hasProcess).toList();
        if (!replaceable.isEmpty()) {
            out.println();
        }
        replaceable.forEach(
                unit -> out.println("a replacement of " + unit.unit() + " " + ManifestView.replacement(unit)));
    }

    /** The table cells of a unit, with control characters replaced by spaces, because they would break the line. */
    private static List<String> cells(Manifest unit) {
        return ManifestView.cells(unit).stream()
                .map(cell -> cell.replaceAll("\\p{Cntrl}", " "))
                .toList();
    }

    private JsonObject json() {
        JsonObject json = new JsonObject();
        JsonArray units = new JsonArray();
        valid.forEach(unit -> units.add(ManifestView.json(unit)));
        json.add("units", units);
        JsonObject problemsByUnit = new JsonObject();
        problems.forEach((unit, lines) ->
                problemsByUnit.add(unit, JSON.toJsonTree(lines.lines().toList())));
        json.add("problems", problemsByUnit);
        return json;
    }
}
