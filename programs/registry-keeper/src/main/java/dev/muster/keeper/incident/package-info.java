// SPDX-License-Identifier: Apache-2.0
/**
 * The records of incidents: their journal, its upload to the registry, and the archive of their diagnostic bundles.
 * Start with {@link dev.muster.keeper.incident.IncidentJournal}.
 *
 * <p><b>Incidents are durable first.</b> The incidents that a unit's state machine produces are stored in the unit's
 * state file until they are in the journal ({@code UnfinishedIncidents}). {@code IncidentJournal#append} returns after
 * an fsync. {@code IncidentUploader} sends the lines in order, and searches the event log when it is unknown whether
 * the registry has accepted one ({@code IncidentUploader#isInEventLog}).
 *
 * <p><b>The fields of an incident are encoded in its text</b> ({@code IncidentFields}). A new field in the registry's
 * events would need a new feature level. A new kind of event would be no alternative: nodes of earlier releases treat
 * an unknown kind as the end of a reported crash loop, and would stop showing that explanation.
 */
@NullMarked
package dev.muster.keeper.incident;

import org.jspecify.annotations.NullMarked;
