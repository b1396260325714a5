// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.keeper.disk.TextChecksum;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Encodes an incident as a line of the journal: JSON with a checksum. Stateless.
 */
final class IncidentLine {
    private static final Gson JSON = new Gson();
    private static final String TYPE_FIELD = "type";
    /** Journals of releases up to 0.8.0 have the true type of some incidents in this field, and a substitute in the regular one. */
    private static final String LATER_TYPE_FIELD = "laterType";

    private IncidentLine() {}

    static byte[] write(Incident incident) {
        return (TextChecksum.prepend(JSON.toJson(incident)) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** The incident; empty if the line is damaged. */
    static Optional<Incident> read(String line) {
        return TextChecksum.verify(line).map(text -> {
            JsonObject json = JSON.fromJson(text, JsonObject.class);
            JsonElement laterType = json.get(LATER_TYPE_FIELD);
            if (laterType != null) {
                json.add(TYPE_FIELD, laterType);
            }
            return JSON.fromJson(json, Incident.class);
        });
    }
}
