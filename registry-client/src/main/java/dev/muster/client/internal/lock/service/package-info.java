// SPDX-License-Identifier: Apache-2.0
/** Locks by the service {@code Locks} of the nodes, from feature level 4 on. */
@NullMarked
package dev.muster.client.internal.lock.service;

import org.jspecify.annotations.NullMarked;
