// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.keeper.disk.TextChecksum;
import dev.muster.reserved.IncidentType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes an incident as a line of the journal: JSON with a checksum. Release 0.1.0 crashes when it reads an unknown
 * type, so a type that was added later is stored in an additional field, and the regular field gets a type that release
 * 0.1.0 knows. Stateless.
 */
final class IncidentLine {
    private static final Gson JSON = new Gson();
    private static final String TYPE_FIELD = "type";
    private static final String LATER_TYPE_FIELD = "laterType";
    private static final Set<String> LATER_TYPES = Set.of(IncidentType.NOT_LISTED.name());
    /** The type that is written in place of a later one. Release 0.1.0 does nothing with this type but display it. */
    private static final String SUBSTITUTE_TYPE = IncidentType.ROUTES_KEPT_BACK.name();

    private IncidentLine() {}

    static byte[] write(Incident incident) {
        JsonObject json = JSON.toJsonTree(incident).getAsJsonObject();
        if (LATER_TYPES.contains(incident.type())) {
            json.addProperty(LATER_TYPE_FIELD, incident.type());
            json.addProperty(TYPE_FIELD, SUBSTITUTE_TYPE);
        }
        return (TextChecksum.prepend(JSON.toJson(json)) + "\n").getBytes(StandardCharsets.UTF_8);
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
