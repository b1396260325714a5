// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlTree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes how two manifests differ, in the keys of their files. Stateless. */
public final class ManifestDifference {
    private ManifestDifference() {}

    /** One line for each key. Variables appear without their values, which may be passwords. */
    public static List<String> between(Manifest before, Manifest after) {
        Map<String, String> from = values(before);
        Map<String, String> to = values(after);
        return Stream.concat(from.keySet().stream(), to.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(from.get(key), to.get(key)))
                .map(key -> key + ": " + describe(key, from.get(key), to.get(key)))
                .toList();
    }

    private static String describe(String key, @Nullable String from, @Nullable String to) {
        if (to == null) {
            return "removed";
        }
        if (key.startsWith("environment.")) {
            return from == null ? "added" : "changed";
        }
        return (from == null ? "not set" : from) + " -> " + to;
    }

    private static Map<String, String> values(Manifest manifest) {
        Map<String, String> values = new LinkedHashMap<>();
        try {
            add("", YamlTree.read(manifest.source().text()), values);
        } catch (UnreadableFileException tooLarge) {
            values.put("manifest", String.valueOf(tooLarge.getMessage()));
        }
        return values;
    }

    private static void add(String path, Object value, Map<String, String> values) {
        if (value instanceof Map<?, ?> section) {
            section.forEach((key, inner) -> add(path.isEmpty() ? key.toString() : path + "." + key, inner, values));
        } else {
            values.put(path, value.toString());
        }
    }
}
