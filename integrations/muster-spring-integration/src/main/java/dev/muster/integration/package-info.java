// SPDX-License-Identifier: Apache-2.0
/**
 * Locks of Spring Integration that hold across processes, kept in a Muster registry. Start here:
 * {@link dev.muster.integration.MusterLockRegistry}.
 */
@NullMarked
package dev.muster.integration;

import org.jspecify.annotations.NullMarked;
