// SPDX-License-Identifier: Apache-2.0
/** What both protocols for locks share: the clock and the listeners of a holder. Start with {@code HeldLock}. */
@NullMarked
package dev.muster.client.internal.lock.hold;

import org.jspecify.annotations.NullMarked;
