// SPDX-License-Identifier: Apache-2.0
/**
 * The settings of a node: their definitions and their only reader, which the node and the programs on its host share. The reader
 * rejects unknown settings and suggests the most similar known one, reports all problems at once, and keeps the origin of every
 * value. Precedence: command line, environment variables, configuration file, preset. Start here:
 * {@link dev.muster.config.node.Settings}.
 */
@NullMarked
package dev.muster.config.node;

import org.jspecify.annotations.NullMarked;
