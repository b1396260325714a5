// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.YamlTree;
import java.util.ArrayList;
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
        Map<String, Object> from = values(before);
        Map<String, Object> to = values(after);
        return Stream.concat(from.keySet().stream(), to.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(from.get(key), to.get(key)))
                .map(key -> key + ": " + describe(key, from.get(key), to.get(key)))
                .toList();
    }

    private static String describe(String key, @Nullable Object from, @Nullable Object to) {
        if (to == null) {
            return "removed";
        }
        if (key.startsWith("environment.")) {
            return from == null ? "added" : "changed";
        }
        if (from instanceof List<?> before && to instanceof List<?> after) {
            return withoutKept(before, after) + " -> " + withoutKept(after, before);
        }
        return (from == null ? "not set" : from) + " -> " + to;
    }

    /** Leaves out the beginning and the end that both lists share, because they would hide the change in a long command. */
    private static List<Object> withoutKept(List<?> list, List<?> other) {
        int shared = Math.min(list.size(), other.size());
        int head = 0;
        while (head < shared && list.get(head).equals(other.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shared && list.get(list.size() - 1 - tail).equals(other.get(other.size() - 1 - tail))) {
            tail++;
        }
        List<Object> shown = new ArrayList<>(list.subList(head, list.size() - tail));
        if (head > 0) {
            shown.add(0, "...");
        }
        if (tail > 0) {
            shown.add("...");
        }
        return shown;
    }

    private static Map<String, Object> values(Manifest manifest) {
        Map<String, Object> values = new LinkedHashMap<>();
        try {
            add("", YamlTree.read(manifest.source().text()), values);
        } catch (UnreadableFileException tooLarge) {
            values.put("manifest", String.valueOf(tooLarge.getMessage()));
        }
        return values;
    }

    private static void add(String path, Object value, Map<String, Object> values) {
        if (value instanceof Map<?, ?> section) {
            section.forEach((key, inner) -> add(path.isEmpty() ? key.toString() : path + "." + key, inner, values));
        } else {
            values.put(path, value);
        }
    }
}
