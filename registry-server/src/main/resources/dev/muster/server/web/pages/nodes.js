// SPDX-License-Identifier: Apache-2.0
/**
 * The nodes of the cluster, what each reports, clients whose credentials expire, and changes of the leader.
 *
 * For each node it shows the role, why the node is unfit to lead, lag, disk time, version and certificate. While other
 * data is grey because it is old, the states of the nodes keep their colours as long as they are current.
 */
import { now } from '../base/clock.js';
import { html } from '../base/html.js';
import { consoleAt, isProxied } from '../base/route.js';
import { count, duration } from '../base/text.js';
import { ClusterDiagram } from '../charts/cluster-diagram.js';
import { FailoverCard } from '../charts/failover.js';
import { Throughput } from '../charts/throughput.js';
import { attempt, write } from '../data/api.js';
import { lastLeaderChange } from '../data/leader-changes.js';
import { lagOf, nodeState } from '../data/members.js';
import { Card } from '../parts/blocks.js';
import { CredentialsCard } from '../parts/credentials.js';
import { Action } from '../parts/dialog.js';
import { Badge, Literal } from '../parts/inline.js';
import { Table } from '../parts/table.js';
/** @import { Change } from '../parts/dialog.js' */
/** @import { Column, Member, View } from '../types.js' */

export const title = () => 'Nodes';

export const showsContext = true;

export const load = () => attempt(lastLeaderChange());

/** @type {(node: string) => Change} */
const makeLeader = (node) => ({
  title: `Make ${node} the leader?`,
  text: 'Changes wait for about a second.',
  confirm: 'Make leader',
  run: async () => `${(await write('POST', 'v1/leader', { node })).leader} is the leader.`,
});

/** @type {Change} */
const SNAPSHOT = {
  title: 'Write a snapshot?',
  text: 'Nodes write snapshots by themselves. A new one shortens the next start of the node that serves this page.',
  confirm: 'Write a snapshot',
  run: async () => {
    const { index, bytes } = await write('POST', 'v1/node/snapshot');
    return `The snapshot of log entry ${index} is durable. It has ${count(bytes, 'byte')}.`;
  },
};

/** @type {(nodes: Member[], missing: string | false) => Column<Member>[]} */
const columns = (nodes, missing) => [
  { title: 'Node', style: 'name', cell: ({ node }) => Literal({ text: node }) },
  { title: 'State', style: 'state', cell: (member) => Badge(nodeState(member)) },
  { title: 'Role', cell: ({ status }) => status?.role },
  {
    title: 'Unfit to lead',
    isUsed: ({ status }) => status?.leaderFaults?.length,
    cell: ({ status }) => Literal({ text: status?.leaderFaults?.join(', ') }),
  },
  { title: 'Lag', style: 'number', cell: (member) => member.status && count(lagOf(member, nodes), 'change') },
  { title: 'Disk', style: 'number', cell: ({ status }) => status?.diskMillis && `${status.diskMillis} ms` },
  { title: 'Running for', style: 'number', cell: ({ status }) => status && duration(status.uptimeMillis) },
  { title: 'Version', cell: ({ status }) => Literal({ text: status?.version }) },
  {
    title: 'Certificate',
    style: 'number',
    isUsed: ({ status }) => status?.certificateExpires,
    cell: ({ status }) =>
      status?.certificateExpires && `${duration(Math.max(0, Date.parse(status.certificateExpires) - now()))} left`,
  },
  { title: 'Address', cell: ({ address }) => Literal({ text: address }) },
  {
    title: 'Actions',
    style: 'actions',
    cell: ({ node, address, status }) => html`<span class="tools">
      ${status?.role === 'follower' && Action({ label: 'Make leader', change: makeLeader(node), missing })}
      ${!isProxied(nodes) && html`<a class="button" href=${consoleAt(address)}>Open its console</a>`}
    </span>`,
  },
];

/** @param {Member} member */
const keyOf = ({ node }) => node;

/** @type {View<typeof load>} */
export function view(changes, route, { cluster: { value }, fleet, credentials }) {
  if (!value) {
    return null;
  }
  // If the permission is not known, the node decides.
  const missing = fleet.value?.mayOperate === false && 'operate';
  return html`
  <${Card} title="Members" isAboutNodes tools=${Action({ label: 'Write a snapshot', change: SNAPSHOT, missing })}>
    <${Table} label="Nodes" columns=${columns(value.nodes, missing)} rows=${value.nodes} keyOf=${keyOf} />
  <//>
  ${CredentialsCard(credentials)}
  <div class="columns even">
    <${Card} title="Replication" isAboutNodes><div class="card-body">${ClusterDiagram(value)}</div><//>
    <div class="stack">
      <${FailoverCard} changes=${changes} />
      <${Card} title="Changes"><div class="card-body">${Throughput()}</div><//>
    </div>
  </div>`;
}
