// SPDX-License-Identifier: Apache-2.0
import { html } from './html.js';
import { INCIDENTS } from './incidents.js';
import { Link, Literal } from './parts.js';
import { Table } from './table.js';
import { shortName, words, zonedTime } from './text.js';
import { Update } from './update.js';

/** The number of updates, from the top, that show their differences without a click. */
const OPEN_UPDATES = 3;

const isUpdate = ({ type }) => type === 'instance-updated';

/** What the event is about: an instance, numbers of a keyspace, or nothing. */
function About({ event: { namespace, service, id, keyspace, first, last } }) {
  if (service) {
    return html`<${Link} to=${['services', namespace, service, id]} text=${shortName(namespace, service, id)} />`;
  }
  const numbers = first ? ` ${first} to ${last}` : '';
  return keyspace && html`<${Link} to=${['keyspaces', keyspace]} text=${keyspace + numbers} />`;
}

/** An update says which status the instance has since then. */
const nameOf = ({ type, kind, status }) =>
  INCIDENTS[kind] ?? words(kind || type) + (type === 'instance-updated' && status ? `, ${status}` : '');

const What = ({ event, isOpen }) => html`<div>
  <${Literal} text=${nameOf(event)} />
  ${isUpdate(event) && html`<${Update} event=${event} isOpen=${isOpen} />`}
</div>`;

const columns = (open) => [
  { title: 'Time', style: 'time', cell: ({ time }) => html`<time datetime=${time}>${zonedTime(time)}</time>` },
  { title: 'Event', cell: (event) => html`<${What} event=${event} isOpen=${open.includes(event)} />` },
  { title: 'About', style: 'name', cell: (event) => html`<${About} event=${event} />` },
  { title: 'Cause', style: 'why', cell: ({ cause }) => html`<${Literal} text=${cause} />` },
  { title: 'By', cell: ({ actor }) => html`<${Literal} text=${actor} />` },
];

export const EventTable = ({ events }) =>
  events.length
    ? html`<${Table}
        label="Events"
        columns=${columns(events.filter(isUpdate).slice(0, OPEN_UPDATES))}
        rows=${events}
        keyOf=${({ sequence }) => sequence}
      />`
    : html`<p>None.</p>`;
