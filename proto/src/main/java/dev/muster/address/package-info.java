// SPDX-License-Identifier: Apache-2.0
/** How gRPC channels find the addresses of nodes. */
@NullMarked
package dev.muster.address;

import org.jspecify.annotations.NullMarked;
