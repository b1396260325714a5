// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.FileProblem;
import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.document.ProblemCollector;
import dev.muster.host.rights.UntrustedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The valid and invalid manifests of a folder. An invalid file does not affect other units. Immutable.
 *
 * @param units the valid manifests, one for each copy, ordered so that each follows the units that it depends on
 * @param problems the problems of invalid manifests by unit, with one line for each problem
 * @param misnamed files that are ignored because of their name but are probably manifests, with the reason
 * @param warnings values of valid manifests that were corrected, one line each
 */
public record Manifests(
        List<Manifest> units, Map<String, String> problems, Map<String, String> misnamed, List<String> warnings) {
    private static final String ENDING = ".yaml";
    /** File extensions of other conventions, of systems that ignore case, and of editors that append their own. */
    private static final Pattern MISNAMED = Pattern.compile("(.+?)\\.ya?ml(\\.txt)?", Pattern.CASE_INSENSITIVE);

    private static final long MAX_FILE_BYTES = 64 * 1024;

    /**
     * Reads one file, or all {@code *.yaml} files of a folder. The file and its folder must belong to the user of this
     * process or to root, and no other user may have write access.
     *
     * @param host the keeper's host name, which replaces <code>${host}</code>
     * @throws IOException if the folder cannot be read
     */
    public static Manifests read(Path place, String host) throws IOException {
        return read(place, host, Optional.empty());
    }

    /** Like {@link #read(Path, String)}, for a keeper with this default user. */
    public static Manifests read(Path place, String host, Optional<String> defaultUser) throws IOException {
        return readWith(Map.of(), place, host, defaultUser);
    }

    /** Reads a folder as if the manifests with these names had these texts. */
    public static Manifests readWith(Map<String, String> texts, Path place, String host, Optional<String> defaultUser)
            throws IOException {
        return read(texts, place, host, defaultUser, HostFiles.REAL);
    }

    /** Like {@link #read}, but assumes that the host has the programs, directories, users and files that the manifests name. */
    public static Manifests parse(Path place, String host) throws IOException {
        return parse(place, host, Optional.empty());
    }

    /** Like {@link #parse(Path, String)}, for a keeper with this default user. */
    public static Manifests parse(Path place, String host, Optional<String> defaultUser) throws IOException {
        return read(Map.of(), place, host, defaultUser, HostFiles.ASSUMED);
    }

    private static Manifests read(
            Map<String, String> texts, Path place, String host, Optional<String> defaultUser, HostFiles hostFiles)
            throws IOException {
        Map<String, Manifest> valid = new TreeMap<>();
        Map<String, String> invalid = new TreeMap<>();
        Map<String, String> misnamed = new TreeMap<>();
        List<String> warnings = new ArrayList<>();
        Map<String, List<Manifest>> copies = new TreeMap<>();
        Set<Path> files = new TreeSet<>(files(place));
        texts.keySet().forEach(name -> files.add(place.resolve(name + ENDING)));
        for (Path file : files) {
            String name = String.valueOf(file.getFileName());
            Matcher other = MISNAMED.matcher(name);
            if (!name.endsWith(ENDING) && other.matches()) {
                misnamed.put(name, "not the name of a manifest (expected: " + other.group(1) + ENDING + "); rename it");
            }
            if (file.equals(place) && misnamed.containsKey(name) && !NameRules.isName(name)) {
                invalid.put(name, misnamed.remove(name) + " [" + name + "]");
            } else if (name.endsWith(ENDING) || file.equals(place)) {
                String unit = unit(name);
                ProblemCollector problems = new ProblemCollector(name);
                try {
                    String text = texts.get(unit);
                    List<Manifest> all = text == null
                            ? readManifest(unit, host, defaultUser, file, hostFiles, problems)
                            : ManifestReader.read(unit, host, defaultUser, text, hostFiles, problems);
                    valid.put(unit, all.get(0));
                    copies.put(unit, all);
                    warnings.addAll(problems.warnings().stream().distinct().toList());
                } catch (ManifestException e) {
                    invalid.put(unit, String.valueOf(e.getMessage()));
                }
            }
        }
        if (Files.isDirectory(place)) {
            checkNames(copies, valid, invalid);
            checkDependencies(valid, invalid);
        }
        List<Manifest> units = orderByDependencies(valid).stream()
                .flatMap(first -> copies.getOrDefault(first.name(), List.of()).stream())
                .toList();
        return new Manifests(units, invalid, misnamed, warnings);
    }

    /** Whether the folder has another text for this manifest; false if it has no readable one. */
    public static boolean hasChanged(Path folder, Manifest manifest) {
        Path file = folder.resolve(manifest.name() + ENDING);
        try {
            return Files.size(file) > MAX_FILE_BYTES
                    || !TextFile.decode(UntrustedFiles.HOST.read(file, (int) MAX_FILE_BYTES))
                            .equals(manifest.source().text());
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Returns the text of the manifest with this name; empty if its file is missing, unreadable or too large. */
    public static Optional<String> textOf(Path folder, String name) {
        Path file = folder.resolve(name + ENDING);
        try {
            return Files.size(file) > MAX_FILE_BYTES
                    ? Optional.empty()
                    : Optional.of(TextFile.decode(UntrustedFiles.HOST.read(file, (int) MAX_FILE_BYTES)));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Rejects copies that have the name of another file. */
    private static void checkNames(
            Map<String, List<Manifest>> copies, Map<String, Manifest> valid, Map<String, String> invalid) {
        copies.forEach((name, all) -> {
            for (Manifest copy : all) {
                if (copy.source().copy() > 0 && (copies.containsKey(copy.unit()) || invalid.containsKey(copy.unit()))) {
                    valid.remove(name);
                    invalid.put(
                            name,
                            "copies: " + copy.unit() + ENDING + " has the name of a copy (expected: different names) ["
                                    + name + ENDING + "]");
                }
            }
        });
    }

    private static List<Path> files(Path place) throws IOException {
        if (!Files.isDirectory(place)) {
            return List.of(place);
        }
        try (Stream<Path> files = Files.list(place)) {
            // Ignore hidden files, which editors and file managers create.
            return files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    private static String unit(String name) {
        return name.endsWith(ENDING) ? name.substring(0, name.length() - ENDING.length()) : name;
    }

    private static List<Manifest> readManifest(
            String unit,
            String host,
            Optional<String> defaultUser,
            Path file,
            HostFiles hostFiles,
            ProblemCollector problems)
            throws ManifestException {
        try {
            FilePermissionCheck.problem(file).ifPresent(problems::add);
            FilePermissionCheck.problem(file.toAbsolutePath().resolveSibling(""))
                    .ifPresent(problems::add);
            if (Files.size(file) > MAX_FILE_BYTES) {
                problems.add(Files.size(file) + " bytes (expected: up to " + MAX_FILE_BYTES + ")");
            }
            ManifestException.throwIfAny(problems);
            return ManifestReader.read(unit, host, defaultUser, FilePermissionCheck.read(file), hostFiles, problems);
        } catch (UnreadableFileException e) {
            problems.add(e);
            throw new ManifestException(problems.lines());
        } catch (IOException e) {
            problems.add("cannot be read: " + FileProblem.reason(e));
            throw new ManifestException(problems.lines());
        }
    }

    /** Rejects units with missing or cyclic dependencies. */
    private static void checkDependencies(Map<String, Manifest> valid, Map<String, String> invalid) {
        Map<String, Manifest> all = Map.copyOf(valid);
        for (Manifest manifest : all.values()) {
            List<String> problems = new ArrayList<>();
            for (String other : manifest.after()) {
                if (!all.containsKey(other) && !invalid.containsKey(other)) {
                    problems.add("after: " + other + " (expected: a unit of the same folder) [" + manifest.name()
                            + ENDING + "]");
                }
            }
            findCycle(manifest.name(), all)
                    .ifPresent(cycle -> problems.add("after: a cycle: " + String.join(" -> ", cycle)
                            + " (expected: an order) [" + manifest.name() + ENDING + "]"));
            if (!problems.isEmpty()) {
                valid.remove(manifest.name());
                invalid.put(manifest.name(), String.join("\n", problems));
            }
        }
    }

    /** The dependency cycle that contains this unit, if there is one. */
    private static Optional<List<String>> findCycle(String unit, Map<String, Manifest> all) {
        return findCycle(unit, unit, all, new LinkedHashSet<>());
    }

    private static Optional<List<String>> findCycle(
            String from, String to, Map<String, Manifest> all, Set<String> visited) {
        Manifest manifest = all.get(from);
        if (manifest == null || !visited.add(from)) {
            return Optional.empty();
        }
        for (String next : manifest.after()) {
            if (next.equals(to)) {
                List<String> path = new ArrayList<>(visited);
                path.add(to);
                return Optional.of(path);
            }
            Optional<List<String>> found = findCycle(next, to, all, visited);
            if (found.isPresent()) {
                return found;
            }
        }
        visited.remove(from);
        return Optional.empty();
    }

    private static List<Manifest> orderByDependencies(Map<String, Manifest> units) {
        Set<Manifest> ordered = new LinkedHashSet<>();
        units.values().forEach(manifest -> addAfterDependencies(manifest, units, ordered));
        return List.copyOf(ordered);
    }

    private static void addAfterDependencies(Manifest manifest, Map<String, Manifest> units, Set<Manifest> ordered) {
        for (String before : manifest.after()) {
            Manifest other = units.get(before);
            if (other != null && !ordered.contains(other)) {
                addAfterDependencies(other, units, ordered);
            }
        }
        ordered.add(manifest);
    }
}
