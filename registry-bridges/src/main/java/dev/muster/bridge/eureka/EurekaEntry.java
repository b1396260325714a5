// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.bridge.Instances;
import dev.muster.v1.Instance;
import java.util.List;
import java.util.Optional;

/**
 * What Eureka knows of an instance and this registry has no place for. It is one entry in the metadata of the instance, so that
 * all nodes know it and it ends with the instance. The entry also shows that the instance was registered by this bridge.
 * Immutable.
 *
 * @param reported the status that the client reported
 * @param override the status that an operator set instead; UNKNOWN for none
 * @param fields further fields in their original form
 */
record EurekaEntry(EurekaStatus reported, EurekaStatus override, JsonObject fields) {
    static final String METADATA_NAME = Instances.OWN_METADATA + "eureka";

    private static final String REPORTED = "reported";
    private static final String OVERRIDE = "override";
    private static final String LAST_DIRTY = "lastDirtyTimestamp";

    /** Fields that clients or consoles use, and that do not follow from the instance. */
    private static final List<String> KEPT = List.of(
            "ipAddr",
            "vipAddress",
            "secureVipAddress",
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl",
            LAST_DIRTY);

    /** Creates the entry for an instance as a client sends it. */
    static EurekaEntry of(PostedFields posted, EurekaStatus override) {
        JsonObject fields = new JsonObject();
        KEPT.forEach(name -> posted.text(name).ifPresent(value -> fields.addProperty(name, value)));
        return new EurekaEntry(EurekaStatus.parse(posted.text("status").or(() -> Optional.of("UP"))), override, fields);
    }

    /** Returns the entry of an instance; empty if this bridge has not registered it. */
    static Optional<EurekaEntry> of(Instance instance) {
        String text = instance.getMetadataMap().get(METADATA_NAME);
        if (text == null) {
            return Optional.empty();
        }
        try {
            JsonObject fields = JsonParser.parseString(text).getAsJsonObject();
            EurekaStatus reported = EurekaStatus.valueOf(fields.remove(REPORTED).getAsString());
            EurekaStatus override = EurekaStatus.valueOf(fields.remove(OVERRIDE).getAsString());
            return Optional.of(new EurekaEntry(reported, override, fields));
        } catch (RuntimeException writtenByAnotherProgram) {
            return Optional.empty();
        }
    }

    EurekaEntry withOverride(EurekaStatus newOverride) {
        return new EurekaEntry(reported, newOverride, fields);
    }

    EurekaEntry withReported(EurekaStatus newStatus) {
        return new EurekaEntry(newStatus, override, fields);
    }

    EurekaStatus status() {
        return reported.with(override);
    }

    /** The time of the last change that the client has sent. */
    long lastDirty() {
        try {
            return fields.has(LAST_DIRTY) ? fields.get(LAST_DIRTY).getAsLong() : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    String toMetadata() {
        JsonObject all = fields.deepCopy();
        all.addProperty(REPORTED, reported.name());
        all.addProperty(OVERRIDE, override.name());
        return all.toString();
    }
}
