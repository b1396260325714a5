// SPDX-License-Identifier: Apache-2.0
/** The instances of all services on one host, and those that it has lost. The host is part of the URL. */
import { newestEvents } from './event-log.js';
import { EventTable } from './event-table.js';
import { Field } from './field.js';
import { html } from './html.js';
import { listInstances } from './instance-list.js';
import { isLock } from './locks.js';
import { Level, Link, Literal } from './parts.js';
import { REASONS, isRecent } from './reasons.js';
import { setParameters } from './route.js';
import { Table } from './table.js';
import { count, hostAndPort, hostOf, shortName } from './text.js';

export const title = ({ parameters: { host } = {} }) => (host ? `Host ${hostOf(host)}` : 'Hosts');

const nameOf = ({ namespace, service, id }) => shortName(namespace, service, id);

export async function load({ parameters: { host } }) {
  if (!host) {
    return {};
  }
  const [found, removals] = await Promise.all([
    listInstances({ host: hostOf(host) }),
    newestEvents({ host: hostOf(host), types: 'instance-expired' }),
  ]);
  const instances = found.instances.filter((instance) => !isLock(instance));
  const names = new Set(instances.map(nameOf));
  const newestLast = removals.filter((event) => isRecent(event) && !isLock(event) && !names.has(nameOf(event))).reverse();
  const lost = [...new Map(newestLast.map((event) => [nameOf(event), event])).values()].reverse();
  return { ...found, instances, lost };
}

const reasonOf = ({ status }) => REASONS[status === 'up' ? 'serving' : status];

const addressesOf = ({ endpoints }) => endpoints.map(hostAndPort).join(', ');

const text = (title, value) => ({ title, value, cell: (row) => html`<${Literal} text=${value(row)} />` });

const COLUMNS = [
  {
    title: 'Instance',
    style: 'name',
    value: nameOf,
    cell: (instance) =>
      html`<${Link} to=${['services', instance.namespace, instance.service, instance.id]} text=${nameOf(instance)} />`,
  },
  {
    title: 'State',
    value: (instance) => reasonOf(instance)[0],
    cell: (instance) => html`<${Level} level=${reasonOf(instance)[1]}>${reasonOf(instance)[0]}<//>`,
  },
  text('Address', addressesOf),
  text('Zone', ({ zone }) => zone),
  text('Version', ({ version }) => version),
];

const Found = ({ instances, isComplete, lost }) => html`
  <p>${count(instances.length, 'instance')} ${instances.length === 1 ? 'is' : 'are'} registered here${isComplete ? '' : ', and maybe more'}.</p>
  ${instances.length > 0 && html`<${Table} label="Instances" columns=${COLUMNS} rows=${instances} keyOf=${nameOf} />`}
  <h2>Lost here within a day</h2>
  <${EventTable} events=${lost} />`;

export const view = ({ instances, isComplete, lost }, { parameters: { host } }) => html`
  <form role="search" onSubmit=${(event) => event.preventDefault()}>
    <${Field} label="Address or host name" type="search" value=${host} onChange=${(value) => setParameters({ host: value })} />
  </form>
  ${instances && html`<${Found} instances=${instances} isComplete=${isComplete} lost=${lost} />`}`;
