// SPDX-License-Identifier: Apache-2.0
/**
 * The stored results of writes, so that a repeated write is executed once: those of sessions, and those of single writes with an
 * idempotency key. Start with {@link dev.muster.core.session.Sessions}.
 */
@NullMarked
package dev.muster.core.session;

import org.jspecify.annotations.NullMarked;
