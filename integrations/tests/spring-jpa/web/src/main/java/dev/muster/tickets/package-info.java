// SPDX-License-Identifier: Apache-2.0
/** A web application with a connection pool and {@code @MusterId}, for the cluster tests. */
@NullMarked
package dev.muster.tickets;

import org.jspecify.annotations.NullMarked;
