// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.config.check.ServicePatterns;
import dev.muster.config.site.FailoverReport;

/**
 * A rule that says when a mirror adds instances of other sites to local services. Immutable.
 *
 * @param services the local services
 * @param below the failover begins when fewer local instances than this take requests; or {@link #ALWAYS}
 */
public record FailoverRule(ServicePatterns services, int below) {
    /** The value of {@code below} that always adds all sites, because no service has this many instances. */
    public static final int ALWAYS = Integer.MAX_VALUE;

    /** Returns {@link #below} as it is written in a file. */
    public String belowText() {
        return below == ALWAYS ? FailoverReport.ALWAYS : String.valueOf(below);
    }
}
