// SPDX-License-Identifier: Apache-2.0
/** Keepers and their units, as the event log knows them. A keeper registers its units under its own lease. */
import { sortedBy } from '../base/order.js';
import { instanceName } from '../base/text.js';
import { INSTANCE_EVENTS, newestEvents } from './event-log.js';
import { explain } from './explanation.js';
import { listLosses } from './fleet.js';
import { INCIDENTS, KEEPER_EVENTS, parseCause } from './incidents.js';
import { isLost, isRecent, rankOf } from './reasons.js';
/** @import { Explanation, LogEvent } from '../types.js' */

/** @typedef {Explanation & {givenUp: LogEvent[], units: LogEvent[], isComplete: boolean}} Keeper */

export const KEEPERS = { namespace: 'muster', service: 'keeper' };

/** @param {LogEvent} incident */
export const unitOf = ({ cause }) => parseCause(cause).unit;

/** @type {(newestFirst: LogEvent[], nameOf: (event: LogEvent) => string) => LogEvent[]} */
const newestOfEach = (newestFirst, nameOf) => [
  ...new Map([...newestFirst].reverse().map((event) => [nameOf(event), event])).values(),
];

/** Returns all keepers without their units, trouble first, and the newest incidents. */
export async function readKeepers() {
  const [lines, { losses }, registrations, reports] = await Promise.all([
    explain(KEEPERS),
    listLosses(KEEPERS),
    newestEvents(KEEPERS),
    newestEvents({ types: KEEPER_EVENTS }),
  ]);
  // The session of a keeper has the number of its lease.
  const hosts = new Map([...registrations.events, ...lines].map(({ lease, id }) => [lease, id]));
  const surrenders = reports.events.filter(({ kind }) => kind === 'gave_up');
  const keepers = lines
    .filter((line) => line.registered || isLost(line))
    .map((line) => {
      // Only the return of a listed unit under this lease can be seen. Other reports count for a day.
      const own = surrenders.filter(
        (event) =>
          hosts.get(event.session) === line.id && (isRecent(event) || (event.id && event.session === line.lease)),
      );
      const inMaintenance = losses.some(({ id }) => id === line.id) ? false : undefined;
      return { ...line, inMaintenance, givenUp: newestOfEach(own, unitOf), units: [], isComplete: true };
    });
  return {
    keepers: sortedBy(
      keepers,
      rankOf,
      ({ givenUp }) => -givenUp.length,
      ({ id }) => id,
    ),
    incidents: reports.events.filter(({ type, kind }) => type.startsWith('keeper') || INCIDENTS.has(kind)),
    isComplete: reports.isComplete,
  };
}

/**
 * Adds the listed units. A unit that has served again is no longer given up.
 * @param {Keeper} keeper
 * @returns {Promise<Keeper>}
 */
export async function withUnits(keeper) {
  if (!keeper.registered || !keeper.lease) {
    return keeper;
  }
  const { events, isComplete } = await newestEvents({ lease: keeper.lease, types: INSTANCE_EVENTS });
  const units = newestOfEach(events, instanceName).filter(
    (event) => event.status && instanceName(event) !== instanceName(keeper),
  );
  const givenUp = keeper.givenUp.filter(
    (incident) =>
      !events.some(
        (event) =>
          event.status === 'up' && event.sequence > incident.sequence && instanceName(event) === instanceName(incident),
      ),
  );
  return { ...keeper, givenUp, units: sortedBy(units, instanceName), isComplete };
}
