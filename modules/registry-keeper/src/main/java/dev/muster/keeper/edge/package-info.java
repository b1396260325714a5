// SPDX-License-Identifier: Apache-2.0
/**
 * Generates the route files of a proxy from the registry, and keeps them while the registry is unreachable. Start here:
 * {@link dev.muster.keeper.edge.Routes}.
 */
@NullMarked
package dev.muster.keeper.edge;

import org.jspecify.annotations.NullMarked;
