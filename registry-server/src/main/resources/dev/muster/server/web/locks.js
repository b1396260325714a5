// SPDX-License-Identifier: Apache-2.0
/** The locks that processes hold. A lock is an instance with a fixed name, so the console shows it here and not as a service. */
import { html } from './html.js';
import { listInstances } from './instance-list.js';
import { Link, Literal, Time } from './parts.js';
import { Table } from './table.js';

const NAMESPACE = 'locks';

/** Whether the instance, or the instance that an event is about, represents a lock. */
export const isLock = ({ namespace, id }) => namespace === NAMESPACE && id === 'holder';

export const title = () => 'Locks';

export async function load() {
  const { instances, isComplete, epochOrdinal } = await listInstances({ namespace: NAMESPACE });
  const locks = instances.filter(isLock).map(({ service, incarnation, registeredAt, metadata }) => ({
    name: service,
    // A restore begins a new epoch, and incarnations start again.
    token: BigInt(epochOrdinal) * 2n ** 48n + BigInt(incarnation),
    since: registeredAt,
    owner: metadata.owner ?? '',
  }));
  return { locks, isComplete };
}

const COLUMNS = [
  {
    title: 'Lock',
    style: 'name',
    value: ({ name }) => name,
    cell: ({ name }) =>
      html`<${Link} to=${['events']} parameters=${{ namespace: NAMESPACE, service: name }} text=${name} />`,
  },
  { title: 'Holder', value: ({ owner }) => owner, cell: ({ owner }) => html`<${Literal} text=${owner} />` },
  { title: 'Acquired', value: ({ since }) => since, cell: ({ since }) => html`<${Time} at=${since} />` },
  { title: 'Token', style: 'number digits', cell: ({ token }) => String(token) },
];

export const view = ({ locks, isComplete }) =>
  locks.length
    ? html`<${Table} label="Locks" columns=${COLUMNS} rows=${locks} keyOf=${({ name }) => name} />
        ${!isComplete && html`<p>There are more. The command <code>muster locks ls</code> lists all.</p>`}`
    : html`<p>No process holds a lock.</p>`;
