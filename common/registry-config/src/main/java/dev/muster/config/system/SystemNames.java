// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import dev.muster.reserved.ReservedNames;

/** The namespace of the programs of Muster, and the service of its keepers. */
public final class SystemNames {

    public static final String NAMESPACE = ReservedNames.NAMESPACE;
    public static final String KEEPERS = "keeper";

    /**
     * The key in a keeper's metadata that lists the endpoint hosts of its units with a process, separated by commas.
     */
    public static final String KEEPER_ADDRESSES = "addresses";

    /** The role of the notifiers that {@code hosts.sh} installs, and the first label of the names of their certificates. */
    public static final String NOTIFIER_ROLE = "muster-notifier";

    private SystemNames() {}
}
