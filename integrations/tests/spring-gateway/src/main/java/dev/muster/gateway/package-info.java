// SPDX-License-Identifier: Apache-2.0
/** A gateway for the cluster tests. */
@NullMarked
package dev.muster.gateway;

import org.jspecify.annotations.NullMarked;
