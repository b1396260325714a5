// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.client.ServiceSummary;
import dev.muster.core.name.ServiceName;
import java.util.List;
import java.util.stream.Stream;

/**
 * A service of another site that a mirror would copy with the given settings. Immutable.
 *
 * @param site the name of the site
 * @param service its name there, with the namespace
 * @param copy the local service with the copies
 * @param failover the failover rule of the local service of the same name, as text; empty for none
 */
public record CopiedService(String site, String service, String copy, String failover) {
    /** Returns those services of a site's listing that the mirror would copy. */
    public static List<CopiedService> select(MirrorSettings sites, Site site, Stream<ServiceSummary> listing) {
        return selectNamed(
                sites, site, listing.map(summary -> new ServiceName(summary.namespace(), summary.service())));
    }

    /** Returns those of the named services of a site that the mirror would copy. */
    public static List<CopiedService> selectNamed(MirrorSettings sites, Site site, Stream<ServiceName> names) {
        return names.filter(site::selects)
                .map(name -> new CopiedService(
                        site.name(),
                        name.toString(),
                        site.copyOf(name).toString(),
                        sites.ruleOf(name)
                                .map(rule -> (rule.below() == FailoverRule.ALWAYS ? "" : "below ") + rule.belowText())
                                .orElse("")))
                .toList();
    }
}
