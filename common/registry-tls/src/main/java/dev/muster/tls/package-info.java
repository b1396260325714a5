// SPDX-License-Identifier: Apache-2.0
/**
 * The TLS credentials of nodes and clients: PEM files that are read again when they change, and the rule by which a
 * certificate identifies a node. Start here: {@link dev.muster.tls.ReloadingTls}.
 */
@NullMarked
package dev.muster.tls;

import org.jspecify.annotations.NullMarked;
