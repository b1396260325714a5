// SPDX-License-Identifier: Apache-2.0
/** The memory quota, and what fills it. */
import { html } from '../base/html.js';
import { number, shortName, size } from '../base/text.js';
import { get } from '../data/api.js';
import { Card, Facts } from '../parts/blocks.js';
import { Badge, Link, Literal } from '../parts/inline.js';
import { Table } from '../parts/table.js';
/** @import { Column, View } from '../types.js' */

/** @typedef {{kind: string, bytes: number}} KindUse */
/** @typedef {{namespace: string, instances: number, bytes: number, quotaBytes: number, grownBytes: number}} NamespaceUse */
/** @typedef {{namespace: string, service: string, instances: number, bytes: number}} ServiceUse */
/** @typedef {{principal: string, leases: number, sessions: number}} PrincipalUse */

/** The alerts begin at the same share. */
const WARN_PERCENT = 70;
const BAD_PERCENT = 95;

export const title = () => 'Quota';

/**
 * @type {() => Promise<{quotaBytes: number, usedBytes: number, setByOperator: boolean, storedResultBytes: number,
 *   kinds: KindUse[], namespaces: NamespaceUse[], largestServices: ServiceUse[], principals: PrincipalUse[]}>}
 */
export const load = () => get('v1/quota');

/** @type {(used: number, quota: number) => unknown} */
function fullness(used, quota) {
  if (!quota) return 'none';
  const percent = Math.floor((100 * used) / quota);
  const text = `${size(quota)}, ${percent} % used`;
  return percent < WARN_PERCENT ? text : Badge({ level: percent < BAD_PERCENT ? 'warn' : 'bad', text });
}

/** @type {Column<{bytes: number}>} */
const MEMORY = { title: 'Memory', style: 'number', value: ({ bytes }) => bytes, cell: ({ bytes }) => size(bytes) };

/** @type {Column<{instances: number}>} */
const INSTANCES = { title: 'Instances', style: 'number', cell: ({ instances }) => number(instances) };

/** @type {Column<NamespaceUse>[]} */
const NAMESPACES = [
  {
    title: 'Namespace',
    style: 'name',
    value: ({ namespace }) => namespace,
    cell: ({ namespace }) =>
      Link({ ...(namespace === 'locks' ? { to: ['locks'] } : { to: ['services'], parameters: { namespace } }), text: namespace }),
  },
  INSTANCES,
  MEMORY,
  { title: 'Own quota', style: 'number', cell: ({ bytes, quotaBytes }) => fullness(bytes, quotaBytes) },
  {
    title: 'Grown while nearly full',
    style: 'number',
    isUsed: ({ grownBytes }) => grownBytes,
    value: ({ grownBytes }) => grownBytes,
    cell: ({ grownBytes }) => size(grownBytes),
  },
];

/** @type {Column<KindUse>[]} */
const KINDS = [{ title: 'Kind', style: 'name', cell: ({ kind }) => kind }, MEMORY];

/** @type {Column<ServiceUse>[]} */
const SERVICES = [
  {
    title: 'Service',
    style: 'name',
    cell: ({ namespace, service }) =>
      Link({ to: ['services', namespace, service], text: shortName(namespace, service) }),
  },
  INSTANCES,
  MEMORY,
];

/** @type {Column<PrincipalUse>[]} */
const PRINCIPALS = [
  { title: 'Principal', style: 'name', cell: ({ principal }) => Literal({ text: principal || 'without credentials' }) },
  { title: 'Leases', style: 'number', cell: ({ leases }) => number(leases) },
  { title: 'Sessions', style: 'number', cell: ({ sessions }) => number(sessions) },
];

/** @type {<Row>(label: string, columns: Column<Row>[], rows: Row[], keyOf: (row: Row) => string) => unknown} */
const card = (label, columns, rows, keyOf) =>
  rows.length > 0 &&
  html`<${Card} title=${label}><${Table} label=${label} columns=${columns} rows=${rows} keyOf=${keyOf} /><//>`;

/** @type {View<typeof load>} */
export const view = (use) => html`
  <${Card} title="Cluster">
    <div class="card-body">${Facts({
      facts: [
        ['Used', size(use.usedBytes)],
        ['Quota', fullness(use.usedBytes, use.quotaBytes)],
        ['Set by', use.setByOperator ? 'an operator' : 'the smallest heap'],
        ['Stored results', use.storedResultBytes > 0 && `${size(use.storedResultBytes)}, outside of the quota`],
      ],
    })}</div>
  <//>
  ${card('Largest namespaces', NAMESPACES, use.namespaces, ({ namespace }) => namespace)}
  <div class="columns even">
    ${card('Kinds of data', KINDS, use.kinds, ({ kind }) => kind)}
    <div class="stack">
      ${card('Largest services', SERVICES, use.largestServices, ({ namespace, service }) => `${namespace}/${service}`)}
      ${card('Most leases', PRINCIPALS, use.principals, ({ principal }) => principal)}
    </div>
  </div>`;
