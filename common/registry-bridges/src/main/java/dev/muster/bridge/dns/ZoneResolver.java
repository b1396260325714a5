// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.ClientView;
import java.util.List;

/** Resolves the names below the apex of a {@link Zone}. */
interface ZoneResolver {
    /**
     * Answers a query for a name in the zone. {@code labels} are the labels of the name in lower case, without those of the zone. There
     * is at least one.
     */
    DnsAnswer answer(List<String> labels, int type, ClientView view);

    /** The domain of the names that encode IP addresses, such as {@code addr.muster}. */
    String addressDomain();
}
