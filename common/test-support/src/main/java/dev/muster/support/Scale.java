// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

/** How long and how often tests run. {@code -Dtest.scale=full} selects the values of the nightly run. Stateless. */
public final class Scale {
    private Scale() {}

    /** Returns the duration, count or list of cases for this run. */
    public static <T> T of(T normal, T full) {
        return isFull() ? full : normal;
    }

    /** Whether tests run at full scale. */
    public static boolean isFull() {
        String scale = System.getProperty("test.scale", "normal");
        return switch (scale) {
            case "normal" -> false;
            case "full" -> true;
            default -> throw new IllegalArgumentException("-Dtest.scale=" + scale + " (expected: normal or full)");
        };
    }
}
