// SPDX-License-Identifier: Apache-2.0
/** The event log: pages of past events, and feeds of new ones that continue at another node. */
@NullMarked
package dev.muster.client.internal.event;

import org.jspecify.annotations.NullMarked;
