// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * A list of YAML nodes that takes about as much memory as their text, and builds a node on each access. The nodes of
 * the parser take many times as much. Values and the lines in which they begin are kept; tags, styles and columns are
 * not.
 *
 * <p>A node that an alias or a merge key repeats is not copied, because a short text can repeat it billions of times. Not thread-safe.
 */
final class PackedNodes extends AbstractList<Node> {
    private static final int SCALAR = 0;
    private static final int MAPPING = 1;
    private static final int REFERENCE = 2;
    private static final int[] NO_SNIPPET = {};

    private final List<String> items = new ArrayList<>();
    private final List<Node> referenced = new ArrayList<>();

    /** Appends an item. {@code start} is the index in the text at which it is written, also if it is an alias. */
    void append(Node item, int start) {
        PackedText.Writer out = new PackedText.Writer();
        pack(item, start, Collections.newSetFromMap(new IdentityHashMap<>()), out);
        items.add(out.packed());
    }

    @Override
    public Node get(int index) {
        return unpack(new PackedText.Reader(items.get(index)));
    }

    @Override
    public int size() {
        return items.size();
    }

    /** Returns a mark that has only a line number. The parser's marks keep the surrounding text in memory. */
    static Optional<Mark> markOfLine(int line) {
        return Optional.of(new Mark("", -1, line, 0, NO_SNIPPET, 0));
    }

    private void pack(Node node, int start, Set<Node> seen, PackedText.Writer out) {
        Mark mark = node.getStartMark().orElseThrow();
        boolean isFirstUse = mark.getIndex() >= start && seen.add(node);
        if (isFirstUse && node instanceof ScalarNode scalar) {
            out.number(SCALAR).number(mark.getLine()).text(scalar.getValue());
        } else if (isFirstUse && node instanceof MappingNode mapping) {
            out.number(MAPPING).number(mark.getLine()).number(mapping.getValue().size());
            for (NodeTuple entry : mapping.getValue()) {
                pack(entry.getKeyNode(), start, seen, out);
                pack(entry.getValueNode(), start, seen, out);
            }
        } else {
            out.number(REFERENCE).number(referenced.size());
            referenced.add(node);
        }
    }

    private Node unpack(PackedText.Reader in) {
        int kind = in.integer();
        if (kind == REFERENCE) {
            return referenced.get(in.integer());
        }
        Optional<Mark> start = markOfLine(in.integer());
        if (kind == SCALAR) {
            return new ScalarNode(Tag.STR, true, in.text(), ScalarStyle.PLAIN, start, Optional.empty());
        }
        List<NodeTuple> entries = new ArrayList<>();
        for (int left = in.integer(); left > 0; left--) {
            entries.add(new NodeTuple(unpack(in), unpack(in)));
        }
        return new MappingNode(Tag.MAP, true, entries, FlowStyle.BLOCK, start, Optional.empty());
    }
}
