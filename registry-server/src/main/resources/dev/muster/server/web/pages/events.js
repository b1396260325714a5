// SPDX-License-Identifier: Apache-2.0
/** The event log, the newest event first, with a filter that is part of the URL. */
import { html } from '../base/html.js';
import { count } from '../base/text.js';
import { read } from '../data/api.js';
import { INSTANCE_EVENTS } from '../data/event-log.js';
import { KEEPER_EVENTS } from '../data/incidents.js';
import { Card } from '../parts/blocks.js';
import { EventTable } from '../parts/event-table.js';
import { Field, Select } from '../parts/field.js';
import { Pager } from '../parts/pager.js';
/** @import { LogEvent, Route, View } from '../types.js' */

const PAGE_SIZE = 100;

/** Groups of event types for the filter. */
const TYPES = [
  ['', 'All events'],
  ['instance-expired,instance-fenced,loss-acknowledged,lease-held,keeper-lost', 'Lost and fenced instances'],
  [INSTANCE_EVENTS, 'All changes of instances'],
  ['cluster-created,leader-changed,clock-jump,feature-level-raised,quota-changed,restored,node-report', 'Leader and nodes'],
  ['maintenance-started,maintenance-ended', 'Maintenance'],
  [KEEPER_EVENTS, 'Keepers and applications'],
  ['keyspace-created,keyset-issued,keys-returned,keysets-skipped,keyspace-resumed,keyspace-changed', 'Keyspaces'],
  ['access-changed', 'Access'],
];

export const title = () => 'Events';

/**
 * @param {Route} route
 * @returns {Promise<{events: LogEvent[], nextPageToken: string}>}
 */
export function load({ parameters }) {
  const filter = Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, value.trim()]));
  return read('v1/events', { ...filter, newestFirst: true, pageSize: PAGE_SIZE });
}

export const filters = () => html`
  <${Select} label="Types" name="types" options=${TYPES} />
  <${Field} label="Namespace" name="namespace" />
  <${Field} label="Service" name="service" />
  <${Field} label="Instance" name="id" />
  <${Field} label="Host" name="host" />`;

/** @type {View<typeof load>} */
export const view = ({ events, nextPageToken }) => html`<${Card}>
  <${EventTable} events=${events} />
  <${Pager} token=${nextPageToken} first="Newest events" next="Older events">
    ${count(events.length, 'event')}. ${nextPageToken && 'Older ones have not been searched.'}
  <//>
<//>`;
