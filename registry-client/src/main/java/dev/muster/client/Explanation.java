// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Optional;

/**
 * Why a lookup returns an instance or omits it. Immutable.
 *
 * @param id the id of the instance
 * @param inLookup whether a lookup of serving instances returns the instance
 * @param reason the reason
 * @param text the reason, as a sentence for people
 * @param event the event that caused this; empty if no node retains it
 */
public record Explanation(String id, boolean inLookup, Reason reason, String text, Optional<RegistryEvent> event) {
    /** The reason why a lookup returns an instance or omits it. */
    public enum Reason {
        /** The status is UP. */
        SERVING,
        /** The lease has expired, but the expiry budget of the service keeps the instance registered. */
        HELD,
        /** The status is STARTING. */
        STARTING,
        /** The status is DRAINING. */
        DRAINING,
        /** The status is DOWN. */
        DOWN,
        /** The instance was deregistered. */
        DEREGISTERED,
        /** Another process has registered the instance. */
        FENCED,
        /** A lease that does not belong to a session was not renewed. */
        EXPIRED,
        /** The process sent no keep-alives: it was killed, hangs, or has no connection. */
        LOST,
        /** The keeper of the host sent no keep-alives. The process may still run. */
        KEEPER_LOST,
        /** The process ended, and its keeper restarts it. */
        RESTARTING,
        /** The process ended several times. Its keeper waits before it restarts the process. */
        CRASH_LOOP,
        /** The process ended so often that its keeper rarely restarts it. */
        GAVE_UP,
        /** No retained event mentions the instance. */
        NEVER_REGISTERED,
        /** A reason that this release does not know. The text explains it. */
        UNKNOWN
    }
}
