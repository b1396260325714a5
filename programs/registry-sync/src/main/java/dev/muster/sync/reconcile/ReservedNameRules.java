// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.ServiceInstance;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.ServiceName;
import dev.muster.reserved.ReservedNames;
import java.util.Map;
import java.util.TreeMap;

/** Recognizes the namespaces and metadata keys that are reserved for Muster's own programs. Stateless. */
public final class ReservedNameRules {
    private ReservedNameRules() {}

    public static boolean isNamespace(String namespace) {
        return namespace.equals(SystemNames.NAMESPACE) || namespace.equals(ServiceName.LOCKS_NAMESPACE);
    }

    public static boolean isMetadataKey(String key) {
        return key.startsWith(ReservedNames.METADATA_PREFIX);
    }

    /** Returns a new map with the reserved metadata entries of the listed instance and all {@code given} entries, which take precedence. */
    public static Map<String, String> keep(ServiceInstance listed, Map<String, String> given) {
        Map<String, String> metadata = new TreeMap<>(listed.metadata());
        metadata.keySet().removeIf(key -> !isMetadataKey(key));
        metadata.putAll(given);
        return metadata;
    }
}
