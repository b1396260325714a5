// SPDX-License-Identifier: Apache-2.0
/**
 * The programs of {@code quickstart.sh}. They use only the public client API, and are not part of the distribution. Start here:
 * {@link dev.muster.quickstart.QuickStart}.
 */
@NullMarked
package dev.muster.quickstart;

import org.jspecify.annotations.NullMarked;
