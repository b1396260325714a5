// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.context.Context;
import dev.muster.cli.output.JsonFields;
import dev.muster.cli.output.TerminalText;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.MusterException;
import dev.muster.reserved.NodeWarnings;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code muster leader}: transfers the leadership. */
@Command(name = "leader", header = "Changes the leader.")
public final class LeaderCommand {
    private final Context context;

    public LeaderCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "transfer",
            header = "Transfers the leadership to another node and prints the name of the new leader.")
    int transfer(
            @Parameters(
                            paramLabel = "NODE",
                            arity = "0..1",
                            defaultValue = "",
                            description = "The new leader. Default: any other node.")
                    String node) {
        return context.run(client -> {
            String leader = client.cluster().transferLeadership(node);
            context.output()
                    .result(
                            leader + " leads",
                            List.of(leader),
                            () -> new JsonFields().text("leader", leader).toObject());
            faultsOf(leader, client.cluster())
                    .forEach(fault -> context.output()
                            .printMessage(TerminalText.line("warning: " + leader + ": " + fault
                                    + "; until that is repaired, the node will hand over again")));
        });
    }

    /**
     * Returns the node's warnings that it is unfit to lead or refuses writes. Ignores a failed query, because the leadership transfer
     * has already succeeded.
     */
    private static List<String> faultsOf(String node, ClusterAdmin cluster) {
        try {
            return cluster.members().stream()
                    .filter(member -> member.node().equals(node))
                    .flatMap(member -> cluster.status(member.address()).warnings().stream())
                    .filter(warning ->
                            warning.startsWith(NodeWarnings.UNFIT) || warning.startsWith(NodeWarnings.REFUSES_WRITES))
                    .toList();
        } catch (MusterException e) {
            return List.of();
        }
    }
}
