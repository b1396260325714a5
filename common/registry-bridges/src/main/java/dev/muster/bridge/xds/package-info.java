// SPDX-License-Identifier: Apache-2.0
/**
 * Clients of gRPC and Envoy follow services by the xDS protocol, version 3: state of the world over one aggregated stream. Start with
 * {@link dev.muster.bridge.xds.DiscoveryService}.
 *
 * <p>{@code discovery.proto} declares the few fields that are needed. The generated API of Envoy has 30 MB, and its own
 * versions of gRPC and Protocol Buffers. Several clients do not support the incremental variant of the protocol.
 */
@NullMarked
package dev.muster.bridge.xds;

import org.jspecify.annotations.NullMarked;
