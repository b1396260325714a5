// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import com.google.gson.JsonObject;
import dev.muster.reserved.IncidentType;
import java.util.List;
import java.util.Optional;

/** Formats the incidents of a keeper as table rows. The input is the JSON answer of the keeper. Stateless. */
public final class IncidentView {
    public static final Columns<JsonObject> COLUMNS = columns(false);

    private IncidentView() {}

    /** Prints the incidents in an answer of the keeper. */
    public static void print(JsonObject answer, Output output) {
        output.list(output.isCompact() ? columns(true) : COLUMNS, incidents(answer), () -> answer);
    }

    private static Columns<JsonObject> columns(boolean hasShortTypes) {
        return Columns.<JsonObject>none()
                .number("NUMBER", incident -> UnitView.text(incident, "number"))
                .text("TIME", incident -> UnitView.moment(incident, "atMillis"))
                .text("INCIDENT", incident -> UnitView.text(incident, "id"))
                .text("TYPE", incident -> type(incident, hasShortTypes))
                .text("TEXT", incident -> UnitView.text(incident, "text"))
                .details("NUMBER");
    }

    /** Returns the id of the newest incident that reports a memory error of a JVM. */
    public static Optional<String> lastMemoryError(JsonObject answer) {
        return incidents(answer).stream()
                .filter(incident -> UnitView.text(incident, "type").startsWith("MEMORY_"))
                .map(incident -> UnitView.text(incident, "id"))
                .filter(id -> incidents(answer).stream().noneMatch(incident -> isAtLimit(incident, id)))
                .distinct()
                .reduce((older, newer) -> newer);
    }

    /** The program of such an incident need not be a JVM. */
    private static boolean isAtLimit(JsonObject incident, String id) {
        return UnitView.text(incident, "id").equals(id)
                && incident.get("fields") instanceof JsonObject fields
                && UnitView.text(fields, "kind").equals("LIMIT");
    }

    private static List<JsonObject> incidents(JsonObject answer) {
        return UnitView.objects(answer, "incidents");
    }

    private static String type(JsonObject incident, boolean isShort) {
        String name = UnitView.text(incident, "type");
        return isShort ? IncidentType.of(name).map(IncidentView::shortName).orElse(name) : name;
    }

    /** The stored names take up to half of a line. */
    private static String shortName(IncidentType type) {
        return switch (type) {
            case START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE,
                    START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_BEFORE -> "restart";
            case START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_AFTER,
                    START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_AFTER -> "restart result";
            case PROCESS_PID_IS_NOT_ALIVE -> "ended";
            case PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST -> "restart planned";
            case PROCESS_HUNG -> "hung";
            case PROCESS_UNREADY -> "unready";
            case PROCESS_READY_AGAIN -> "ready again";
            case CRASH_LOOP_BACKOFF -> "backoff";
            case GAVE_UP -> "gave up";
            case MEMORY_ERROR_WITH_RESTART_BEFORE -> "replacement";
            case MEMORY_ERROR_WITH_RESTART_AFTER -> "replacement result";
            case MEMORY_ERROR_WITHOUT_RESTART -> "memory error";
            case MEMORY_DIAGNOSED -> "memory diagnosed";
            case MANIFEST_INVALID -> "invalid manifest";
            case UNRECORDED_PROCESS -> "unrecorded process";
            case ROUTES_KEPT_BACK -> "routes kept back";
            case NOT_LISTED -> "not listed";
            case DEPLOYMENT_STARTED -> "deployment";
            case DEPLOYMENT_SUCCEEDED -> "deployed";
            case DEPLOYMENT_FAILED -> "deployment failed";
            case INTERRUPTED -> "interrupted";
        };
    }
}
