// SPDX-License-Identifier: Apache-2.0
/**
 * Clients of gRPC and Envoy follow services by the xDS protocol, version 3: state of the world over one aggregated stream. Start with
 * {@link dev.muster.bridge.xds.DiscoveryService}.
 */
@NullMarked
package dev.muster.bridge.xds;

import org.jspecify.annotations.NullMarked;
