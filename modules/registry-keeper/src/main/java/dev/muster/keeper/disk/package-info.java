// SPDX-License-Identifier: Apache-2.0
/**
 * Files that are replaced atomically and whose corruption is detected, and the guard of logs. Start here:
 * {@link dev.muster.keeper.disk.ChecksummedFile}.
 */
@NullMarked
package dev.muster.keeper.disk;

import org.jspecify.annotations.NullMarked;
