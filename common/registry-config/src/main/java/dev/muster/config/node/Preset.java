// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import java.util.Locale;

/** A named set of timeouts for a kind of network between the nodes. */
public enum Preset {
    /** All nodes on one machine. */
    LOCAL("300ms"),
    /** Nodes in one building or one cloud region, with round trips below about 10 ms. */
    LAN("500ms"),
    /** Nodes in several regions, with round trips up to about 150 ms. */
    WAN("1500ms");

    private final String electionTimeout;

    Preset(String electionTimeout) {
        this.electionTimeout = electionTimeout;
    }

    /** The default of {@code election.timeout} with this preset. */
    public String electionTimeout() {
        return electionTimeout;
    }

    /** The value of the setting {@code preset}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
