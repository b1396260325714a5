// SPDX-License-Identifier: Apache-2.0
/** Health probes over TCP, HTTP, gRPC and the protocol of PostgreSQL, for keeper and checker. */
@NullMarked
package dev.muster.host.probe;

import org.jspecify.annotations.NullMarked;
