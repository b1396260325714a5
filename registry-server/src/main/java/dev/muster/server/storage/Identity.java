// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.storage;

import dev.muster.files.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a data folder: to which node and cluster it belongs. It is created when the folder is formatted and
 * completed when the node becomes a member. Immutable.
 *
 * <p>Each formatted folder gets a new random storage id, which is part of the Raft peer id. A node that has lost its
 * votes with its disk therefore never votes under its old peer id.
 *
 * @param node the name of the node
 * @param storageId 16 random hexadecimal digits
 * @param clusterName the configured name of the cluster
 * @param clusterId the id of the cluster; empty in phase FORMATTED
 * @param phase the progress of the node towards membership
 * @param founders the first members, each as {@code node storage-id raft-address client-address}; empty if this node is
 *     not one of them
 * @param foundingLevel the feature level at which the founders begin; 0 if this node is not one of them, or if a release up to 0.8.0 has
 *     written the identity
 */
public record Identity(
        String node,
        String storageId,
        String clusterName,
        String clusterId,
        Phase phase,
        List<String> founders,
        int foundingLevel) {
    private static final String FORMAT = "1";

    /** The progress of a node towards membership. */
    public enum Phase {
        /** The folder is empty. The node has never voted with it. */
        FORMATTED,
        /** The node has asked a cluster to admit it. */
        JOINING,
        /** The node is or was a member. It may have voted and acknowledged entries with this folder. */
        MEMBER
    }

    public Identity {
        founders = List.copyOf(founders);
    }

    static Identity formatted(String node, String storageId, String clusterName) {
        return new Identity(node, storageId, clusterName, "", Phase.FORMATTED, List.of(), 0);
    }

    boolean matches(String otherNode, String otherClusterName) {
        return node.equals(otherNode) && clusterName.equals(otherClusterName);
    }

    /** The Raft peer id: the node name and the storage id. */
    public String peerId() {
        return node + "-" + storageId;
    }

    /** The node name in a {@link #peerId()}. */
    public static String nodeOf(String peerId) {
        return peerId.substring(0, peerId.lastIndexOf('-'));
    }

    /** The storage id in a {@link #peerId()}. */
    public static String storageIdOf(String peerId) {
        return peerId.substring(peerId.lastIndexOf('-') + 1);
    }

    byte[] encode() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("format", FORMAT);
        fields.put("node", node);
        fields.put("storage", storageId);
        fields.put("cluster-name", clusterName);
        fields.put("cluster", clusterId);
        fields.put("phase", phase.name());
        fields.put("founders", String.join(",", founders));
        fields.put("founding-level", Integer.toString(foundingLevel));
        String body = fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue() + "\n")
                .collect(Collectors.joining());
        return (body + "check=" + Checksums.hex(body) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns null if the bytes are damaged or have another format. */
    static @Nullable Identity decode(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int check = text.lastIndexOf("check=");
        if (check < 0 || !text.substring(check).strip().equals("check=" + Checksums.hex(text.substring(0, check)))) {
            return null;
        }
        Map<String, String> fields = new LinkedHashMap<>();
        text.lines().forEach(line -> {
            int equals = line.indexOf('=');
            fields.put(line.substring(0, Math.max(equals, 0)), line.substring(equals + 1));
        });
        if (!FORMAT.equals(fields.get("format"))) {
            return null;
        }
        List<String> founders = Arrays.stream(
                        fields.getOrDefault("founders", "").split(","))
                .filter(founder -> !founder.isEmpty())
                .toList();
        return new Identity(
                fields.getOrDefault("node", ""),
                fields.getOrDefault("storage", ""),
                fields.getOrDefault("cluster-name", ""),
                fields.getOrDefault("cluster", ""),
                Phase.valueOf(fields.getOrDefault("phase", Phase.MEMBER.name())),
                founders,
                Integer.parseInt(fields.getOrDefault("founding-level", "0")));
    }
}
