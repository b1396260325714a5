// SPDX-License-Identifier: Apache-2.0
/** Durable changes of files, for all programs. Start here: {@link dev.muster.files.DurableFile}. */
@NullMarked
package dev.muster.files;

import org.jspecify.annotations.NullMarked;
