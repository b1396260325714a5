// SPDX-License-Identifier: Apache-2.0
/** The daemons behind {@code muster backup run} and {@code muster backup follow}. */
@NullMarked
package dev.muster.sync.backup;

import org.jspecify.annotations.NullMarked;
