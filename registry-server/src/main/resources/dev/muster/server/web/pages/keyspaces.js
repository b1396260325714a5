// SPDX-License-Identifier: Apache-2.0
/** All keyspaces, the worst first. */
import { html } from '../base/html.js';
import { WORST_FIRST, sortedBy } from '../base/order.js';
import { number } from '../base/text.js';
import { read } from '../data/api.js';
import { judgeKeyspace, usedPercent } from '../data/keyspaces.js';
import { Card, Empty } from '../parts/blocks.js';
import { Badge, Link } from '../parts/inline.js';
import { Table } from '../parts/table.js';
/** @import { Column, Keyspace, View } from '../types.js' */

export const title = () => 'Keyspaces';

/** @returns {Promise<{keyspaces: Keyspace[]}>} */
export const load = () => read('v1/keyspaces');

/** @param {Keyspace} keyspace */
export function KeyspaceState(keyspace) {
  const { level, text, remedy } = judgeKeyspace(keyspace);
  return html`<${Badge} level=${level} text=${text} />${remedy && html`<span class="hint">Next: ${remedy}</span>`}`;
}

/**
 * Numbers of keyspaces are strings, because they have up to 128 bits.
 * @type {(title: string, field: 'next' | 'held' | 'issued' | 'returned' | 'lost') => Column<Keyspace>}
 */
const numberColumn = (title, field) => ({
  title,
  style: 'number digits',
  cell: ({ [field]: digits }) => digits !== undefined && number(BigInt(digits)),
});

/** @type {Column<Keyspace>[]} */
export const COUNTS = [
  { title: 'Used', style: 'number', cell: (keyspace) => `${usedPercent(keyspace)}%` },
  numberColumn('Next number', 'next'),
  numberColumn('Held', 'held'),
  numberColumn('Issued', 'issued'),
  numberColumn('Returned', 'returned'),
  numberColumn('Lost', 'lost'),
];

/** @param {Keyspace} keyspace */
const keyOf = ({ name }) => name;

/** @type {Column<Keyspace>[]} */
const COLUMNS = [
  { title: 'Keyspace', style: 'name', value: keyOf, cell: ({ name }) => Link({ to: ['keyspaces', name], text: name }) },
  { title: 'State', style: 'state', cell: KeyspaceState },
  ...COUNTS,
];

/** @type {View<typeof load>} */
export function view({ keyspaces }) {
  const rows = sortedBy(keyspaces, (keyspace) => WORST_FIRST.indexOf(judgeKeyspace(keyspace).level), keyOf);
  return html`<${Card}>
    ${
      rows.length
        ? html`<${Table} label="Keyspaces" search="find" columns=${COLUMNS} rows=${rows} keyOf=${keyOf} />`
        : html`<${Empty} icon="keyspaces"
          title="There is no keyspace">It issues unique numbers. <code>muster keys create</code> creates one.<//>`
    }
  <//>`;
}
