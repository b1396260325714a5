// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.util.Optional;

/**
 * The Eureka-specific data of an instance, for which this registry has no fields. It is one entry in the metadata of the instance, so
 * that all nodes know it and it ends with the instance. The entry also shows that the instance was registered by this bridge. Any
 * program can write metadata, so an entry is read with the same rules as a request. Immutable.
 *
 * @param reported the status that the client reported
 * @param override the status that an operator set instead; UNKNOWN for none
 */
record EurekaEntry(EurekaStatus reported, EurekaStatus override, EurekaFields fields) {
    static final String METADATA_NAME = ReservedNames.EUREKA;

    private static final String REPORTED = "reported";
    private static final String OVERRIDE = "override";

    /** Returns the entry of an instance; empty if this bridge has not registered it. */
    static Optional<EurekaEntry> of(Instance instance) {
        String text = instance.getMetadataMap().get(METADATA_NAME);
        if (text == null) {
            return Optional.empty();
        }
        try {
            EurekaJsonReader stored =
                    new EurekaJsonReader(JsonParser.parseString(text).getAsJsonObject());
            EurekaEntry entry = new EurekaEntry(
                    EurekaStatus.parse(stored.text(REPORTED)),
                    EurekaStatus.parse(stored.text(OVERRIDE)),
                    EurekaFields.of(stored));
            return Optional.of(entry.withCurrent(instance.getStatus()));
        } catch (RuntimeException writtenByAnotherProgram) {
            return Optional.empty();
        }
    }

    /**
     * Reconciles the entry with the current status of the instance. If that status differs from what the entry implies, an operator has
     * set it through the API of this registry, and it becomes the override. If the operator has set UP, the override is removed instead.
     */
    private EurekaEntry withCurrent(Status current) {
        if (current == status().toStatus() || current == statusAfterChange().toStatus()) {
            return this;
        }
        return withOverride(current == Status.STATUS_UP ? EurekaStatus.UNKNOWN : EurekaStatus.of(current));
    }

    EurekaEntry withOverride(EurekaStatus newOverride) {
        return new EurekaEntry(reported, newOverride, fields);
    }

    /**
     * The status that the instance gets from a registration: the override if there is one and the client has reported UP or
     * OUT_OF_SERVICE, and otherwise the reported status.
     */
    EurekaStatus status() {
        return reported.with(override);
    }

    /** The status after an operator has set or ended an override. The override is newer than the report, so it always counts. */
    EurekaStatus statusAfterChange() {
        return override == EurekaStatus.UNKNOWN ? reported : override;
    }

    String toMetadata() {
        JsonObject all = fields.toJson();
        all.addProperty(REPORTED, reported.name());
        all.addProperty(OVERRIDE, override.name());
        return all.toString();
    }
}
