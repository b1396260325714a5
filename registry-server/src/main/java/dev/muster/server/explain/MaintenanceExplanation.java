// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.maintenance.Maintenances;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Explanation;
import dev.muster.v1.MaintenanceRecord;
import dev.muster.v1.MaintenanceScope;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Extends the explanation of an instance with the maintenance that covers the instance, or during which the instance ended. Immutable. */
record MaintenanceExplanation(Catalog catalog, Maintenances known, ServiceName service) {
    Explanation addTo(Explanation explanation) {
        if (explanation.hasMaintenance()) {
            return with(explanation, "that was during", explanation.getMaintenance());
        }
        boolean wasCovered = explanation.getInstance().getOverrides().getMaintenance();
        if (explanation.getRegistered()) {
            return wasCovered ? with(explanation, "it is in", covering(explanation)) : explanation;
        }
        // If the id is still registered, this explanation is about an older incarnation, and the instance is not
        // missing.
        boolean isMissing = explanation.hasInstance() && catalog.instance(name(explanation)) == null;
        MaintenanceRecord present = isMissing ? covering(explanation) : null;
        if (present != null) {
            return with(explanation, "it is in", present);
        }
        return wasCovered ? with(explanation, "it left during", null) : explanation;
    }

    private InstanceName name(Explanation explanation) {
        return new InstanceName(service, explanation.getId());
    }

    private @Nullable MaintenanceRecord covering(Explanation explanation) {
        return known.around(InstanceRecord.of(name(explanation), explanation.getInstance()));
    }

    /** Appends the maintenance to the explanation. {@code record} is null if it is no longer known. */
    private Explanation with(Explanation explanation, String words, @Nullable MaintenanceRecord record) {
        Explanation.Builder result = explanation.toBuilder();
        String text = explanation.getExplanation() + "; " + words;
        return record == null
                ? result.setExplanation(text + " maintenance").build()
                : result.setExplanation(text + " the maintenance of " + describe(record))
                        .setMaintenance(record)
                        .build();
    }

    private String describe(MaintenanceRecord record) {
        String reason = record.getReason().isEmpty() ? "" : "\"" + record.getReason() + "\", ";
        String end = record.getEndMillis() == 0
                ? "without an end"
                : "until " + Instant.ofEpochMilli(record.getEndMillis()).truncatedTo(ChronoUnit.SECONDS);
        return subject(record.getScope()) + " (" + reason + "by " + record.getActor() + ", " + end
                + confirmation(record) + ")";
    }

    /**
     * Returns the text that says whether the operator has confirmed that the maintenance may leave a service without a serving
     * instance. Empty at feature levels without confirmations, and for the maintenance of a whole service, which needs none.
     */
    private String confirmation(MaintenanceRecord record) {
        MaintenanceScope scope = record.getScope();
        if (scope.getHost().isEmpty() && scope.getId().isEmpty()) {
            return "";
        }
        return record.getConfirmed() ? ", confirmed" : ", not confirmed";
    }

    private static String subject(MaintenanceScope scope) {
        if (!scope.getHost().isEmpty()) {
            return "host " + scope.getHost();
        }
        return scope.getId().isEmpty() ? "its service" : "this instance";
    }
}
