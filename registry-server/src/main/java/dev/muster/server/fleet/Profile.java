// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.name.HostNames;
import dev.muster.v1.Instance;
import java.util.List;

/**
 * Where an instance runs, and what. Equal profiles are shared. Immutable.
 *
 * @param hosts the different hosts of its endpoints, in canonical form
 */
record Profile(List<String> hosts, String zone, String version) {
    static final Profile UNKNOWN = new Profile(List.of(), "", "");

    private static final int BYTES_PER_WEIGHT = 256;
    private static final Interner<Profile> SHARED = Interners.newWeakInterner();
    private static final Interner<String> LABELS = Interners.newWeakInterner();

    static Profile of(Instance instance) {
        List<String> hosts = instance.getEndpointsList().stream()
                .map(endpoint -> HostNames.canonical(endpoint.getHost()))
                .distinct()
                .toList();
        String zone = LABELS.intern(instance.getZone());
        String version = LABELS.intern(instance.getVersion());
        return SHARED.intern(new Profile(List.copyOf(hosts), zone, version));
    }

    /**
     * How many times an entry of the journal counts that has this profile and further texts of this length. A usual one counts once. So the
     * limits of the journal also bound its bytes.
     */
    int weightWith(int textChars) {
        int bytes = textChars + 2 * (zone.length() + version.length());
        for (String host : hosts) {
            bytes += HeapBytes.name(host);
        }
        return 1 + bytes / BYTES_PER_WEIGHT;
    }

    /** The host of the first endpoint; empty if unknown. */
    String host() {
        return hosts.isEmpty() ? "" : hosts.get(0);
    }

    boolean isAt(String host) {
        return hosts.contains(HostNames.canonical(host));
    }
}
