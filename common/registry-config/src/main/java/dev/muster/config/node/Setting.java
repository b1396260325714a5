// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

/**
 * The value of a setting as text, with its origin. Immutable.
 *
 * @param key the name of the setting
 * @param text the value as it was written
 * @param origin the place where the value was set, for instance {@code --listen}, {@code MUSTER_LISTEN}, {@code
 *     muster.yaml:7}, {@code preset lan} or {@code default}
 */
public record Setting(String key, String text, String origin) {}
