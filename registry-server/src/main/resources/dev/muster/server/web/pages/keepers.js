// SPDX-License-Identifier: Apache-2.0
/** The keepers, trouble first, with their units, and the newest incidents. */
import { html } from '../base/html.js';
import { count, instanceName, portion } from '../base/text.js';
import { KEEPER_EVENTS } from '../data/incidents.js';
import { readKeepers, unitOf, withUnits } from '../data/keepers.js';
import { stateOf, statusOf } from '../data/reasons.js';
import { Card, Empty } from '../parts/blocks.js';
import { EventTable } from '../parts/event-table.js';
import { Field } from '../parts/field.js';
import { Badge, InstanceLink, Level, Link, Literal, Time } from '../parts/inline.js';
import { Pager } from '../parts/pager.js';
import { Table } from '../parts/table.js';
/** @import { Keeper } from '../data/keepers.js' */
/** @import { Column, Route, View } from '../types.js' */

const SHOWN_INCIDENTS = 50;

/** The units of each keeper need requests of their own. */
const PAGE_SIZE = 10;

export const title = () => 'Keepers';

/** @param {Route} route */
export async function load({ parameters: { name = '', pageToken } }) {
  const { keepers, ...rest } = await readKeepers();
  const found = keepers.filter(({ id }) => id.includes(name.trim().toLowerCase()));
  const start = Number(pageToken) || 0;
  const end = start + PAGE_SIZE;
  return {
    ...rest,
    keepers: await Promise.all(found.slice(start, end).map(withUnits)),
    total: found.length,
    next: end < found.length ? String(end) : '',
  };
}

export const filters = () => html`<${Field} label="Search keepers" name="name" />`;

/** @param {Keeper} keeper */
function state(keeper) {
  if (!keeper.registered && stateOf(keeper).level !== 'planned') {
    return html`${Badge(stateOf(keeper))}<span
      class="hint">Next: start the keeper on this host. Its units may still run.</span>`;
  }
  if (keeper.givenUp.length) {
    return Badge({ level: 'bad', text: `${count(keeper.givenUp.length, 'unit')} given up` });
  }
  return Badge(keeper.reason === 'serving' ? { level: 'ok', text: 'runs' } : stateOf(keeper));
}

/** @param {Keeper} keeper */
const unitList = ({ givenUp, units, isComplete }) => html`<span class="units">
  ${givenUp.map(
    (event) => html`<${Level} level="bad">
    ${event.id ? InstanceLink(event) : Literal({ text: unitOf(event) })} was given up <${Time} at=${event.time} />
  <//>`,
  )}
  ${units.map(
    (unit) => html`<${Level}
    level=${unit.status === 'draining' ? 'planned' : statusOf(unit).level}>${InstanceLink(unit)} ${unit.status !== 'up' && unit.status}<//>`,
  )}
  ${!isComplete && html`<span class="quiet">Units without a recent event are missing.</span>`}
</span>`;

/** @type {Column<Keeper>[]} */
const COLUMNS = [
  { title: 'Host', style: 'name', cell: ({ id }) => Link({ to: ['services', 'muster', 'keeper', id], text: id }) },
  { title: 'State', style: 'state', cell: state },
  { title: 'Since', cell: ({ event }) => Time({ at: event?.time }) },
  { title: 'Units', style: 'why', cell: unitList },
];

/** @type {View<typeof load>} */
export const view = ({ keepers, total, next, incidents, isComplete }, { parameters: { name } }) => html`
  <${Card}>
    ${
      total
        ? html`<${Table} label="Keepers" columns=${COLUMNS} rows=${keepers} keyOf=${instanceName} />
        <${Pager} token=${next}>${portion(keepers.length, total, 'keeper')}<//>`
        : html`<${Empty} icon="keepers" title=${name ? 'No keeper has this name' : 'No keeper is connected'}>
        A keeper starts the programs of a host again when they fail.
      <//>`
    }
  <//>
  <${Card} title="Newest incidents and deployments"
    tools=${Link({ to: ['events'], parameters: { types: KEEPER_EVENTS }, text: 'All incidents' })}>
    <${EventTable} events=${incidents.slice(0, SHOWN_INCIDENTS)} />
    ${incidents.length > SHOWN_INCIDENTS && html`<p class="card-foot">These are the newest ${SHOWN_INCIDENTS}.</p>`}
    ${
      !isComplete &&
      html`<p
      class="card-foot">Older events were not searched. Units that were given up then are missing above.</p>`
    }
  <//>`;
