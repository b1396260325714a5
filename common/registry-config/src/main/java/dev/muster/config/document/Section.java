// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.document;

import dev.muster.config.RaisedValueException;
import dev.muster.config.Spelling;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A YAML mapping. Values are read as plain text, without YAML's type detection.
 * {@link #reportUnknownKeys} reports all keys that the caller has not read. Not thread-safe.
 */
public final class Section {
    private static final int MAX_QUOTE_CHARS = 60;

    private final String path;
    private final int line;
    private final UnaryOperator<String> variables;
    private final ProblemCollector problems;
    private final Map<String, Node> values = new LinkedHashMap<>();
    private final TreeSet<String> readKeys = new TreeSet<>();

    /** Reads the top of a document. {@code variables} replaces the variables in each value. */
    public Section(MappingNode node, UnaryOperator<String> variables, ProblemCollector problems) {
        this("", node, variables, problems);
    }

    private Section(String path, MappingNode node, UnaryOperator<String> variables, ProblemCollector problems) {
        this.path = path;
        this.variables = variables;
        this.line = line(node);
        this.problems = problems;
        for (NodeTuple tuple : node.getValue()) {
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                problems.add(line(tuple.getKeyNode()), "a key that is not a word (expected: key: value)");
            } else if (values.putIfAbsent(key.getValue(), tuple.getValueNode()) != null) {
                problems.add(line(key), path + key.getValue() + ": given twice (expected: once)");
            }
        }
    }

    /** All keys of the section. */
    public List<String> keys() {
        return List.copyOf(values.keySet());
    }

    public boolean has(String key) {
        readKeys.add(key);
        return values.containsKey(key);
    }

    /** An optional value. */
    public <T> Optional<T> find(String key, Function<String, T> parser) {
        String text = scalar(key);
        if (text == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(parser.apply(text));
        } catch (RaisedValueException e) {
            problems.warn(lineOf(key), path + key + ": " + e.warning(text));
            return Optional.of(parser.apply(e.limit()));
        } catch (IllegalArgumentException e) {
            addProblem(key, quoted(text) + " (expected: " + e.getMessage() + ")");
            return Optional.empty();
        }
    }

    /** An optional value with a default. */
    public <T> T get(String key, T fallback, Function<String, T> parser) {
        return find(key, parser).orElse(fallback);
    }

    /** A required text. Reports a problem and returns an empty text if it is missing. */
    public String required(String key, Function<String, String> parser) {
        if (!has(key)) {
            problems.add(line, path + key + ": missing (expected: a value)");
            return "";
        }
        return find(key, parser).orElse("");
    }

    /** A list of texts; empty if it is missing. */
    public List<String> list(String key) {
        readKeys.add(key);
        Node value = values.get(key);
        if (value == null) {
            return List.of();
        }
        List<String> texts = new ArrayList<>();
        if (value instanceof SequenceNode sequence
                && sequence.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
            sequence.getValue().forEach(item -> texts.add(text((ScalarNode) item)));
        } else {
            addProblem(key, "not a list of words (expected: [word, word])");
        }
        return List.copyOf(texts);
    }

    /** A mapping of texts; empty if it is missing. */
    public Map<String, String> map(String key) {
        return section(key).map(Section::texts).orElse(Map.of());
    }

    /** All values of this section, which have to be texts. */
    public Map<String, String> texts() {
        Map<String, String> map = new LinkedHashMap<>();
        for (String name : keys()) {
            find(name, Function.identity()).ifPresent(value -> map.put(name, value));
        }
        return map;
    }

    /** Whether the value of a key is a nested section. */
    public boolean isSection(String key) {
        return values.get(key) instanceof MappingNode;
    }

    /** Whether the value of a key is a single text. */
    public boolean isText(String key) {
        return values.get(key) instanceof ScalarNode;
    }

    /** An optional nested section. */
    public Optional<Section> section(String key) {
        readKeys.add(key);
        Node value = values.get(key);
        if (value instanceof MappingNode mapping) {
            return Optional.of(new Section(path + key + ".", mapping, variables, problems));
        }
        if (value != null) {
            addProblem(key, "not a block (expected: lines of key: value under it)");
        }
        return Optional.empty();
    }

    /** Passes each section of an optional list to the reader. Problems name their keys without a path. */
    public void forEachSection(String key, Consumer<Section> reader) {
        readKeys.add(key);
        Node value = values.get(key);
        if (value instanceof SequenceNode sequence) {
            for (Node item : sequence.getValue()) {
                if (item instanceof MappingNode mapping) {
                    reader.accept(new Section(mapping, variables, problems));
                } else {
                    problems.add(line(item), path + key + ": an item that is not a block (expected: - key: value)");
                }
            }
        } else if (value != null) {
            addProblem(key, "not a list (expected: items that begin with '- ', or [] for none)");
        }
    }

    /** Reports a problem with the value of a key, or with the section if the key is missing. */
    public void addProblem(String key, String problem) {
        problems.add(lineOf(key), path + key + ": " + problem);
    }

    /** The line of the value of a key, or of the section if the key is missing. */
    public int lineOf(String key) {
        Node value = values.get(key);
        return value == null ? line : line(value);
    }

    /** Reports all keys that were not read as unknown. */
    public void reportUnknownKeys() {
        values.forEach((key, value) -> {
            if (!readKeys.contains(key)) {
                String hint = Spelling.similar(key, readKeys)
                        .map(name -> "did you mean " + name + "?")
                        .orElse("expected: one of "
                                + String.join(", ", readKeys.stream().sorted().toList()));
                addProblem(key, "unknown (" + hint + ")");
            }
        });
    }

    /** The line in which a node begins, from 1. */
    public static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
    }

    private @Nullable String scalar(String key) {
        readKeys.add(key);
        Node value = values.get(key);
        if (value == null || value instanceof ScalarNode) {
            return value == null ? null : text((ScalarNode) value);
        }
        addProblem(key, "not one value (expected: key: value)");
        return null;
    }

    private String text(ScalarNode value) {
        return variables.apply(value.getValue());
    }

    private static String quoted(String text) {
        return text.length() > MAX_QUOTE_CHARS ? text.substring(0, MAX_QUOTE_CHARS) + "..." : text;
    }
}
