// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.core.name.ServiceName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The fields of a registration that an instance of this registry has no place for. Immutable.
 *
 * <p>If access is restricted, VIP addresses other than the service name are removed each time the instance is written into a response
 * ({@link #withoutOtherVips}). Checking the registration or its owner instead would miss metadata that other clients write, and instances
 * that were registered earlier. Refusing such a registration would lock out the many clients that send their host name as the VIP
 * address, which nobody looks up.
 *
 * @param texts fields that clients get back as they were sent
 * @param metadata the metadata entries whose values have control characters, such as line breaks
 */
record EurekaFields(Map<String, String> texts, Map<String, String> metadata, EurekaLease lease, DataCenter dataCenter) {
    static final String ID = "instanceId";
    static final String HOST = "hostName";
    static final String VIP = "vipAddress";
    static final String SECURE_VIP = "secureVipAddress";
    static final EurekaFields NONE = new EurekaFields(Map.of(), Map.of(), EurekaLease.DEFAULT, DataCenter.OWN);

    private static final String LAST_DIRTY = "lastDirtyTimestamp";
    private static final String METADATA = "metadata";
    private static final List<String> TEXTS = List.of(
            ID,
            HOST,
            "ipAddr",
            "appGroupName",
            VIP,
            SECURE_VIP,
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl");

    /** Copies the maps. */
    EurekaFields {
        texts = Collections.unmodifiableMap(new TreeMap<>(texts));
        metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    /** Reads a registration, or the result of {@link #toJson}. */
    static EurekaFields of(EurekaJsonReader all) {
        Map<String, String> texts = new TreeMap<>();
        TEXTS.forEach(name -> all.text(name).ifPresent(value -> texts.put(name, value)));
        all.time(LAST_DIRTY).ifPresent(time -> texts.put(LAST_DIRTY, time.toString()));
        Map<String, String> metadata = all.object(METADATA).texts();
        metadata.entrySet()
                .removeIf(entry ->
                        entry.getKey().isEmpty() || entry.getValue().chars().allMatch(c -> c >= ' '));
        return new EurekaFields(texts, metadata, EurekaLease.of(all), DataCenter.of(all));
    }

    /** Returns a copy that stores the value {@code sent} of a field only if it differs from the instance's own value. */
    EurekaFields withDeviation(String name, String sent, String ofInstance) {
        Map<String, String> changed = new TreeMap<>(texts);
        changed.put(name, sent);
        changed.remove(name, ofInstance);
        return new EurekaFields(changed, metadata, lease, dataCenter);
    }

    /**
     * Returns a copy without the VIP addresses that differ from the name of the service. Clients look instances up by VIP address, so an
     * instance could otherwise receive the calls to another service, for which its owner may have no permission to register.
     */
    EurekaFields withoutOtherVips(String service) {
        Map<String, String> rest = new TreeMap<>(texts);
        for (String name : List.of(VIP, SECURE_VIP)) {
            if (!ServiceName.lowerCase(rest.getOrDefault(name, service)).equals(service)) {
                rest.remove(name);
            }
        }
        return new EurekaFields(rest, metadata, lease, dataCenter);
    }

    /** The {@code lastDirtyTimestamp} of the registration: when the client last changed the instance. 0 if the client has not sent it. */
    long lastDirty() {
        return Long.parseLong(texts.getOrDefault(LAST_DIRTY, "0"));
    }

    /** Returns the stored form. Leaves out defaults, because the result counts towards the size of the metadata. */
    JsonObject toJson() {
        JsonObject all = new JsonObject();
        texts.forEach(all::addProperty);
        if (!metadata.isEmpty()) {
            JsonObject entries = new JsonObject();
            metadata.forEach(entries::addProperty);
            all.add(METADATA, entries);
        }
        if (!lease.equals(EurekaLease.DEFAULT)) {
            all.add(EurekaLease.FIELD, lease.toJson());
        }
        if (dataCenter.isAmazon()) {
            all.add(DataCenter.FIELD, dataCenter.toJson());
        }
        return all;
    }
}
