// SPDX-License-Identifier: Apache-2.0
/**
 * Lets ShedLock keep its locks in a Muster registry, so that a scheduled task runs on one host at a time. Start here:
 * {@link dev.muster.shedlock.MusterLockProvider}.
 */
@NullMarked
package dev.muster.shedlock;

import org.jspecify.annotations.NullMarked;
