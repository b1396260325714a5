// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

/** The namespace of the programs of Muster, and the service of its keepers. */
public final class SystemNames {

    public static final String NAMESPACE = "muster";
    public static final String KEEPERS = "keeper";

    private SystemNames() {}
}
