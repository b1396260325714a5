// SPDX-License-Identifier: Apache-2.0
/** One instance: why it is in lookups or not, its data, its events, and how to take it out of service. */
import { path, write } from './api.js';
import { newestEvents } from './event-log.js';
import { EventTable } from './event-table.js';
import { explain } from './explanation.js';
import { html } from './html.js';
import { isLock } from './locks.js';
import { Action, Facts, HostLink, Level, Link, Literal, Time } from './parts.js';
import { REASONS, levelOf, nextStep } from './reasons.js';
import { hostAndPort } from './text.js';

const SHOWN_EVENTS = 50;

export const title = ({ segments: [, , service, id] }) => `${service}/${id}`;

export async function load({ segments: [, namespace, service, id] }) {
  const [lines, events] = await Promise.all([
    explain({ namespace, service, id }),
    newestEvents({ namespace, service, id }),
  ]);
  return { lines, events: events.slice(0, SHOWN_EVENTS) };
}

const Explanation = ({ line, next }) => html`<p class="explanation">
  <${Level} level=${levelOf(line)}>${REASONS[line.reason][0]}<//>${' '}
  <span class="sentence"><${Literal} text=${line.explanation} /></span>${' '}
  ${line.event && html`<${Time} at=${line.event.time} />`}
  ${next && html`<span class="hint">Next: ${next}</span>`}
</p>`;

/** An update affects only the process that runs now, so a successor starts as it wants. */
function setStatus({ namespace, service, id, incarnation }, status) {
  return write('PATCH', path`v1/services/${service}/${id}`, { namespace, incarnation, status });
}

const StatusAction = ({ instance }) =>
  instance.status === 'draining'
    ? html`<${Action} label="Undo draining" run=${() => setStatus(instance, 'up')} />`
    : instance.status === 'up' &&
      html`<${Action}
        label="Drain"
        question=${`Drain ${instance.id}? It gets no new calls, but keeps running. You can undo this.`}
        run=${() => setStatus(instance, 'draining')}
      />`;

const endpoint = ({ name, protocol, ...address }) =>
  html`<div key=${name}><${HostLink} host=${address.host} text=${`${name}: ${protocol}://${hostAndPort(address)}`} /></div>`;

const Data = ({ title, instance }) => html`
  <h2>${title}</h2>
  <${Facts} facts=${[
    ['Endpoints', instance.endpoints.map(endpoint)],
    ['Zone', instance.zone && html`<${Literal} text=${instance.zone} />`],
    ['Version', instance.version && html`<${Literal} text=${instance.version} />`],
    ['Weight', instance.weight],
    ['Registered', html`<${Time} at=${instance.registeredAt} />`],
    ['Lease', instance.lease || 'none: it stays registered until it is removed'],
  ]} />
  ${
    Object.keys(instance.metadata).length > 0 &&
    html`<h2>Metadata</h2>
    <dl class="metadata">${Object.entries(instance.metadata).map(
      ([name, value]) =>
        html`<div key=${name}><dt><${Literal} text=${name} /></dt><dd><${Literal} text=${value} /></dd></div>`,
    )}</dl>`
  }`;

export function view({ lines: [line, ...older], events }, { segments: [, namespace, service, id] }) {
  return html`
    <p><${Link} to=${['services', namespace, service]} text=${`All instances of ${service}`} /></p>
    <${Explanation} line=${line} next=${nextStep(line)} />
    ${line.registered && !isLock(line) && html`<${StatusAction} instance=${line} />`}
    ${line.endpoints && html`<${Data} title=${line.registered ? 'Data' : 'Last known data'} instance=${line} />`}
    ${older.length > 0 && html`<h2>Earlier processes</h2>`}
    ${older.map((each) => html`<${Explanation} key=${each.explanation} line=${each} />`)}
    <h2>Events</h2>
    <${EventTable} events=${events} />
    <p><${Link} to=${['events']} parameters=${{ namespace, service, id }} text="All events of this instance" /></p>`;
}
