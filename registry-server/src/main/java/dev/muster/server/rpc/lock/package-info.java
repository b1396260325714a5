// SPDX-License-Identifier: Apache-2.0
/** The gRPC service for locks. The package {@code server.lock} makes its decisions. */
@NullMarked
package dev.muster.server.rpc.lock;

import org.jspecify.annotations.NullMarked;
