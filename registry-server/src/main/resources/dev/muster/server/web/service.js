// SPDX-License-Identifier: Apache-2.0
/** One service: each instance, and why it is in lookups or not. Now or at a time in the past. */
import { explain } from './explanation.js';
import { Field } from './field.js';
import { html } from './html.js';
import { HostLink, Level, Link, Literal, Time } from './parts.js';
import { REASONS, byTrouble, isLost, levelOf, nextStep } from './reasons.js';
import { setParameters } from './route.js';
import { Table } from './table.js';
import { count, hostAndPort, localTime, shortName } from './text.js';

export const title = ({ segments: [, namespace, service] }) => shortName(namespace, service);

export const load = ({ segments: [, namespace, service], parameters: { at } }) => explain({ namespace, service, at });

const needsAction = (line) => ['bad', 'warn'].includes(levelOf(line));

const addressOf = ({ endpoints: [first, ...more] }) =>
  `${hostAndPort(first)}${more.length ? ` and ${more.length} more` : ''}`;

/** A column with data of the instance. A lost one shows its last data. */
function text(title, valueOf) {
  const value = (line) => (line.endpoints ? valueOf(line) : '');
  return { title, value, cell: (line) => html`<${Literal} text=${value(line)} />` };
}

const weightOf = ({ registered, weight }) => (registered ? weight : undefined);

const columns = (namespace, service) => [
  {
    title: 'Instance',
    style: 'name',
    value: ({ id }) => id,
    cell: ({ id }) => html`<${Link} to=${['services', namespace, service, id]} text=${id} />`,
  },
  {
    title: 'State',
    value: ({ reason }) => REASONS[reason][0],
    cell: (line) => html`<${Level} level=${levelOf(line)}>${REASONS[line.reason][0]}<//>`,
  },
  {
    title: 'Why',
    style: 'why',
    cell: (line) => html`<span class="sentence"><${Literal} text=${line.explanation} /></span>
      ${needsAction(line) && html`<span class="hint">Next: ${nextStep(line)}</span>`}`,
  },
  { title: 'Since', cell: ({ event }) => event && html`<${Time} at=${event.time} />` },
  {
    ...text('Address', addressOf),
    cell: (line) =>
      line.endpoints && html`<${HostLink} host=${line.endpoints[0].host} text=${addressOf(line)} />`,
  },
  text('Zone', ({ zone }) => zone),
  text('Version', ({ version }) => version),
  { title: 'Weight', style: 'number extra', value: weightOf, cell: weightOf },
];

/** The value of an input for a local time. */
const localInput = (at) => localTime(at).replace(' ', 'T');

const setTime = (value) => setParameters({ at: value && new Date(value).toISOString() });

const PastTime = ({ at }) => html`<form onSubmit=${(event) => event.preventDefault()}>
  <${Field} label="As it was at" type="datetime-local" step="1" value=${at && localInput(at)} onChange=${setTime} />
  ${at && html`<button type="button" onClick=${() => setParameters({ at: '' })}>Back to now</button>`}
</form>`;

const Former = ({ open, children }) => html`<details open=${open}>
  <summary>Former instances: removed on request, replaced, or lost more than a day ago</summary>
  ${children}
</details>`;

export function view(lines, { segments: [, namespace, service], parameters: { at } }) {
  const isCurrent = (line) => line.registered || isLost(line, at && Date.parse(at));
  const sorted = [...lines].sort(byTrouble);
  const current = sorted.filter(isCurrent);
  const former = sorted.filter((line) => !isCurrent(line));
  const serving = lines.filter(({ inLookup }) => inLookup).length;
  const table = (label, rows) =>
    html`<${Table} label=${label} columns=${columns(namespace, service)} rows=${rows} keyOf=${({ id }) => id} />`;
  return html`
    <p>${at ? 'At this time, lookups returned' : 'Lookups return'} ${count(serving, 'instance')}.</p>
    ${current.length > 0 && table('Instances', current)}
    ${former.length > 0 && html`<${Former} open=${!current.length}>${table('Former instances', former)}<//>`}
    ${!lines.length && html`<p>No instance of this service was ever registered, as far back as events are kept.</p>`}
    <${PastTime} at=${at} />
    <p><${Link} to=${['events']} parameters=${{ namespace, service }} text="Events of this service" /></p>`;
}
