// SPDX-License-Identifier: Apache-2.0
/**
 * The server half of session streams, see {@code muster/v1/session.proto}. {@link
 * dev.muster.server.rpc.session.SessionService} has all open streams, and a {@link
 * dev.muster.server.rpc.session.SessionHandler} executes the requests of one.
 */
@NullMarked
package dev.muster.server.rpc.session;

import org.jspecify.annotations.NullMarked;
