// SPDX-License-Identifier: Apache-2.0
/** The services, the worst first, with those that have lost all instances. */
import { html } from '../base/html.js';
import { number } from '../base/text.js';
import { StripLegend } from '../charts/strip.js';
import { listServices } from '../data/fleet.js';
import {
  CONDITION,
  HOUR_AND_DAY,
  SERVICE,
  SERVING,
  STRIPS,
  VERSIONS,
  ZONES,
  serviceName,
} from '../parts/fleet-columns.js';
import { FleetList, listFilters, listRequest } from '../parts/fleet-list.js';
import { Link } from '../parts/inline.js';
/** @import { Column, Route, Service, View } from '../types.js' */

/**
 * The instances by which a search has found a service.
 * @type {Column<Service>}
 */
const FOUND = {
  title: 'Found',
  isUsed: ({ foundTotal }) => foundTotal,
  cell: ({ namespace, service, found, foundTotal }) => html`<span class="chips">
    ${found.map((id) => Link({ to: ['services', namespace, service, id], text: id }))}
    ${foundTotal > found.length && html`<span class="quiet">+${number(foundTotal - found.length)}</span>`}
  </span>`,
};

const COLUMNS = [SERVICE, FOUND, CONDITION, SERVING, VERSIONS, ZONES, ...STRIPS];

/** @param {Route} route */
export const title = ({ parameters: { host } }) => (host ? `Services on ${host}` : 'Services');

/** @param {Route} route */
export const load = (route) =>
  listServices({
    ...listRequest(route),
    contains: undefined,
    search: route.parameters.name?.trim(),
    host: route.parameters.host,
    stripSeconds: HOUR_AND_DAY,
  });

export const filters = listFilters('Name, id, address, key=value');

/** @type {View<typeof load>} */
export const view = (listing) =>
  html`<${FleetList} noun="service" listing=${listing} rows=${listing.services} columns=${COLUMNS} keyOf=${serviceName}
    legend=${StripLegend()}>
    A service is listed while it has an instance, or a loss that still counts. The search takes a part
    of its name, or of the id, host or version of an instance; an address with a port; or key=value of the metadata.
  <//>`;
