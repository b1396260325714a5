// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.bundle;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.config.TextFile;
import dev.muster.config.YamlTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parts of a bundle that come from files of this host. Immutable.
 *
 * @param proc the folder {@code /proc}
 * @param process the process of the node; empty if it does not run
 * @param configuration the configuration file of the node
 * @param manifests the folder with the manifests of the keeper
 * @param keeper the data folder of the keeper
 */
public record HostBundleCollector(Path proc, Optional<Path> process, Path configuration, Path manifests, Path keeper) {
    private static final String YAML = ".yaml";
    private static final int MAX_MANIFESTS = 200;
    private static final String VARIABLE = "MUSTER_";

    /** Adds all parts. */
    public void addTo(Bundle bundle) throws IOException {
        for (String name : List.of("meminfo", "loadavg", "self/mounts")) {
            bundle.text("host/" + name.replace("self/", "") + ".txt", () -> Files.readString(proc.resolve(name)));
        }
        Path examined = process.orElse(proc.resolve("self"));
        for (String name : List.of("limits", "status", "cgroup")) {
            bundle.text("process/" + name + ".txt", () -> Files.readString(examined.resolve(name)));
        }
        bundle.json("configuration.json", this::effective);
        Map<String, Path> logs = new LinkedHashMap<>();
        for (Path manifest : manifests(bundle)) {
            String unit = unit(manifest);
            bundle.json(
                    "manifests/" + unit + ".json", () -> document(manifest, ManifestRedaction.reduce(read(manifest))));
            if (isNode(manifest)) {
                logs.put(unit, keeper.resolve("logs").resolve(unit + ".log"));
            }
        }
        logs.put("keeper", keeper.resolve("keeper.log"));
        process.flatMap(HostBundleCollector::output)
                .filter(output -> !logs.containsValue(output))
                .ifPresent(output -> logs.put("node", output));
        addLogs(bundle, logs);
    }

    /** Adds the tail of each log and of its rotated file, and the journal, where a keeper started by systemd logs. */
    private static void addLogs(Bundle bundle, Map<String, Path> logs) throws IOException {
        for (Map.Entry<String, Path> log : logs.entrySet()) {
            bundle.text("logs/" + log.getKey() + ".log", () -> FileTail.read(log.getValue()));
            Path older = log.getValue().resolveSibling(log.getValue().getFileName() + ".1");
            if (Files.exists(older)) {
                bundle.text("logs/" + log.getKey() + ".log.1", () -> FileTail.read(older));
            }
        }
        bundle.text("logs/journal.log", SystemdJournal::read);
    }

    /** Returns the settings of the node by their sources. The command line wins over the environment, and that over the file. */
    private JsonObject effective() throws IOException {
        JsonObject sources = new JsonObject();
        if (process.isPresent()) {
            JsonArray arguments = new JsonArray();
            words(process.get().resolve("cmdline")).forEach(arguments::add);
            sources.add("commandLine", arguments);
            JsonObject variables = new JsonObject();
            words(process.get().resolve("environ"))
                    .filter(variable -> variable.startsWith(VARIABLE) && variable.indexOf('=') > 0)
                    .map(variable -> variable.split("=", 2))
                    .forEach(variable -> variables.addProperty(variable[0], variable[1]));
            sources.add("environment", variables);
        }
        if (Files.exists(configuration) || process.isEmpty()) {
            sources.add("file", document(configuration, read(configuration)));
        }
        return sources;
    }

    /** Returns the content of a YAML file, without its comments. */
    private static JsonElement read(Path file) throws IOException {
        return new Gson().toJsonTree(YamlTree.read(TextFile.read(file)));
    }

    private static JsonObject document(Path file, JsonElement content) {
        JsonObject document = new JsonObject();
        document.addProperty("file", file.toString());
        document.add("content", content);
        return document;
    }

    /** Splits a NUL-separated file, and drops empty entries. */
    private static Stream<String> words(Path file) throws IOException {
        return Arrays.stream(Files.readString(file, StandardCharsets.UTF_8).split("\0", -1))
                .filter(word -> !word.isEmpty());
    }

    private List<Path> manifests(Bundle bundle) {
        try (Stream<Path> files = Files.list(manifests)) {
            return files.filter(file -> file.toString().endsWith(YAML))
                    .sorted()
                    .limit(MAX_MANIFESTS)
                    .toList();
        } catch (IOException e) {
            bundle.missing("manifests", manifests + " cannot be read");
            return List.of();
        }
    }

    private static String unit(Path manifest) {
        String name = String.valueOf(manifest.getFileName());
        return name.substring(0, name.length() - YAML.length());
    }

    /** Returns whether the unit is a node of the registry. The logs of all other units belong to applications. */
    private static boolean isNode(Path manifest) {
        try {
            return ManifestRedaction.isNode(read(manifest));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the file to which the process writes its standard output. */
    private static Optional<Path> output(Path process) {
        try {
            Path file = Files.readSymbolicLink(process.resolve("fd/1"));
            return Files.isRegularFile(file) ? Optional.of(file) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
