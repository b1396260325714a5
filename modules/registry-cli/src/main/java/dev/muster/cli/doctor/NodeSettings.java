// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.config.HostPort;
import dev.muster.config.RaisedValueException;
import dev.muster.config.Values;
import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;

/**
 * The settings of the node on this host that the checks need. An environment variable wins over the file, as for the node itself.
 * Immutable.
 *
 * @param node the name of the node
 * @param data its data folder
 * @param peers the client ports of all nodes
 * @param own the client port of this node in {@code peers}; empty if it is not there
 * @param listen the address at which the node listens
 * @param diskReserve the number of bytes that the node keeps free
 * @param tls the certificates of the node; empty if it uses none
 * @param http whether the nodes have an HTTP port
 */
public record NodeSettings(
        String node,
        Path data,
        List<HostPort> peers,
        Optional<HostPort> own,
        Optional<HostPort> listen,
        long diskReserve,
        Optional<TlsFiles> tls,
        boolean http) {
    private static final String DISK_RESERVE = "256MiB";

    /** Copies the list. */
    public NodeSettings {
        peers = List.copyOf(peers);
    }

    /**
     * Returns the settings of the node; nothing if they describe no node.
     *
     * @param file the settings in the configuration file, by their full names
     * @throws IllegalArgumentException if a value is invalid
     */
    public static Optional<NodeSettings> of(Map<String, String> file, Map<String, String> environment) {
        Function<String, String> settings = key -> value(key, file, environment);
        if (settings.apply("node").isEmpty() || settings.apply("data").isEmpty()) {
            return Optional.empty();
        }
        List<String[]> peers = Arrays.stream(settings.apply("peers").split(",", -1))
                .map(peer -> peer.strip().split("=", 2))
                .filter(peer -> peer.length == 2)
                .toList();
        Optional<HostPort> own = peers.stream()
                .filter(peer -> peer[0].equals(settings.apply("node")))
                .map(peer -> parse("peers", peer[1], HostPort::parse))
                .findFirst();
        String reserve = settings.apply("disk.reserve");
        String listen = settings.apply("listen");
        return Optional.of(new NodeSettings(
                settings.apply("node"),
                folder(settings.apply("data"), environment),
                peers.stream()
                        .map(peer -> parse("peers", peer[1], HostPort::parse))
                        .toList(),
                own,
                listen.isEmpty() ? own : Optional.of(parse("listen", listen, HostPort::parse)),
                parse("disk.reserve", reserve.isEmpty() ? DISK_RESERVE : reserve, Values.size(1L << 20, 1L << 40)),
                tls(settings),
                !List.of("off", "false").contains(settings.apply("http").toLowerCase(Locale.ROOT))));
    }

    private static Optional<TlsFiles> tls(Function<String, String> settings) {
        String mode = settings.apply("tls.mode");
        return mode.isEmpty() || mode.equalsIgnoreCase("off")
                ? Optional.empty()
                : TlsFiles.parse(settings.apply("tls.ca"), settings.apply("tls.cert"), settings.apply("tls.key"));
    }

    private static String value(String key, Map<String, String> file, Map<String, String> environment) {
        String variable =
                "MUSTER_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
        String value = environment.getOrDefault(variable, "");
        return value.isEmpty() ? file.getOrDefault(key, "") : value;
    }

    /** Returns the folder with the home folder in place of {@code ~} or {@code $HOME}, as the node does it. */
    private static Path folder(String text, Map<String, String> environment) {
        return Path.of(text.replaceFirst(
                        "^(?:~|\\$HOME|\\$\\{HOME})(?=/|$)",
                        Matcher.quoteReplacement(environment.getOrDefault("HOME", "~"))))
                .toAbsolutePath()
                .normalize();
    }

    private static <T> T parse(String key, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (RaisedValueException e) {
            return parser.apply(e.limit());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": " + text + " (expected: " + e.getMessage() + ")", e);
        }
    }
}
