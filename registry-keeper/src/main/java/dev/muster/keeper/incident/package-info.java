// SPDX-License-Identifier: Apache-2.0
/**
 * The journal of incidents on the keeper's disk, and its upload to the registry's event log. Start here: {@link
 * dev.muster.keeper.journal.Journal}.
 */
@NullMarked
package dev.muster.keeper.journal;

import org.jspecify.annotations.NullMarked;
