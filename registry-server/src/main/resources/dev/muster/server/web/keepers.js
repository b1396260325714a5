// SPDX-License-Identifier: Apache-2.0
/** The keepers, lost ones first, with the units that they keep listed, and the newest incidents. */
import { newestEvents, INSTANCE_EVENTS } from './event-log.js';
import { EventTable } from './event-table.js';
import { explain } from './explanation.js';
import { html } from './html.js';
import { INCIDENTS } from './incidents.js';
import { Level, Link, Time } from './parts.js';
import { REASONS, byTrouble, isLost } from './reasons.js';
import { Table } from './table.js';

const SHOWN_INCIDENTS = 50;

export const title = () => 'Keepers';

export async function load() {
  const [lines, reports] = await Promise.all([
    explain({ namespace: 'muster', service: 'keeper' }),
    newestEvents({ types: 'client,client-interrupted,keeper-lost,keeper-back' }),
  ]);
  const current = lines.filter((line) => line.registered || isLost(line)).sort(byTrouble);
  const keepers = await Promise.all(current.map(async (line) => ({ ...line, units: await unitsOf(line) })));
  const incidents = reports.filter(({ type, kind }) => type.startsWith('keeper') || kind in INCIDENTS);
  return { keepers, incidents: incidents.slice(0, SHOWN_INCIDENTS) };
}

/** A keeper registers its units under its own lease. */
async function unitsOf({ registered, lease }) {
  if (!registered) {
    return [];
  }
  const newest = new Map();
  for (const event of await newestEvents({ lease, types: INSTANCE_EVENTS })) {
    const name = `${event.namespace}/${event.service}/${event.id}`;
    newest.set(name, newest.get(name) ?? event);
  }
  return [...newest.values()].filter(({ service, status }) => status && service !== 'keeper');
}

const LOST = 'Next: start the keeper on this host. Its units may still run.';

const unit = ({ namespace, service, id }) => html`<div key=${`${namespace}/${service}/${id}`}>
  <${Link} to=${['services', namespace, service, id]} text=${`${service}/${id}`} />
</div>`;

const COLUMNS = [
  {
    title: 'Host',
    style: 'name',
    cell: ({ id }) => html`<${Link} to=${['services', 'muster', 'keeper', id]} text=${id} />`,
  },
  {
    title: 'State',
    cell: ({ reason }) => {
      const [word, level] = reason === 'serving' ? ['runs', 'ok'] : REASONS[reason];
      return html`<${Level} level=${level}>${word}<//> ${level === 'bad' && html`<span class="hint">${LOST}</span>`}`;
    },
  },
  { title: 'Since', cell: ({ event }) => event && html`<${Time} at=${event.time} />` },
  {
    title: 'Listed units',
    cell: ({ units }) => units.map(unit),
  },
];

export const view = ({ keepers, incidents }) => html`
  ${
    keepers.length
      ? html`<${Table} label="Keepers" columns=${COLUMNS} rows=${keepers} keyOf=${({ id }) => id} />`
      : html`<p>No keeper is connected. A keeper starts the programs of a host again when they fail.</p>`
  }
  <h2>Incidents</h2>
  <${EventTable} events=${incidents} />`;
