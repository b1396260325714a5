// SPDX-License-Identifier: Apache-2.0
/** How services and hosts appear in tables. */
import { html } from '../base/html.js';
import { count, number, shortName } from '../base/text.js';
import { Strip } from '../charts/strip.js';
import { Badge, Chips, ServiceLink } from './inline.js';
/** @import { Column, Condition, Counts, Judged, Names, Service, ServiceName, Severity, Trouble } from '../types.js' */

/** @type {Record<Condition, Severity>} */
const SEVERITIES = { down: 'bad', degraded: 'warn', maintenance: 'planned', healthy: 'ok' };

/** @type {(trouble: Trouble) => Severity} */
export const severityOf = ({ condition, minor }) => (minor ? 'minor' : SEVERITIES[condition]);

/** The durations of the two strips of a service, in seconds. */
export const HOUR_AND_DAY = '3600,86400';

/**
 * "2 lost, 1 draining". Empty if all is well.
 * @param {Counts} counts
 */
export const troubleOf = ({
  lost,
  down,
  held,
  draining,
  inMaintenance = 0,
  starting,
  zeroWeight,
  failingChecks,
  idleChecks,
}) =>
  [
    ...Object.entries({ lost, down, held, draining: draining - inMaintenance, starting }).map(
      ([word, amount]) => amount && `${number(amount)} ${word}`,
    ),
    zeroWeight && `${number(zeroWeight)} with weight 0`,
    failingChecks && count(failingChecks, 'check fails', 'checks fail'),
    idleChecks && `${count(idleChecks, 'check')} not run`,
    inMaintenance && `${number(inMaintenance)} in maintenance`,
  ]
    .filter(Boolean)
    .join(', ');

/** @type {(names: Names, total: number, max?: number) => unknown} */
export const nameChips = (names, total, max) => Chips({ values: names.map(({ name }) => name), total, max });

/** @param {ServiceName} name */
export const serviceName = ({ namespace, service }) => shortName(namespace, service);

/** @type {Column<Service>} */
export const SERVICE = { title: 'Service', style: 'name', cell: ServiceLink };

/** @type {Column<Judged>} */
export const CONDITION = {
  title: 'State',
  style: 'state',
  cell: (row) =>
    Badge({ level: severityOf(row), text: row.minor && row.condition === 'degraded' ? 'slightly degraded' : row.condition }),
};

/**
 * Lost instances count, so that a dead service has "0 of 3".
 * @type {Column<Counts>}
 */
export const SERVING = {
  title: 'Serving',
  cell: (counts) => html`<span>
    <span class="ratio"><strong>${number(counts.serving)}</strong> of ${number(counts.instances + counts.lost)}</span>${' '}
    <span class="quiet trouble">${troubleOf(counts)}</span>
  </span>`,
};

/** @type {Column<Judged>} */
export const ZONES = {
  title: 'Zones',
  style: 'extra',
  cell: ({ zones, zonesTotal }) => nameChips(zones, zonesTotal),
  isUsed: ({ zonesTotal }) => zonesTotal,
};

/** @type {Column<Service>} */
export const VERSIONS = {
  title: 'Versions',
  cell: ({ versions, versionsTotal }) => nameChips(versions, versionsTotal, 2),
  isUsed: ({ versionsTotal }) => versionsTotal,
};

/** @type {Column<Service>[]} */
export const STRIPS = ['Last hour', 'Last day'].map((title, index) => ({
  title,
  style: 'history',
  cell: ({ strips }) => Strip({ steps: strips[index] }),
}));
