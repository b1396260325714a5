// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

/** The kind of a unit. It determines the types of the unit's incidents, but not its supervision. */
public enum Kind {
    /** A service of the users. */
    SERVICE,
    /** Infrastructure that services need, for example a proxy or a node of the registry. */
    TECHNICAL
}
