// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.site;

import java.util.List;
import java.util.Map;

/**
 * A mirror's report that a local service is also served by instances from other sites. Immutable.
 *
 * @param service as {@code NAMESPACE/SERVICE}
 * @param sites where these instances run
 * @param below the threshold of the failover rule: the other sites are used while the service has fewer local instances than this; or
 *     {@link #ALWAYS}
 */
public record FailoverReport(String service, List<String> sites, String below) {
    public static final String ALWAYS = "always";

    private static final String SERVICE = "service";
    private static final String SITES = "sites";
    private static final String BELOW = "below";

    /** Copies the list. */
    public FailoverReport {
        sites = List.copyOf(sites);
    }

    /** Reads a report from the metadata of the instance under which it is registered. */
    public static FailoverReport of(Map<String, String> metadata) {
        return new FailoverReport(
                metadata.getOrDefault(SERVICE, ""),
                List.of(metadata.getOrDefault(SITES, "").split(",", -1)),
                metadata.getOrDefault(BELOW, ""));
    }

    /** Returns the entries that {@link #of} reads. */
    public Map<String, String> metadata() {
        return Map.of(SERVICE, service, SITES, String.join(",", sites), BELOW, below);
    }

    /** Whether the rule always adds the instances of the other sites, and not only when there are too few local instances. */
    public boolean isAlways() {
        return below.equals(ALWAYS);
    }

    /** Returns the report as a human-readable sentence. */
    public String sentence() {
        return service + " is served from " + String.join(" and ", sites)
                + (isAlways() ? ", too (failover: always)" : " (failover: its own instances fell below " + below + ")");
    }
}
