// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.v1.InstanceOrBuilder;

/**
 * The entries of the metadata that checkers, mirrors, bridges and service files maintain, as far as the core decides by them. A change of
 * these names needs a new feature level. Stateless.
 */
public final class SystemMetadata {
    public static final String CHECK = "muster.check";

    /** Present while a check fails or cannot run. */
    public static final String CHECK_RESULT = "muster.check.result";

    /** Names the service file or the mirror that maintains an instance. */
    public static final String OWNER = "muster.owner";

    /** Marks the registration by a service file that stands for the weight 0, which no registration can have. */
    public static final String ZERO_WEIGHT = "muster.zero-weight";

    private static final String PREFIX = "muster.";
    private static final String MIRROR = "mirror:";

    private SystemMetadata() {}

    public static boolean isKey(String key) {
        return key.startsWith(PREFIX);
    }

    /** Whether checkers set the status of the instance. */
    public static boolean isChecked(InstanceOrBuilder instance) {
        return instance.getLease() == 0 && instance.containsMetadata(CHECK);
    }

    /** Whether a mirror has copied the instance from another site. */
    public static boolean isCopy(InstanceOrBuilder instance) {
        return instance.getMetadataMap().getOrDefault(OWNER, "").startsWith(MIRROR);
    }
}
