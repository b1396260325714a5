// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.Yaml;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Keeps the values of {@link ProbeHeaders} out of texts that show the file of a manifest. Stateless. */
public final class HeaderRedaction {
    private static final List<String> PROBES = List.of("ready", "alive");
    private static final String MASK = "<hidden>";

    private HeaderRedaction() {}

    /** Whether a full key, such as {@code ready.headers.Host}, is that of a header. */
    static boolean isHeader(String key) {
        return PROBES.stream().anyMatch(probe -> key.startsWith(probe + ".headers."));
    }

    /**
     * Returns the text of the manifest file with the values of probe headers masked. The values are located by their
     * position and not by a text search, because YAML can escape or fold them.
     */
    public static String textOf(Manifest manifest) {
        String text = manifest.source().text();
        StringBuilder shown = new StringBuilder(text);
        try {
            Yaml.read(text).stream()
                    .flatMap(root -> PROBES.stream().flatMap(probe -> child(root, probe)))
                    .flatMap(probe -> child(probe, "headers"))
                    .flatMap(HeaderRedaction::entries)
                    .map(NodeTuple::getValueNode)
                    .distinct()
                    .sorted(Comparator.comparingInt(HeaderRedaction::start).reversed())
                    .forEachOrdered(value -> shown.replace(
                            text.offsetByCodePoints(0, start(value)), text.offsetByCodePoints(0, end(value)), MASK));
        } catch (UnreadableFileException e) {
            throw new IllegalStateException("the text of a parsed manifest is not YAML", e);
        }
        return shown.toString();
    }

    private static Stream<Node> child(Node parent, String key) {
        return entries(parent)
                .filter(entry -> entry.getKeyNode() instanceof ScalarNode name
                        && name.getValue().equals(key))
                .map(NodeTuple::getValueNode);
    }

    private static Stream<NodeTuple> entries(Node node) {
        return node instanceof MappingNode mapping ? mapping.getValue().stream() : Stream.empty();
    }

    private static int start(Node node) {
        return node.getStartMark().orElseThrow().getIndex();
    }

    private static int end(Node node) {
        return node.getEndMark().orElseThrow().getIndex();
    }
}
