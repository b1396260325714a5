// SPDX-License-Identifier: Apache-2.0
/**
 * Who may do what at the client port: the origin and the identity of each call ({@link dev.muster.server.rpc.access.Caller}),
 * its permission ({@link dev.muster.server.rpc.access.AccessInterceptor}) and its rate. The rules themselves are part of the
 * replicated state, see {@link dev.muster.core.apply.AccessGate}.
 */
@NullMarked
package dev.muster.server.rpc.access;

import org.jspecify.annotations.NullMarked;
