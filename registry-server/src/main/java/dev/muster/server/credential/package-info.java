// SPDX-License-Identifier: Apache-2.0
/**
 * The certificates and tokens of clients that expire soon. Start here: {@link dev.muster.server.credential.ExpiryWatch}.
 */
@NullMarked
package dev.muster.server.credential;

import org.jspecify.annotations.NullMarked;
