// SPDX-License-Identifier: Apache-2.0
/** Conversions between the public API and the messages and errors of {@code muster.v1}. */
@NullMarked
package dev.muster.client.internal.mapping;

import org.jspecify.annotations.NullMarked;
