// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the configuration files of nodes and keepers: text encodings, YAML, and values with units. Start here:
 * {@link dev.muster.config.TextFile}.
 */
@NullMarked
package dev.muster.config;

import org.jspecify.annotations.NullMarked;
