// SPDX-License-Identifier: Apache-2.0
/** What a node reports about the health checks of instances. It runs none of them. */
@NullMarked
package dev.muster.server.check;

import org.jspecify.annotations.NullMarked;
