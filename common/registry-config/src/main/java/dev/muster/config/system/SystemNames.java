// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import dev.muster.reserved.ReservedNames;

/** The namespace of the programs of Muster, and the service of its keepers. */
public final class SystemNames {

    public static final String NAMESPACE = ReservedNames.NAMESPACE;
    public static final String KEEPERS = "keeper";

    private SystemNames() {}
}
