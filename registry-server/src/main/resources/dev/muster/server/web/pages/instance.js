// SPDX-License-Identifier: Apache-2.0
/** One instance: why it is in lookups or not, its data, its events, and how to change it. */
import { html } from '../base/html.js';
import { sortedBy } from '../base/order.js';
import { hostAndPort, shortName } from '../base/text.js';
import { newestEvents } from '../data/event-log.js';
import { explain } from '../data/explanation.js';
import { listLosses, listServices } from '../data/fleet.js';
import { isLost, nextStep, stateOf } from '../data/reasons.js';
import { siteOf } from '../data/sites.js';
import { Card, Facts } from '../parts/blocks.js';
import { Action } from '../parts/dialog.js';
import { EventTable } from '../parts/event-table.js';
import { Badge, Chips, HostLink, Link, Literal, Time } from '../parts/inline.js';
import { InstanceActions, editEntry, isChangeable, isReserved, removeEntry } from '../parts/instance-actions.js';
import { Acknowledge, isAcknowledged } from '../parts/losses.js';
import { MaintenanceNotice } from '../parts/maintenance.js';
import { StartMaintenance } from '../parts/maintenance-actions.js';
/** @import { Change } from '../parts/dialog.js' */
/** @import { Endpoint, Explanation, Route, Service, View } from '../types.js' */

const SHOWN_EVENTS = 50;

/** @param {Route} route */
export const title = ({ segments: [, , , id] }) => id;

/** @param {Route} route */
export const parents = ({ segments: [, namespace, service] }) => [
  { to: ['services'], text: 'Services' },
  { to: ['services', namespace, service], text: shortName(namespace, service) },
];

/** @param {Route} route */
export async function load({ segments: [, namespace, service, id] }) {
  const key = { namespace, service, id };
  const [lines, log, { services }, { losses, total, revision }] = await Promise.all([
    explain(key),
    newestEvents(key, SHOWN_EVENTS),
    listServices({ namespace, service }),
    listLosses({ namespace, service, all: true }),
  ]);
  const loss = losses.find((each) => each.id === id);
  const isLossUnknown = !loss && total > losses.length && isLost(lines[0]);
  return { key, lines, log, summary: services.at(0), loss, isLossUnknown, revision };
}

/** @param {{line: Explanation, hint?: string, children?: unknown}} props */
const Verdict = ({ line, hint, children }) => html`<div class="verdict">
  ${Badge(stateOf(line))}
  <p>
    <span class="sentence"><${Literal} text=${line.explanation} /></span>
    <span class="hint"><${Time} at=${line.event?.time} />${line.event && hint && ' · '}<${Literal}
      text=${hint} /></span>
  </p>
  ${children}
</div>`;

/** @param {Endpoint} endpoint */
const endpointLine = ({ name, protocol, host, port }) =>
  html`<div class="tools">
    <${HostLink} host=${host} text=${`${protocol}://${hostAndPort({ host, port })}`} /><${Chips} values=${[name]} />
  </div>`;

/** @param {Explanation} line */
const Data = (line) => html`<${Card} title=${line.registered ? 'Data' : 'Last known data'}>
  ${Facts({
    facts: [
      ['Endpoints', line.endpoints?.map(endpointLine)],
      ['Copied from', Literal({ text: siteOf(line) })],
      ['Zone', Literal({ text: line.zone })],
      ['Version', Literal({ text: line.version })],
      ['Weight', line.weight],
      ['Registered', Time({ at: line.registeredAt })],
      ['Lease', line.lease || 'none: it stays registered until it is removed'],
    ],
  })}
<//>`;

/** @param {{line: Explanation, summary?: Service}} props */
function Metadata({ line, summary }) {
  const entries = sortedBy(Object.entries(line.metadata ?? {}), ([name]) => name);
  /** @type {(label: string, change: Change) => unknown} */
  const action = (label, change) =>
    isChangeable(line) && Action({ label, change, missing: !summary?.mayChange && 'register' });
  const rows = entries.map(
    ([name, value]) => html`<div key=${name}>
    <dt><${Literal} text=${name} /></dt>
    <dd><${Literal} text=${value} /></dd>
    ${
      !isReserved(name) &&
      html`<dd
      class="actions">${action('Edit', editEntry(line, name))}${action('Remove', removeEntry(line, name))}</dd>`
    }
  </div>`,
  );
  return html`<${Card} title="Metadata" tools=${action('Add entry', editEntry(line))}>
    ${rows.length ? html`<dl class="metadata">${rows}</dl>` : html`<p class="card-body quiet">No entries.</p>`}
  <//>`;
}

/** @type {View<typeof load>} */
export function view({ key, lines: [newest, ...older], log, summary, loss, isLossUnknown, revision }) {
  const line = { ...newest, inMaintenance: loss?.inMaintenance };
  const hint =
    loss && isAcknowledged(loss)
      ? `Acknowledged by ${loss.acknowledgedBy}.`
      : nextStep(line) && `Next: ${nextStep(line)}`;
  // That of an instance that has left may be over. That of a host or a service is ended on its page.
  const maintenance = line.registered ? line.maintenance : undefined;
  const mayChange = Boolean(summary?.mayChange);
  return html`
    ${MaintenanceNotice({ maintenance, mayChange: maintenance?.id ? mayChange : undefined })}
    <${Card}><${Verdict} line=${line} hint=${hint}>
      ${InstanceActions({ instance: line, summary })}
      ${isChangeable(line) && !maintenance && StartMaintenance({ scope: key, mayChange })}
      ${loss && !loss.acknowledged && Acknowledge({ filter: key, subject: key.id, lost: 1, revision, permitted: Number(loss.mayChange) })}
    <//>
      ${isLossUnknown && html`<p class="card-foot">The service has too many losses to show whether this one is acknowledged.</p>`}
    <//>
    ${line.endpoints && html`<div class="columns even">${Data(line)}${Metadata({ line, summary })}</div>`}
    <${Card} title="Events" tools=${Link({ to: ['events'], parameters: key, text: 'All events of this instance' })}>
      <${EventTable} events=${log.events} isOfOneInstance />
      ${!log.isComplete && html`<p class="card-foot">There may be older events.</p>`}
    <//>
    ${
      older.length > 0 &&
      html`<${Card}
      title="Earlier processes">${older.map((each) => Verdict({ line: each }))}<//>`
    }`;
}
