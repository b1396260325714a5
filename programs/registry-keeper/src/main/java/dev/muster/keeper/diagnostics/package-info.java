// SPDX-License-Identifier: Apache-2.0
/**
 * Collects the diagnostics bundle of a JVM before the keeper kills it. Start here: {@link
 * dev.muster.keeper.diagnostics.BundleCollector}.
 */
@NullMarked
package dev.muster.keeper.diagnostics;

import org.jspecify.annotations.NullMarked;
