// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/** Formats the incidents of a keeper as table rows. The input is the JSON answer of the keeper. Stateless. */
public final class IncidentView {
    public static final Columns<JsonObject> COLUMNS = Columns.<JsonObject>none()
            .number("NUMBER", incident -> UnitView.text(incident, "number"))
            .text("TIME", incident -> UnitView.moment(incident, "atMillis"))
            .text("INCIDENT", incident -> UnitView.text(incident, "id"))
            .text("TYPE", incident -> UnitView.text(incident, "type"))
            .text("TEXT", incident -> UnitView.text(incident, "text"))
            .details("INCIDENT");

    private IncidentView() {}

    /** Returns the incidents in an answer of the keeper. */
    public static List<JsonObject> incidents(JsonObject answer) {
        return UnitView.objects(answer, "incidents");
    }

    /** Returns the id of the newest incident that reports a memory error. */
    public static Optional<String> lastMemoryError(JsonObject answer) {
        return incidents(answer).stream()
                .filter(incident -> UnitView.text(incident, "type").startsWith("MEMORY_ERROR_"))
                .map(incident -> UnitView.text(incident, "id"))
                .reduce((older, newer) -> newer);
    }
}
