// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A YAML mapping together with its text. Reads values by their dotted names, and changes whole entries while all other lines and their
 * comments stay. Immutable.
 */
public final class YamlDocument {
    private static final Pattern COMMENT = Pattern.compile("(?:^|\\s)#\\s*(\\S*)");

    private final String text;
    /** The top-level entries by key. */
    private final Map<String, NodeTuple> entries = new LinkedHashMap<>();
    /** The value of each entry that has no further keys, by its dotted name. */
    private final Map<String, Node> leaves = new LinkedHashMap<>();

    private final Map<String, Object> tree = new LinkedHashMap<>();
    /** Whether each top-level key begins a line, so that entries can be cut out and appended. */
    private final boolean hasOneKeyPerLine;

    /**
     * A scalar value or list item, with the comment that follows it.
     *
     * @param comment the first word of the comment in its line; empty if there is none
     */
    public record Word(String text, String comment) {}

    private YamlDocument(String text, Optional<MappingNode> root, Object values) {
        this.text = text;
        root.ifPresent(mapping -> {
            mapping.getValue().forEach(entry -> entries.put(nameOf(entry), entry));
            collectLeaves("", mapping);
        });
        if (values instanceof Map<?, ?> map) {
            map.forEach((key, value) -> tree.put(String.valueOf(key), value));
        }
        this.hasOneKeyPerLine = root.map(mapping -> mapping.getFlowStyle() != FlowStyle.FLOW)
                        .orElse(true)
                && entries.values().stream()
                        .allMatch(entry -> startOf(entry.getKeyNode()) == lineStart(startOf(entry.getKeyNode())));
    }

    /** Returns a document without entries. */
    public static YamlDocument empty() {
        return new YamlDocument("", Optional.empty(), "");
    }

    /**
     * Parses a text.
     *
     * @throws UnreadableFileException if it is not YAML, or its top level is not a mapping
     */
    public static YamlDocument parse(String text) throws UnreadableFileException {
        // This also rejects recursive aliases, which would make the document infinite.
        Object values = YamlTree.read(text);
        Optional<Node> root = Yaml.read(text);
        if (!(values instanceof Map) && !values.equals("")) {
            throw new UnreadableFileException(1, "no keys (expected: lines of the form key: value)", null);
        }
        return new YamlDocument(text, root.filter(MappingNode.class::isInstance).map(MappingNode.class::cast), values);
    }

    private void collectLeaves(String prefix, MappingNode mapping) {
        for (NodeTuple entry : mapping.getValue()) {
            if (entry.getValueNode() instanceof MappingNode nested) {
                collectLeaves(prefix + nameOf(entry) + ".", nested);
            } else {
                leaves.put(prefix + nameOf(entry), entry.getValueNode());
            }
        }
    }

    private static String nameOf(NodeTuple entry) {
        return entry.getKeyNode() instanceof ScalarNode key ? key.getValue() : "";
    }

    public String text() {
        return text;
    }

    /** Whether there is a top-level entry with this key. */
    public boolean has(String key) {
        return entries.containsKey(key);
    }

    /** Returns the dotted names of all entries without further keys, such as {@code tls.mode}. */
    public List<String> names() {
        return List.copyOf(leaves.keySet());
    }

    /** Whether the entry with this dotted name is a list. */
    public boolean isList(String name) {
        return leaves.get(name) instanceof SequenceNode;
    }

    /** Returns the value of the entry with this dotted name, with commas between the items of a list. Empty if there is none. */
    public String value(String name) {
        return String.join(",", values(name));
    }

    /** Returns the items of a list, or the only value. */
    public List<String> values(String name) {
        return scalars(name).map(ScalarNode::getValue).toList();
    }

    /** Returns the items of a list, or the only value, each with the first word of its comment. */
    public List<Word> words(String name) {
        return scalars(name)
                .map(scalar -> new Word(scalar.getValue(), commentAfter(scalar)))
                .toList();
    }

    private Stream<ScalarNode> scalars(String name) {
        Node value = leaves.get(name);
        return (value instanceof SequenceNode list ? list.getValue().stream() : Stream.ofNullable(value))
                .filter(ScalarNode.class::isInstance)
                .map(ScalarNode.class::cast);
    }

    private String commentAfter(Node node) {
        Matcher comment = COMMENT.matcher(text.substring(endOf(node), lineEnd(endOf(node))));
        return comment.find() ? comment.group(1) : "";
    }

    /** Returns the lines of a top-level entry; empty if there is none. */
    public String entry(String key) {
        NodeTuple entry = entries.get(key);
        if (entry == null) {
            return "";
        }
        return hasOneKeyPerLine
                ? text.substring(startOf(entry.getKeyNode()), entryEnd(entry))
                : asLine(key, tree.get(key));
    }

    /**
     * Returns the document with a top-level entry replaced by these lines, which are appended if there is no such entry. If the text
     * cannot be edited in place, as in JSON or when an alias refers to the entry, all other entries are written anew, without comments.
     *
     * @param lines end with a line feed; none to remove the entry
     * @throws UnreadableFileException if they are not YAML
     */
    public YamlDocument with(String key, String lines) throws UnreadableFileException {
        Map<String, Object> expected = new LinkedHashMap<>(tree);
        expected.remove(key);
        String others = expected.entrySet().stream()
                .map(each -> asLine(each.getKey(), each.getValue()))
                .collect(Collectors.joining());
        expected.putAll(parse(lines).tree);
        Optional<YamlDocument> edited = edit(key, lines).filter(result -> result.tree.equals(expected));
        return edited.isPresent() ? edited.get() : parse(others + lines);
    }

    private Optional<YamlDocument> edit(String key, String lines) {
        NodeTuple entry = entries.get(key);
        if (entry == null && lines.isEmpty()) {
            return Optional.of(this);
        }
        try {
            return !hasOneKeyPerLine
                    ? Optional.empty()
                    : Optional.of(parse(
                            entry == null
                                    ? text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + lines
                                    : text.substring(0, startOf(entry.getKeyNode()))
                                            + lines
                                            + text.substring(entryEnd(entry))));
        } catch (UnreadableFileException notPossible) {
            return Optional.empty();
        }
    }

    /**
     * Returns the document with another text for one of the {@link #values} of an entry. Its quotes stay.
     *
     * @param replacement needs no quotes in YAML
     * @throws UnreadableFileException if the result is not YAML
     */
    public YamlDocument withValue(String name, int index, String replacement) throws UnreadableFileException {
        ScalarNode scalar = scalars(name).skip(index).findFirst().orElseThrow();
        String written = text.substring(startOf(scalar), endOf(scalar));
        String edited =
                written.contains(scalar.getValue()) ? written.replace(scalar.getValue(), replacement) : replacement;
        return parse(text.substring(0, startOf(scalar)) + edited + text.substring(endOf(scalar)));
    }

    private static String asLine(String key, @Nullable Object value) {
        Gson json = new GsonBuilder().disableHtmlEscaping().create();
        return (key.matches("[\\w.-]+") ? key : json.toJson(key)) + ": " + json.toJson(value) + "\n";
    }

    /**
     * Returns the offset after the last line of an entry. A block ends with its last value, because the parser's end
     * mark includes the comments that follow.
     */
    private int entryEnd(NodeTuple entry) {
        Node last = entry.getValueNode();
        while (last instanceof CollectionNode<?> block && block.getFlowStyle() != FlowStyle.FLOW) {
            Object item = block.getValue().get(block.getValue().size() - 1);
            last = item instanceof NodeTuple tuple ? tuple.getValueNode() : (Node) item;
        }
        int end = Math.max(endOf(last), endOf(entry.getKeyNode()));
        return end == lineStart(end) ? end : Math.min(text.length(), lineEnd(end) + 1);
    }

    private int lineStart(int offset) {
        return text.lastIndexOf('\n', offset - 1) + 1;
    }

    private int lineEnd(int offset) {
        int end = text.indexOf('\n', offset);
        return end < 0 ? text.length() : end;
    }

    /** Returns the char offset at which a node starts. The parser counts code points. */
    private int startOf(Node node) {
        return text.offsetByCodePoints(0, node.getStartMark().orElseThrow().getIndex());
    }

    private int endOf(Node node) {
        return text.offsetByCodePoints(0, node.getEndMark().orElseThrow().getIndex());
    }
}
