// SPDX-License-Identifier: Apache-2.0
/** Locks and elections. {@code Acquisition} chooses between the two protocols in {@code service} and {@code legacy}. */
@NullMarked
package dev.muster.client.internal.lock;

import org.jspecify.annotations.NullMarked;
