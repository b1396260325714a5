// SPDX-License-Identifier: Apache-2.0
/**
 * Generates the route files of a proxy from the registry, and keeps them while the registry is unreachable. Start here:
 * {@link dev.muster.keeper.edge.RouteFileUpdater}.
 *
 * <p>Routes are written to files because files work with every proxy and outlast a restart. The API of a proxy does
 * neither, and DNS names give the proxy no ports or weights. The drawback is that routes can change only as often as
 * the proxy can reload.
 */
@NullMarked
package dev.muster.keeper.edge;

import org.jspecify.annotations.NullMarked;
