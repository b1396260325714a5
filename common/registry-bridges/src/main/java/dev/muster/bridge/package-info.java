// SPDX-License-Identifier: Apache-2.0
/**
 * What all bridges share. A bridge answers clients of another registry from the state of this node, and changes the registry by
 * calls of its API. Start with {@link dev.muster.bridge.BridgeCaller}.
 */
@NullMarked
package dev.muster.bridge;

import org.jspecify.annotations.NullMarked;
