// SPDX-License-Identifier: Apache-2.0
/** The filters and the frame that the lists of services, hosts and checks share. */
import { html } from '../base/html.js';
import { TROUBLE, currentRoute } from '../base/route.js';
import { number, portion } from '../base/text.js';
import { Card, Empty } from './blocks.js';
import { Choice, Field, Select } from './field.js';
import { Pager } from './pager.js';
import { Table } from './table.js';
/** @import { Column, Context, Listing, Route } from '../types.js' */

const PAGE_SIZE = 50;

/**
 * The request for the list that a URL names.
 * @param {Route} route
 */
export const listRequest = ({ parameters: { name = '', namespace, show, order, pageToken } }) => ({
  contains: name.trim().toLowerCase(),
  namespace,
  conditions: show,
  order,
  pageToken,
  pageSize: PAGE_SIZE,
});

/** @param {Context} context */
export function NamespaceSelect({ fleet: { value } }) {
  if (value && value.namespacesTotal > value.namespaces.length) {
    return html`<${Field} label="Namespace" name="namespace" />`;
  }
  const options = (value?.namespaces ?? []).map(({ name }) => [name, name]);
  return html`<${Select} label="Namespace" name="namespace" options=${[['', 'All namespaces'], ...options]} />`;
}

/** @type {(label: string) => (route: Route, context: Context) => unknown} */
export const listFilters = (label) => (route, context) => html`
  <${Field} label=${label} name="name" />
  <${NamespaceSelect} ...${context} />
  <${Select} label="Order" name="order" options=${[
    ['', 'Worst first'],
    ['name', 'By name'],
  ]} />`;

/**
 * One page of a list, with the numbers of all its pages.
 * @template Row
 * @param {{noun: string, listing: Listing, rows: Row[], columns: Column<Row>[], keyOf: (row: Row) => string, legend?: unknown, children: unknown}} props
 */
export function FleetList({
  noun,
  listing: { matching, total, nextPageToken },
  rows,
  columns,
  keyOf,
  legend,
  children,
}) {
  const options = [
    ['', `All ${number(matching.total)}`],
    [TROUBLE, `Trouble ${number(matching.down + matching.degraded)}`],
    ['down', `Down ${number(matching.down)}`],
    ['degraded', `Degraded ${number(matching.degraded)}`],
    ...(matching.maintenance || currentRoute().parameters.show === 'maintenance'
      ? [['maintenance', `Maintenance ${number(matching.maintenance)}`]]
      : []),
    ['healthy', `Healthy ${number(matching.healthy)}`],
  ];
  return html`<${Card}>
    <div class="card-head"><${Choice} label="State" name="show" options=${options} />${legend}</div>
    ${
      rows.length
        ? html`<${Table} label=${`${noun}s`} columns=${columns} rows=${rows} keyOf=${keyOf} />`
        : html`<${Empty} icon="search" title=${`No ${noun} was found`}>${children}<//>`
    }
    <${Pager} token=${nextPageToken}>${portion(rows.length, total, noun)}<//>
  <//>`;
}
