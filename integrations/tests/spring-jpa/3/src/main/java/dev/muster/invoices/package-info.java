// SPDX-License-Identifier: Apache-2.0
/** An application whose primary keys come from a keyspace. */
@NullMarked
package dev.muster.invoices;

import org.jspecify.annotations.NullMarked;
