// SPDX-License-Identifier: Apache-2.0
/** Strict reading of YAML documents, with all problems and their lines. Start here: {@link dev.muster.config.document.Section}. */
@NullMarked
package dev.muster.config.document;

import org.jspecify.annotations.NullMarked;
