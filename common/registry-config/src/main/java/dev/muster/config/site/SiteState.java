// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.site;

import java.util.Locale;

/** How current the instances are that a mirror has copied from another site. */
public enum SiteState {
    /** The mirror has contact, and copies all selected services. */
    CURRENT,
    /** The mirror has contact, but something is not copied, such as the removals after a restore. */
    INCOMPLETE,
    /** The mirror has no contact. */
    UNREACHABLE,
    /** No mirror is active. */
    UNATTENDED;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
