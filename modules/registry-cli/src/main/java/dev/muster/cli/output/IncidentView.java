// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Formats the incidents of a keeper as table rows. The input is the JSON answer of the keeper. Stateless. */
public final class IncidentView {
    public static final Columns<JsonObject> COLUMNS = Columns.<JsonObject>none()
            .number("NUMBER", incident -> UnitView.text(incident, "number"))
            .text("TIME", incident -> UnitView.moment(incident, "atMillis"))
            .text("INCIDENT", incident -> UnitView.text(incident, "id"))
            .text("TYPE", incident -> UnitView.text(incident, "type"))
            .text("TEXT", incident -> UnitView.text(incident, "text"))
            .details("INCIDENT");

    private static final Set<String> TYPES_WITH_BUNDLES =
            Set.of("MEMORY_ERROR_WITH_RESTART_AFTER", "MEMORY_ERROR_WITHOUT_RESTART");

    private IncidentView() {}

    /** Returns the incidents in an answer of the keeper. */
    public static List<JsonObject> incidents(JsonObject answer) {
        return UnitView.objects(answer, "incidents");
    }

    /** Returns the ids of the incidents that may have a bundle, the newest first. */
    public static List<String> memoryErrors(JsonObject answer) {
        List<JsonObject> newestFirst = new ArrayList<>(incidents(answer));
        Collections.reverse(newestFirst);
        return newestFirst.stream()
                .filter(incident -> TYPES_WITH_BUNDLES.contains(UnitView.text(incident, "type")))
                .map(incident -> UnitView.text(incident, "id"))
                .toList();
    }
}
