// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.client.NodeAnswer;
import dev.muster.client.TakenSnapshot;
import java.util.List;
import java.util.function.Function;

/** Formats the snapshots of the nodes as table rows and JSON. Stateless. */
public final class SnapshotView {
    public static final Columns<Row> COLUMNS = Columns.<Row>none()
            .text("NODE", Row::node)
            .text("ADDRESS", row -> row.outcome().endpoint())
            .number("REVISION", of(taken -> taken.position().revision()))
            .number("INDEX", of(TakenSnapshot::index))
            .number("BYTES", of(TakenSnapshot::bytes))
            .optionalText("PROBLEM", row -> NodeProblem.of(row.outcome()));

    private SnapshotView() {}

    public static JsonObject document(List<Row> rows) {
        return new JsonFields()
                .array("snapshots", rows.stream().map(SnapshotView::json).toList())
                .toObject();
    }

    private static JsonObject json(Row row) {
        JsonFields fields =
                new JsonFields().text("endpoint", row.outcome().endpoint()).text("node", row.node());
        NodeProblem.put(fields, row.outcome());
        row.outcome()
                .answer()
                .ifPresent(taken -> PositionJson.put(fields, taken.position())
                        .number("index", taken.index())
                        .number("bytes", taken.bytes()));
        return fields.toObject();
    }

    private static Function<Row, String> of(Function<TakenSnapshot, Long> value) {
        return row ->
                row.outcome().answer().map(value).map(Long::toUnsignedString).orElse("");
    }

    /**
     * The result for one node. Immutable.
     *
     * @param node the name of the node, or an empty string if it did not answer
     * @param outcome the snapshot, or the reason why there is none
     */
    public record Row(String node, NodeAnswer<TakenSnapshot> outcome) {}
}
