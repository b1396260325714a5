// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.bridge.Instances;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What Eureka knows of an instance and this registry has no place for. It is one entry in the metadata of the instance, so that
 * all nodes know it and it ends with the instance. The entry also shows that the instance was registered by this bridge. Any program
 * can write metadata, so an entry is read with the same rules as a request. Immutable.
 *
 * @param reported the status that the client reported
 * @param override the status that an operator set instead; UNKNOWN for none
 * @param fields further fields, as the client has sent them
 */
record EurekaEntry(EurekaStatus reported, EurekaStatus override, Map<String, String> fields) {
    static final String METADATA_NAME = Instances.OWN_METADATA + "eureka";
    static final String VIP = "vipAddress";
    static final String SECURE_VIP = "secureVipAddress";

    private static final String REPORTED = "reported";
    private static final String OVERRIDE = "override";
    private static final String LAST_DIRTY = "lastDirtyTimestamp";

    /** Texts that clients or consoles use, and that do not follow from the instance. */
    private static final List<String> KEPT = List.of(
            "ipAddr", VIP, SECURE_VIP, "homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl");

    /** Copies the map. */
    EurekaEntry {
        fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    }

    /** Creates the entry for an instance as a client sends it. */
    static EurekaEntry of(PostedFields posted, EurekaStatus override) {
        return new EurekaEntry(
                EurekaStatus.parse(posted.text("status").or(() -> Optional.of("UP"))), override, kept(posted));
    }

    /** Returns the entry of an instance; empty if this bridge has not registered it. */
    static Optional<EurekaEntry> of(Instance instance) {
        String text = instance.getMetadataMap().get(METADATA_NAME);
        if (text == null) {
            return Optional.empty();
        }
        try {
            PostedFields stored = new PostedFields(JsonParser.parseString(text).getAsJsonObject());
            EurekaEntry entry = new EurekaEntry(
                    EurekaStatus.parse(stored.text(REPORTED)), EurekaStatus.parse(stored.text(OVERRIDE)), kept(stored));
            return Optional.of(entry.withCurrent(instance.getStatus()));
        } catch (RuntimeException writtenByAnotherProgram) {
            return Optional.empty();
        }
    }

    private static Map<String, String> kept(PostedFields all) {
        Map<String, String> fields = new TreeMap<>();
        KEPT.forEach(name -> all.text(name).ifPresent(value -> fields.put(name, value)));
        all.time(LAST_DIRTY).ifPresent(time -> fields.put(LAST_DIRTY, time.toString()));
        return fields;
    }

    /** If the instance has another status than the entry, an operator has set it by the API of this registry. UP ends an override. */
    private EurekaEntry withCurrent(Status current) {
        if (current == status().toStatus()) {
            return this;
        }
        return withOverride(current == Status.STATUS_UP ? EurekaStatus.UNKNOWN : EurekaStatus.of(current));
    }

    EurekaEntry withOverride(EurekaStatus newOverride) {
        return new EurekaEntry(reported, newOverride, fields);
    }

    EurekaEntry withReported(EurekaStatus newStatus) {
        return new EurekaEntry(newStatus, override, fields);
    }

    /**
     * Removes VIP addresses that are not the name of the service. Clients look instances up by them, so with another one an instance
     * gets the calls to a service that its owner may not register.
     */
    EurekaEntry withoutOtherVips(String service) {
        Map<String, String> rest = new TreeMap<>(fields);
        for (String name : List.of(VIP, SECURE_VIP)) {
            if (!ServiceName.lowerCase(rest.getOrDefault(name, service)).equals(service)) {
                rest.remove(name);
            }
        }
        return new EurekaEntry(reported, override, rest);
    }

    EurekaStatus status() {
        return reported.with(override);
    }

    /** The time of the last change that the client has sent. */
    long lastDirty() {
        return Long.parseLong(fields.getOrDefault(LAST_DIRTY, "0"));
    }

    String toMetadata() {
        JsonObject all = new JsonObject();
        fields.forEach(all::addProperty);
        all.addProperty(REPORTED, reported.name());
        all.addProperty(OVERRIDE, override.name());
        return all.toString();
    }
}
