// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A YAML document as maps, lists and strings, without its comments. Programs that show a file, or read some of its values,
 * need no definition of its keys. Stateless.
 */
public final class YamlTree {
    /** References can make a short document very large, or endless. */
    private static final int MAX_NODES = 100_000;

    private static final int MAX_DEPTH = 100;

    private int nodes;

    private YamlTree() {}

    /**
     * Parses a document.
     *
     * @return a {@code Map<String, Object>}, a {@code List<Object>} or a {@code String}; an empty string if the document has
     *     no content
     * @throws UnreadableFileException if the text is not YAML, or too large
     */
    public static Object read(String text) throws UnreadableFileException {
        Optional<Node> root = Yaml.read(text);
        return root.isPresent() ? new YamlTree().convert(root.get(), 0) : "";
    }

    /**
     * Returns the settings of a node with their full names, such as {@code snapshot.entries}. The items of a list are joined by
     * commas, as the node does it. Invalid settings are included: the node reports them when it starts.
     *
     * @throws UnreadableFileException if the text is not YAML, or too large
     */
    public static Map<String, String> settings(String text) throws UnreadableFileException {
        Map<String, String> settings = new LinkedHashMap<>();
        flatten("", read(text), settings);
        return settings;
    }

    private static void flatten(String name, Object value, Map<String, String> settings) {
        if (value instanceof Map<?, ?> map) {
            String prefix = name.isEmpty() ? "" : name + ".";
            map.forEach((key, nested) -> flatten(prefix + key, nested, settings));
        } else if (value instanceof List<?> list) {
            settings.put(name, list.stream().map(String::valueOf).collect(Collectors.joining(",")));
        } else if (!name.isEmpty()) {
            settings.put(name, value.toString());
        }
    }

    private Object convert(Node node, int depth) throws UnreadableFileException {
        if (++nodes > MAX_NODES || depth > MAX_DEPTH) {
            throw new UnreadableFileException(
                    0, "too large (expected: up to " + MAX_NODES + " values in up to " + MAX_DEPTH + " levels)", null);
        }
        if (node instanceof MappingNode mapping) {
            Map<String, Object> map = new LinkedHashMap<>();
            for (NodeTuple entry : mapping.getValue()) {
                map.put(convert(entry.getKeyNode(), depth + 1).toString(), convert(entry.getValueNode(), depth + 1));
            }
            return map;
        }
        if (node instanceof SequenceNode sequence) {
            List<Object> list = new ArrayList<>();
            for (Node item : sequence.getValue()) {
                list.add(convert(item, depth + 1));
            }
            return list;
        }
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }
}
