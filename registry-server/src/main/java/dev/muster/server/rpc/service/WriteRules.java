// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.server.replica.Replica;
import dev.muster.v1.Reason;
import java.util.function.Consumer;

/**
 * Validates writes against the active feature level before they enter the log. If only a higher level allows a write, the
 * rejection says how to raise the level. Stateless, thus thread-safe.
 */
public final class WriteRules {
    /** The last feature level that has changed which requests are valid. */
    private static final int NEWEST_RULES = 5;

    private WriteRules() {}

    /** Rejects an invalid write. */
    public static void check(Replica replica, Consumer<Validation> rule) {
        int active = replica.state().featureLevel();
        try {
            rule.accept(Validation.forFeatureLevel(active));
        } catch (Rejection refusal) {
            throw isAllowedLater(active, rule) ? needsHigherLevel(refusal, active) : refusal;
        }
    }

    /** Whether the active feature level allows all requests that this release knows. */
    public static boolean allowAll(Replica replica) {
        return replica.state().featureLevel() >= NEWEST_RULES;
    }

    /**
     * Rejects a write of a session only if it needs a higher feature level. Any other invalid write is rejected when the log
     * applies it, so that the rejection uses up the sequence number.
     */
    public static void checkLevel(Replica replica, Consumer<Validation> rule) {
        int active = replica.state().featureLevel();
        if (active >= NEWEST_RULES) {
            return;
        }
        try {
            rule.accept(Validation.forFeatureLevel(active));
        } catch (Rejection refusal) {
            if (isAllowedLater(active, rule)) {
                throw needsHigherLevel(refusal, active);
            }
        }
    }

    private static boolean isAllowedLater(int active, Consumer<Validation> rule) {
        if (active >= NEWEST_RULES) {
            return false;
        }
        try {
            rule.accept(Validation.forFeatureLevel(NEWEST_RULES));
            return true;
        } catch (Rejection refusal) {
            return false;
        }
    }

    /** Rejects a write that needs a higher feature level. */
    static void requireLevel(Replica replica, int level, String what) {
        int active = replica.state().featureLevel();
        if (active < level) {
            throw needsHigherLevel(
                    what + " is not supported at this feature level", Math.max(level, NEWEST_RULES), active);
        }
    }

    private static Rejection needsHigherLevel(Rejection refusal, int active) {
        return needsHigherLevel(refusal.error().getMessage(), NEWEST_RULES, active);
    }

    private static Rejection needsHigherLevel(String message, int needed, int active) {
        return Rejection.of(
                Reason.REASON_UNSUPPORTED,
                message + "; feature level " + needed + " allows it, but level " + active
                        + " is active: when all nodes run the new release, use 'muster upgrade finish'");
    }
}
