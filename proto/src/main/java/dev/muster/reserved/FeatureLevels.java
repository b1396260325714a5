// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

/**
 * The feature levels at which this release serves. The behaviour of the replicated state machine at a released level must never change,
 * because nodes compare hashes of their states. New behaviour therefore needs a new level.
 */
public final class FeatureLevels {
    /** The highest level that this release supports. */
    public static final int NEWEST = 6;

    /**
     * The lowest level at which a node serves clients. It is the highest level of the previous release. Logs and backups of lower levels are
     * replayed, and then raised to this one.
     */
    public static final int FLOOR = 6;

    private FeatureLevels() {}
}
