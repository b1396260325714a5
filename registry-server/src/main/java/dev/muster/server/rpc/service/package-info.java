// SPDX-License-Identifier: Apache-2.0
/**
 * One class for each gRPC service, for example {@link dev.muster.server.rpc.service.RegistryService}. A service submits writes
 * with {@link dev.muster.server.rpc.service.Writes} and answers reads from the state of this node with {@link
 * dev.muster.server.rpc.service.Reads}. No method blocks. Session streams are in the package {@code rpc.session}.
 */
@NullMarked
package dev.muster.server.rpc.service;

import org.jspecify.annotations.NullMarked;
