// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.founding;

import dev.muster.internal.v1.IdentifyResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The setting {@code bootstrap} of a node, and the explanation of a wait that this setting causes. Immutable.
 *
 * @param isOn whether the node may take part in founding an empty cluster
 * @param onWait receives why the node waits and what to do; an empty text if the setting is not the cause any more
 */
public record BootstrapSetting(boolean isOn, Consumer<String> onWait) {
    /** The default: nodes without data found a cluster. */
    public static final BootstrapSetting ON = new BootstrapSetting(true, reason -> {});

    /**
     * The placeholder cluster id that a node announces when it refuses to found a cluster. A node waits while a peer announces a cluster id without members.
     */
    static final String REFUSAL = "waiting";

    private static final String REMEDY =
            "stop all nodes and restore a backup on each ('muster backup restore'), or start"
                    + " all nodes once with `bootstrap: on` for an empty cluster, which may repeat numbers";

    /**
     * Explains why no cluster is founded although no node is a member of one. Empty if no node refuses to found it.
     *
     * @param refuses whether this node refuses
     * @param answers the answers of the other nodes, by name
     * @param silent the other nodes that have not answered
     */
    static String explain(
            String node,
            boolean refuses,
            boolean hasBackup,
            Map<String, IdentifyResponse> answers,
            List<String> silent) {
        List<String> refusing = nodes(answers, answer -> answer.getClusterId().equals(REFUSAL));
        if (!refuses && refusing.isEmpty()) {
            return "";
        }
        String cause = "node " + node + " founds no cluster, because `bootstrap` is off and there is no data on "
                + (refuses ? "this node" : String.join(", ", refusing)) + "; ";
        if (hasBackup) {
            return cause + "stop each such node, restore the backup of " + node + " there, and start it";
        }
        List<String> restored = nodes(answers, answer -> !answer.getBackup().isEmpty());
        if (!restored.isEmpty()) {
            return cause + "stop this node, restore the backup of " + String.join(", ", restored)
                    + " here, and start it";
        }
        // Advise a restore only as the last resort while a node does not answer: it may have newer data than any
        // backup.
        return silent.isEmpty()
                ? cause + "no node has the data of the cluster: " + REMEDY
                : cause + "start or reconnect " + String.join(", ", silent)
                        + ", which may have the data of the cluster; only if all data is lost, " + REMEDY;
    }

    private static List<String> nodes(Map<String, IdentifyResponse> answers, Predicate<IdentifyResponse> condition) {
        return answers.entrySet().stream()
                .filter(answer -> condition.test(answer.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
