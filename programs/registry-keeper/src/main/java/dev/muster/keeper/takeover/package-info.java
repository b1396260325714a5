// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a keeper that runs as root continue with the data directory of a keeper that ran as its default user. A
 * compromised service may have written all of it, and may still run. Start here: {@link
 * dev.muster.keeper.takeover.Takeover}.
 *
 * <p><b>A takeover freezes each directory before it reads it.</b> Once a directory is root's, open descriptors cannot
 * change its entries, so checks have no race. State goes into new files; logs and bundles are renamed. The marker is
 * outside, because the user could delete one inside.
 *
 * <p>{@code UnitStateSanitizer} builds the state of each unit anew, because its file may be forged.
 */
@NullMarked
package dev.muster.keeper.takeover;

import org.jspecify.annotations.NullMarked;
