// SPDX-License-Identifier: Apache-2.0
import { html } from '../base/html.js';
import { words, zonedTime, withSeconds } from '../base/text.js';
import { INCIDENTS, parseCause, withoutMarker } from '../data/incidents.js';
import { subjectOf } from '../data/maintenance.js';
import { holderOf, memoryCause } from '../data/unit-incidents.js';
import { Empty } from './blocks.js';
import { InstanceLink, Level, Link, Literal } from './inline.js';
import { ScopeLink } from './maintenance.js';
import { Table } from './table.js';
import { Update } from './update.js';
/** @import { Column, LogEvent } from '../types.js' */

/** The number of updates, from the top, that show their differences without a click. */
const OPEN_UPDATES = 3;

/** Types and kinds of events that report trouble. */
const BAD = [
  'instance-expired',
  'lease-expired',
  'session-expired',
  'keeper-lost',
  'gave_up',
  'process_hung',
  'deployment_failed',
  'manifest_invalid',
  'unrecorded_process',
];
const WARNING = [
  'instance-fenced',
  'lease-held',
  'leader-changed',
  'clock-jump',
  'client-interrupted',
  'crash_loop_backoff',
  'process_unready',
];

/** @param {LogEvent} event */
const isUpdate = ({ type }) => type === 'instance-updated';

/** @param {LogEvent} event */
function severityOf({ type, kind, status, maintenance }) {
  // An event does not say whether a drain comes from maintenance. Either way somebody wants it.
  if (maintenance || status === 'draining' || kind === 'deployment_started') {
    return 'planned';
  }
  if (BAD.includes(kind || type) || status === 'down') {
    return 'bad';
  }
  if (WARNING.includes(kind || type)) {
    return 'warn';
  }
  return status === 'up' || ['deployment_succeeded', 'process_ready_again'].includes(kind) ? 'ok' : 'off';
}

/**
 * What the event is about: an instance, the scope of maintenance, numbers of a keyspace, or nothing.
 * @param {LogEvent} event
 */
function about(event) {
  const { service, keyspace, first, last, maintenance } = event;
  if (service) {
    return InstanceLink(event);
  }
  if (maintenance) {
    return ScopeLink(maintenance);
  }
  return keyspace && Link({ to: ['keyspaces', keyspace], text: first ? `${keyspace} ${first} to ${last}` : keyspace });
}

/**
 * An update says which status the instance has since then.
 * @param {LogEvent} event
 */
const nameOf = (event) =>
  INCIDENTS.get(event.kind) ??
  words(event.type === 'keyspace-changed' ? event.type : event.kind || event.type) +
    (isUpdate(event) && event.status ? `, ${event.status}` : '');

/**
 * The cause, unless it repeats the type.
 * @param {LogEvent} event
 */
const causeOf = ({ type, cause }) => (type.endsWith(`-${cause}`) ? '' : withSeconds(withoutMarker(cause)));

/**
 * What the cause does not say about maintenance.
 * @param {LogEvent} event
 */
function remarkOf({ type, maintenance }) {
  if (type === 'maintenance-started') {
    return maintenance?.end && `until ${zonedTime(maintenance.end)}`;
  }
  return maintenance && type !== 'maintenance-ended' && `during the maintenance of ${subjectOf(maintenance)}`;
}

/**
 * A report of a keeper leads to the page of its unit, and begins with a sentence if it has the fields for one.
 * @param {LogEvent} event
 */
function incidentOf({ kind, cause, session }) {
  const { unit, text, id, fields } = parseCause(cause);
  const summary = fields.kind ? `${memoryCause(fields)}.` : holderOf(fields);
  return (
    INCIDENTS.has(kind) &&
    id &&
    html`${Link({ to: ['keepers', String(session), unit], text: unit })}: <${Literal} text=${summary || text} />
    ${summary && html`<span class="hint"><${Literal} text=${text} /></span>`}`
  );
}

/** @param {{events: LogEvent[], isOfOneInstance?: boolean}} props */
export function EventTable({ events, isOfOneInstance }) {
  const open = events.filter(isUpdate).slice(0, OPEN_UPDATES);
  /** @type {Column<LogEvent>[]} */
  const columns = [
    { title: 'Time', style: 'time', cell: ({ time }) => html`<time datetime=${time}>${zonedTime(time)}</time>` },
    {
      title: 'Event',
      style: 'name',
      cell: (event) => Level({ level: severityOf(event), children: Literal({ text: nameOf(event) }) }),
    },
    { title: 'About', cell: about, isUsed: (event) => !isOfOneInstance && about(event) },
    {
      title: 'Details',
      style: 'why',
      cell: (event) => [
        incidentOf(event) || Literal({ text: [causeOf(event), remarkOf(event)].filter(Boolean).join(', ') }),
        isUpdate(event) && html`<${Update} event=${event} isOpen=${open.includes(event)} />`,
      ],
    },
    { title: 'By', style: 'quiet', cell: ({ actor }) => Literal({ text: actor }) },
  ];
  /** @param {LogEvent} event */
  const keyOf = ({ sequence }) => sequence;
  return events.length
    ? html`<${Table} label="Events" columns=${columns} rows=${events} keyOf=${keyOf} />`
    : html`<${Empty} icon="events" title="No event was found" />`;
}
