// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * The client addresses of the nodes that a program connects to first. The sources, in this order: the option
 * {@code --endpoints}, the variable MUSTER_ENDPOINTS, the setting {@code peers} of the node on this host, and three
 * default ports on loopback. Immutable.
 *
 * @param addresses the client addresses, each {@code host:port}
 * @param origin the source of the addresses, for error messages
 */
public record Endpoints(List<String> addresses, String origin) {
    private static final String OPTION = "--endpoints";
    private static final String VARIABLE = "MUSTER_ENDPOINTS";
    private static final String CONFIG_VARIABLE = "MUSTER_CONFIG";
    /** The environment variables that {@link #find} reads. */
    public static final Set<String> VARIABLES = Set.of(VARIABLE, CONFIG_VARIABLE);

    private static final String CONFIG_FILE = "/etc/muster/muster.yaml";
    private static final String LOCAL = "127.0.0.1:7440,127.0.0.1:7450,127.0.0.1:7460";
    private static final String PEERS = "peers";
    private static final Pattern PEER =
            Pattern.compile("[^=\\s]+=((?:\\[[0-9a-fA-F:.]+]|[A-Za-z0-9._-]+):([0-9]{1,5}))");
    private static final int HIGHEST_PORT = 65_535;

    /**
     * Finds the addresses.
     *
     * @param option the value of {@code --endpoints}, or null if the option is absent
     * @param environment the environment variables; an empty variable counts as unset
     */
    public static Endpoints find(@Nullable String option, Map<String, String> environment) {
        if (option != null) {
            return new Endpoints(split(option), OPTION);
        }
        String variable = environment.getOrDefault(VARIABLE, "");
        return variable.isEmpty() ? fromNodeConfiguration(environment) : new Endpoints(split(variable), VARIABLE);
    }

    /** Whether the user named the addresses for this program, by the option or the variable. */
    public boolean areNamed() {
        return origin.equals(OPTION) || origin.equals(VARIABLE);
    }

    private static Endpoints fromNodeConfiguration(Map<String, String> environment) {
        String configured = environment.getOrDefault(CONFIG_VARIABLE, "");
        String file = configured.isEmpty() ? CONFIG_FILE : configured;
        String problem;
        try {
            List<String> peers = peers(TextFile.read(Path.of(file)));
            if (!peers.isEmpty()) {
                return new Endpoints(peers, PEERS + " in " + file);
            }
            problem = "it has no " + PEERS;
        } catch (UnreadableFileException e) {
            problem = String.valueOf(e.getMessage());
        }
        return new Endpoints(split(LOCAL), "the default, because " + file + " could not be used: " + problem);
    }

    /** Returns the addresses in the {@code peers} setting of a node. Skips entries that a node would reject. */
    private static List<String> peers(String yaml) throws UnreadableFileException {
        Optional<Node> root = Yaml.read(yaml);
        return root.filter(MappingNode.class::isInstance).stream()
                .flatMap(mapping -> ((MappingNode) mapping).getValue().stream())
                .filter(entry -> text(entry.getKeyNode()).equals(PEERS))
                .flatMap(entry -> split(text(entry.getValueNode())).stream())
                .map(PEER::matcher)
                .filter(peer -> peer.matches() && isPort(peer))
                .map(peer -> peer.group(1))
                .toList();
    }

    private static boolean isPort(Matcher peer) {
        int port = Integer.parseInt(peer.group(2));
        return port >= 1 && port <= HIGHEST_PORT;
    }

    /** Returns the text of a scalar. Joins the items of a list with commas, as the node does. */
    private static String text(Node node) {
        if (node instanceof SequenceNode list) {
            return list.getValue().stream().map(Endpoints::text).collect(Collectors.joining(","));
        }
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    private static List<String> split(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList();
    }
}
