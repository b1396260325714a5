// SPDX-License-Identifier: Apache-2.0
/**
 * Strict parser for manifests, which define the units of a keeper. It reports all problems at once with their line
 * numbers. The keeper executes only commands from these files. Start here: {@link
 * dev.muster.keeper.manifest.Manifests}.
 */
@NullMarked
package dev.muster.keeper.manifest;

import org.jspecify.annotations.NullMarked;
