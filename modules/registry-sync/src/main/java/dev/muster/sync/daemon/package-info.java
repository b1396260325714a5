// SPDX-License-Identifier: Apache-2.0
/** What runs the decisions of checker and mirror with real threads. */
@NullMarked
package dev.muster.sync.daemon;

import org.jspecify.annotations.NullMarked;
