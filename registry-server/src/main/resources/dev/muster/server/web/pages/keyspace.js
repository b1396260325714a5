// SPDX-License-Identifier: Apache-2.0
/** The ledger of one keyspace. */
import { html } from '../base/html.js';
import { count, number, words } from '../base/text.js';
import { path, read } from '../data/api.js';
import { Card, Empty, Facts } from '../parts/blocks.js';
import { Literal, Time } from '../parts/inline.js';
import { Pager } from '../parts/pager.js';
import { Table } from '../parts/table.js';
import { COUNTS, KeyspaceState } from './keyspaces.js';
/** @import { Column, Keyspace, Route, View } from '../types.js' */

/** @typedef {{first: string, last: string, status: string, owner: string, issuedAt: string, changedAt?: string}} Entry */

const PAGE_SIZE = 100;

/** @param {Route} route */
export const title = ({ segments: [, name] }) => name;

export const parents = () => [{ to: ['keyspaces'], text: 'Keyspaces' }];

/**
 * @param {Route} route
 * @returns {Promise<{keyspace: Keyspace, ranges: Entry[], more: boolean}>}
 */
export const load = ({ segments: [, name], parameters: { pageToken } }) =>
  read(path`v1/keyspaces/${name}`, { above: pageToken, pageSize: PAGE_SIZE });

/** @type {Column<Entry>[]} */
const COLUMNS = [
  { title: 'Numbers', style: 'name', cell: ({ first, last }) => (first === last ? first : `${first} to ${last}`) },
  { title: 'State', cell: ({ status }) => words(status) },
  { title: 'Owner', cell: ({ owner }) => Literal({ text: owner }) },
  { title: 'Issued', cell: ({ issuedAt }) => Time({ at: issuedAt }) },
  { title: 'Changed', cell: ({ changedAt }) => Time({ at: changedAt }) },
];

/** @param {Entry} entry */
const keyOf = ({ first }) => first;

/** @type {View<typeof load>} */
export function view({ keyspace, ranges, more }) {
  const facts = [['State', KeyspaceState(keyspace)], ...COUNTS.map(({ title, cell }) => [title, cell(keyspace)])];
  if (keyspace.rate) {
    facts.push(['Rate', `${number(keyspace.rate.perSecond)} a second`]);
  }
  const ledger = ranges.length
    ? html`<${Table} label="Ledger" columns=${COLUMNS} rows=${ranges} keyOf=${keyOf} />`
    : html`<${Empty} icon="keyspaces" title="No number was issued" />`;
  return html`
    <div class="card headline"><${Facts} facts=${facts} /></div>
    <${Card} title="Ledger">
      ${ledger}
      <${Pager} token=${more && ranges.at(-1)?.last}>${count(ranges.length, 'range')}${more && ', and more follow'}<//>
    <//>`;
}
