// SPDX-License-Identifier: Apache-2.0
/** The nodes of the cluster, what each reports, and changes of the leader. */
import { write } from './api.js';
import { html } from './html.js';
import { Action, Level, Link, Literal } from './parts.js';
import { consoleAt, isProxied } from './route.js';
import { Table } from './table.js';
import { count, duration } from './text.js';

export const title = () => 'Nodes';

export const showsCluster = true;

export const load = async () => ({});

function State({ status }) {
  if (!status) {
    return html`<${Level} level="bad">does not answer<//>`;
  }
  return status.ready && !status.grey
    ? html`<${Level} level="ok">serves<//>`
    : html`<${Level} level="warn">${status.ready ? 'degraded' : 'does not serve'}<//>`;
}

/** On other pages, the name of a node leads to this one. */
const name = (isLink) => ({
  title: 'Node',
  style: 'name',
  cell: ({ node }) => (isLink ? html`<${Link} to=${['nodes']} text=${node} />` : html`<${Literal} text=${node} />`),
});
const address = (nodes) => ({
  title: 'Address',
  cell: ({ address }) => html`<div>
    <${Literal} text=${address} />
    ${!isProxied(nodes) && html`<div><a href=${consoleAt(address)}>Open its console</a></div>`}
  </div>`,
});
const ROLE = { title: 'Role', cell: ({ status }) => status?.role };
const STATE = { title: 'State', cell: State };

/** How many log entries the node has yet to apply. */
const behind = (nodes) => {
  const newest = Math.max(0, ...nodes.map(({ status }) => status?.commitIndex ?? 0));
  return {
    title: 'Behind',
    style: 'number',
    cell: ({ status }) => status && count(newest - status.appliedIndex, 'change'),
  };
};

const COLUMNS = [
  { title: 'Disk', style: 'number', cell: ({ status }) => (status?.diskMillis ? `${status.diskMillis} ms` : null) },
  { title: 'Running for', style: 'number', cell: ({ status }) => status && duration(status.uptimeMillis) },
  { title: 'Version', cell: ({ status }) => status && html`<${Literal} text=${status.version} />` },
  {
    title: 'Certificate',
    style: 'number',
    cell: ({ status }) =>
      status?.certificateExpires && `${duration(Math.max(0, Date.parse(status.certificateExpires) - Date.now()))} left`,
  },
];

/** Without TLS there is no certificate. */
const used = (nodes) =>
  COLUMNS.filter(({ title }) => title !== 'Certificate' || nodes.some(({ status }) => status?.certificateExpires));

const ACTION = {
  title: 'Leader',
  cell: ({ node, status }) =>
    status?.role === 'follower' &&
    html`<${Action}
      label="Make leader"
      question=${`Make ${node} the leader? Changes wait for about a second.`}
      run=${() => write('POST', 'v1/leader', { node })}
    />`,
};

export const NodeTable = ({ nodes, actions }) => html`<${Table}
  label="Nodes"
  columns=${[name(!actions), ROLE, STATE, behind(nodes), ...used(nodes), ...(actions ? [address(nodes), ACTION] : [])]}
  rows=${nodes}
  keyOf=${({ node }) => node}
/>`;

export const view = (data, route, { nodes }) => html`
  <${NodeTable} nodes=${nodes} actions=${true} />
  <h2>Snapshot</h2>
  <p>Nodes write snapshots by themselves. A new one shortens the next start of the node that serves this page.</p>
  <${Action}
    label="Write a snapshot"
    run=${() => write('POST', 'v1/node/snapshot')}
    describe=${({ index, bytes }) => `The snapshot of log entry ${index} is durable. It has ${count(bytes, 'byte')}.`}
  />`;
