// SPDX-License-Identifier: Apache-2.0
/** The names on which the core, the clients and the programs of Muster have to agree. */
@NullMarked
package dev.muster.reserved;

import org.jspecify.annotations.NullMarked;
