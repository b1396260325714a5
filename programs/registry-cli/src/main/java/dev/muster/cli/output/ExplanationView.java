// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import dev.muster.client.Explanation;
import dev.muster.client.Explanations;
import java.util.Locale;

/** Formats the output of {@code muster explain} as table rows and JSON. Stateless. */
public final class ExplanationView {
    public static final Columns<Explanation> COLUMNS = Columns.<Explanation>none()
            .text("ID", Explanation::id)
            .text("IN LOOKUP", line -> line.inLookup() ? "yes" : "no")
            .text("REASON", line -> reason(line))
            .text(
                    "SINCE",
                    line -> line.event()
                            .map(event -> Columns.seconds(event.time()))
                            .orElse(""))
            .number(
                    "EVENT",
                    line -> line.event()
                            .map(event -> Long.toUnsignedString(event.sequence()))
                            .orElse(""))
            .text("EXPLANATION", Explanation::text)
            .details("EVENT", "SINCE");

    private ExplanationView() {}

    public static JsonObject document(String namespace, String service, Explanations explanations) {
        JsonFields fields = new JsonFields().text("namespace", namespace).text("service", service);
        return PositionJson.put(fields, explanations.position())
                .array(
                        "instances",
                        explanations.instances().stream()
                                .map(ExplanationView::json)
                                .toList())
                .toObject();
    }

    private static JsonObject json(Explanation line) {
        JsonObject object = new JsonFields()
                .text("id", line.id())
                .flag("inLookup", line.inLookup())
                .text("reason", reason(line))
                .text("explanation", line.text())
                .toObject();
        object.add("event", line.event().<JsonElement>map(EventView::json).orElse(JsonNull.INSTANCE));
        return object;
    }

    private static String reason(Explanation line) {
        return line.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
