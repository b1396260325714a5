// SPDX-License-Identifier: Apache-2.0
/**
 * The records of incidents: their journal, its upload to the registry, and the archive of their diagnostic bundles. Start
 * with {@link dev.muster.keeper.incident.IncidentJournal}.
 */
@NullMarked
package dev.muster.keeper.incident;

import org.jspecify.annotations.NullMarked;
