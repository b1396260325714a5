// SPDX-License-Identifier: Apache-2.0
/**
 * A gRPC name resolver: {@code ManagedChannelBuilder.forTarget("muster:///orders")} connects to the registered instances of
 * a service. Start here: {@link dev.muster.grpc.MusterNameResolverProvider}.
 */
@NullMarked
package dev.muster.grpc;

import org.jspecify.annotations.NullMarked;
