// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;

/**
 * The log activates a feature level that this version does not support. This version cannot apply the following
 * commands.
 */
public final class UnsupportedFeatureLevelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int level;

    UnsupportedFeatureLevelException(int level) {
        super("feature level " + level + " (expected: up to " + Limits.FEATURE_LEVEL + ")", null, false, false);
        this.level = level;
    }

    /** The feature level that the log activates. */
    public int level() {
        return level;
    }
}
