// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a keeper that runs as root from lending its rights through files. {@link dev.muster.keeper.rights.ResolvedPath}
 * tells who can redirect a path, and {@link dev.muster.keeper.rights.ForeignFiles} uses such a path safely.
 */
@NullMarked
package dev.muster.keeper.rights;

import org.jspecify.annotations.NullMarked;
