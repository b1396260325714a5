// SPDX-License-Identifier: Apache-2.0
/** The locks that are not free, with their holders and waiters. */
import { html } from '../base/html.js';
import { sortedBy } from '../base/order.js';
import { duration, number } from '../base/text.js';
import { attempt, get } from '../data/api.js';
import { isLock, listInstances } from '../data/instance-list.js';
import { Card, Empty } from '../parts/blocks.js';
import { Badge, Link, Time } from '../parts/inline.js';
import { Table, textColumn } from '../parts/table.js';
/** @import { Column, Failure, HeldLock, View } from '../types.js' */

/** The leader answers within this time, or the page does without it. */
const TIMEOUT_MILLIS = 3_000;

export const title = () => 'Locks';

/**
 * Only the leader knows the waiters. Each node knows the holders, which are instances.
 * @returns {Promise<{locks: HeldLock[], isComplete: boolean, error?: Failure}>}
 */
export async function load() {
  const { value, error } = await attempt(get('v1/locks', {}, TIMEOUT_MILLIS));
  if (value) {
    return { locks: value.locks, isComplete: !value.next };
  }
  const { items, isComplete, epochOrdinal } = await listInstances({ namespace: 'locks' });
  const locks = items.filter(isLock).map(({ service, incarnation, registeredAt, metadata }) => ({
    name: service,
    // A restore begins a new epoch, and incarnations start again.
    token: String(BigInt(epochOrdinal) * 2n ** 48n + BigInt(incarnation)),
    acquiredAt: registeredAt,
    owner: metadata.owner ?? '',
  }));
  return { locks, isComplete, error };
}

/** @type {Column<HeldLock>[]} */
const COLUMNS = [
  {
    title: 'Lock',
    style: 'name',
    value: ({ name }) => name,
    cell: ({ name }) => Link({ to: ['events'], parameters: { namespace: 'locks', service: name }, text: name }),
  },
  {
    title: 'State',
    style: 'state',
    cell: ({ revoked, kept }) =>
      Badge(revoked ? { level: 'warn', text: 'revoked' } : { level: 'ok', text: kept ? 'kept' : 'held' }),
  },
  textColumn('Holder', ({ owner }) => owner),
  { title: 'Acquired', value: ({ acquiredAt }) => acquiredAt, cell: ({ acquiredAt }) => Time({ at: acquiredAt }) },
  {
    title: 'Expires in',
    style: 'number',
    cell: ({ remainingMillis }) => remainingMillis !== undefined && duration(remainingMillis),
  },
  {
    title: 'Waiters',
    style: 'number',
    value: ({ waiters }) => waiters,
    cell: ({ waiters }) => (waiters === undefined ? 'unknown' : number(waiters)),
  },
  { title: 'Token', style: 'number digits', cell: (lock) => lock.token },
];

/** @param {HeldLock} lock */
const keyOf = ({ name }) => name;

/** @type {View<typeof load>} */
export const view = ({ locks, isComplete, error }) => html`<${Card}>
  ${
    locks.length
      ? html`<${Table} label="Locks" search="find" columns=${COLUMNS} rows=${sortedBy(locks, keyOf)} keyOf=${keyOf} />`
      : html`<${Empty} icon="locks"
        title="No process holds a lock"><code>muster lock</code> runs a command while it holds one.<//>`
  }
  ${!isComplete && html`<p class="card-foot"><span>There are more. <code>muster locks ls</code> lists all.</span></p>`}
  ${error && html`<p class="card-foot">Waiters and revoked locks are not known: ${error.message}</p>`}
<//>`;
