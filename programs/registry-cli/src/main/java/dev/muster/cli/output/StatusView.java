// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.client.NodeStatus;
import dev.muster.client.UnreachablePort;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.function.Function;

/** Formats the status of the nodes as table rows and JSON. Nodes that did not answer have a row, too. Stateless. */
public final class StatusView {
    public static final Columns<NodeRow> COLUMNS = Columns.<NodeRow>none()
            .text("NODE", NodeRow::name)
            .text("ADDRESS", node -> node.answer().endpoint())
            .text("ROLE", StatusView::role)
            .number("TERM", of(status -> unsigned(status.term())))
            .text("LEADER", of(NodeStatus::leader))
            .text("READY", of(StatusView::ready))
            .number("REVISION", of(status -> unsigned(status.position().revision())))
            .number("APPLIED", of(status -> unsigned(status.appliedIndex())))
            .number("COMMIT", of(status -> unsigned(status.commitIndex())))
            .number("SNAPSHOT", of(status -> unsigned(status.snapshotIndex())))
            .number("INSTANCES", of(status -> unsigned(status.instances())))
            .number("LEASES", of(status -> unsigned(status.leases())))
            .number("SESSIONS", of(status -> unsigned(status.sessions())))
            .number("HELD", of(status -> unsigned(status.heldLeases())))
            .duration("UPTIME", node -> node.answer().answer().map(NodeStatus::uptime))
            .text("VERSION", of(NodeStatus::version))
            .optionalText("PROBLEM", node -> NodeProblem.of(node.answer()))
            .number("LEVEL", of(status -> Integer.toString(status.featureLevel())))
            .number("SUPPORTS", of(status -> Integer.toString(status.supportedFeatureLevel())))
            .details(
                    "SNAPSHOT",
                    "COMMIT",
                    "APPLIED",
                    "SESSIONS",
                    "SUPPORTS",
                    "LEASES",
                    "LEADER",
                    "LEVEL",
                    "TERM",
                    "HELD",
                    "INSTANCES",
                    "UPTIME");

    private StatusView() {}

    /** Returns the status of all nodes, backups and other sites, and the problems of the cluster. */
    public static JsonObject document(
            List<NodeRow> nodes,
            List<String> problems,
            BackupReports backups,
            SitesView sites,
            OptionalInt failuresTolerated) {
        JsonFields fields = new JsonFields()
                .flag("healthy", problems.isEmpty())
                .texts("problems", problems)
                .array("nodes", nodes.stream().map(StatusView::json).toList())
                .array(
                        "backups",
                        backups.known().stream().map(BackupReport::json).toList());
        if (!backups.failure().isEmpty()) {
            fields.text("backupsUnknown", backups.failure());
        }
        sites.put(fields);
        failuresTolerated.ifPresent(count -> fields.number("failuresTolerated", count));
        return fields.toObject();
    }

    /** Adds the warnings about changes that backups lack, if there are any. */
    public static JsonObject addBackupWarnings(JsonObject document, List<String> warnings) {
        if (!warnings.isEmpty()) {
            JsonArray texts = new JsonArray();
            warnings.forEach(texts::add);
            document.add("backupWarnings", texts);
        }
        return document;
    }

    private static JsonObject json(NodeRow node) {
        JsonFields fields = new JsonFields().text("endpoint", node.answer().endpoint());
        NodeProblem.put(fields, node.answer());
        node.answer().answer().ifPresentOrElse(status -> put(fields, status), () -> {
            if (!node.name().isEmpty()) {
                fields.text("node", node.name());
            }
        });
        return fields.toObject();
    }

    private static void put(JsonFields fields, NodeStatus status) {
        PositionJson.put(fields, status.position())
                .millis("ageMillis", status.age())
                .text("clusterId", status.clusterId())
                .text("node", status.node())
                .text("storageId", status.storageId())
                .text("role", status.role().name().toLowerCase(Locale.ROOT))
                .number("term", status.term())
                .text("leader", status.leader())
                .text("leaderAddress", status.leaderAddress())
                .flag("ready", status.ready())
                .text("grey", status.grey())
                .millis("diskMillis", status.diskTime())
                .number("appliedIndex", status.appliedIndex())
                .number("commitIndex", status.commitIndex())
                .number("snapshotIndex", status.snapshotIndex())
                .number("services", status.services())
                .number("instances", status.instances())
                .number("leases", status.leases())
                .number("sessions", status.sessions())
                .number("watches", status.watches())
                .number("heldLeases", status.heldLeases())
                .millis("uptimeMillis", status.uptime())
                .text("version", status.version())
                .number("featureLevel", status.featureLevel())
                .number("supportedFeatureLevel", status.supportedFeatureLevel())
                .text("notReady", status.notReady())
                .array(
                        "unreachablePorts",
                        status.unreachablePorts().stream().map(StatusView::json).toList())
                .texts("warnings", status.warnings());
    }

    private static JsonObject json(UnreachablePort port) {
        return new JsonFields()
                .text("node", port.node())
                .text("address", port.address())
                .flag("raft", port.raft())
                .toObject();
    }

    private static String ready(NodeStatus status) {
        if (!status.ready()) {
            return "no";
        }
        return status.grey().isEmpty() ? "yes" : "grey";
    }

    private static String role(NodeRow node) {
        return node.answer()
                .answer()
                .map(status -> status.role().name().toLowerCase(Locale.ROOT))
                .orElse(NodeProblem.isUnreachable(node.answer()) ? "unreachable" : "failed");
    }

    private static Function<NodeRow, String> of(Function<NodeStatus, String> value) {
        return node -> node.answer().answer().map(value).orElse("");
    }

    private static String unsigned(long value) {
        return Long.toUnsignedString(value);
    }
}
