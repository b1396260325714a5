// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

/** What a fault of the leader does to clients, from best to worst. */
enum Harm {
    NONE,
    SLOWS,
    /** Reads and renewals still work. */
    STOPS_WRITES,
    STOPS_SERVICE
}
