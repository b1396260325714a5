// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.host.rights.ResolvedPath;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds what may be a path in the texts of a unit, also inside an option or a shell command. The configuration files of its program
 * are not searched. Not thread-safe.
 */
final class UnitPathFinder {
    private static final Pattern SEPARATORS = Pattern.compile("[\\s=:,;'\"`()<>|&@\\[\\]{}]+");
    /** An option that is attached to a path, such as {@code -I} in {@code -I/usr/include}. */
    private static final Pattern ATTACHED_OPTION = Pattern.compile("^-[A-Za-z]+(?=/)");

    private final MusterCall call;
    private final Map<Path, String> found = new LinkedHashMap<>();

    private UnitPathFinder(MusterCall call) {
        this.call = call;
    }

    /** Returns each path that the unit names, mapped to the manifest key or variable in which it first appears. */
    static Map<Path, String> of(UnitToConvert unit) {
        Manifest manifest = unit.manifest();
        UnitPathFinder paths = new UnitPathFinder(unit.call());
        paths.add("folder", manifest.folder());
        paths.add("argv", manifest.argv());
        paths.add("before", manifest.launch().before());
        paths.add("stop", manifest.stop());
        paths.add("reload", manifest.reload());
        paths.add("check", manifest.check());
        paths.add("ready", command(manifest.ready()));
        paths.add("alive", command(manifest.alive()));
        manifest.launch().environmentFiles().forEach(file -> paths.add("environment-file", file));
        unit.call().variables().forEach((name, value) -> paths.add("the variable " + name, List.of(value)));
        manifest.pidFile().ifPresent(file -> paths.add("pid-file", file));
        for (Manifest.Route route : manifest.routes()) {
            paths.add("routes", route.file());
            route.template().ifPresent(file -> paths.add("routes", file));
        }
        return paths.found;
    }

    private static List<String> command(Optional<Manifest.Probe> probe) {
        return probe.isPresent() && probe.get().target() instanceof Manifest.Target.Exec exec ? exec.argv() : List.of();
    }

    /** Returns the parts of these texts that may be a path, and each whole text. */
    static Stream<String> words(List<String> texts) {
        return texts.stream()
                .flatMap(text -> Stream.concat(SEPARATORS.splitAsStream(text), Stream.of(text)))
                .map(word -> ATTACHED_OPTION.matcher(word).replaceFirst(""))
                .filter(word -> !word.isEmpty());
    }

    private void add(String key, List<String> texts) {
        words(texts).forEach(word -> {
            try {
                add(key, call.path(word));
            } catch (InvalidPathException noPath) {
                // Skip a word that is no valid path, for example because the locale lacks one of its characters.
            }
        });
    }

    private void add(String key, Path path) {
        found.putIfAbsent(path.normalize(), key);
        // Also add the path with links resolved, but only in the longest prefix that root alone controls.
        for (Path start = path; start != null; start = start.getParent()) {
            try {
                if (ResolvedPath.of(start).controlByOthers().isEmpty()) {
                    found.putIfAbsent(
                            start.toRealPath().resolve(start.relativize(path)).normalize(), key);
                    return;
                }
            } catch (IOException missing) {
                // Try a shorter prefix, which may exist.
            }
        }
    }
}
