// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The certificates and tokens that clients of the cluster use and that expire within 30 days. Immutable.
 *
 * @param entries the earliest expiry first; short-lived ones come last
 * @param omitted a lower bound for the number of expiring credentials that are not among the entries
 * @param hidden whether the caller may not see the entries, which then count as omitted
 * @param unanswered the members of the cluster that did not answer, each with the reason; the credentials of their clients are missing
 */
public record ExpiringCredentials(List<Entry> entries, int omitted, boolean hidden, Map<String, String> unanswered) {
    /** Copies the collections. */
    public ExpiringCredentials {
        entries = List.copyOf(entries);
        unanswered = Map.copyOf(unanswered);
    }

    /**
     * One credential, which several clients may share. Immutable.
     *
     * @param name the principal of a token, or the common name of a certificate
     * @param kind {@code certificate} or {@code token}; later releases may have more
     * @param id the id among the credentials of the principal, if the access rules set the expiry; otherwise empty
     * @param expires for a certificate, the earliest expiry of the presented chain
     * @param address the IP address of a client that has used it last
     * @param lastUsed when that was
     * @param shortLived whether it is valid for at most three days in total
     */
    public record Entry(
            String name,
            String kind,
            String id,
            Instant expires,
            String address,
            Instant lastUsed,
            boolean shortLived) {}
}
