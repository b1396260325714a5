// SPDX-License-Identifier: Apache-2.0
/**
 * The configuration of a node, built from its {@link dev.muster.config.node.Settings}, with the rules that concern several settings.
 * Start here: {@link dev.muster.server.config.ServerConfigLoader}.
 */
@NullMarked
package dev.muster.server.config;

import org.jspecify.annotations.NullMarked;
