// SPDX-License-Identifier: Apache-2.0
/** The processes and sockets of this host, as Linux shows them in {@code /proc}. */
@NullMarked
package dev.muster.host;

import org.jspecify.annotations.NullMarked;
