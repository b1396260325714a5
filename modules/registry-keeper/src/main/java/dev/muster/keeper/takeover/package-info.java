// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a keeper that runs as root continue with the data directory of a keeper that ran as its default user. A
 * compromised service may have written all of it, and may still run. Start here: {@link
 * dev.muster.keeper.takeover.Takeover}.
 */
@NullMarked
package dev.muster.keeper.takeover;

import org.jspecify.annotations.NullMarked;
