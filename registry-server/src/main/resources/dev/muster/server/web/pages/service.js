// SPDX-License-Identifier: Apache-2.0
/**
 * One service: its history, each instance, and why it is in lookups or not. Now or at a time in the past.
 *
 * It loads 400 instances, those in trouble first; a search covers all. It names the held instances, and lists the units
 * with incidents like the overview.
 */
import { now } from '../base/clock.js';
import { html } from '../base/html.js';
import { count, hostAndPort, instanceName, localTime, number, shortName } from '../base/text.js';
import { Lanes } from '../charts/lanes.js';
import { attempt } from '../data/api.js';
import { explainSome, remarkOf } from '../data/explanation.js';
import { listLanes, listLosses, listServices } from '../data/fleet.js';
import { byTrouble, isLost, nextStep, stateOf } from '../data/reasons.js';
import { siteOf } from '../data/sites.js';
import { readIncidents } from '../data/unit-incidents.js';
import { Card, Empty, ErrorMessage, Facts } from '../parts/blocks.js';
import { Choice } from '../parts/field.js';
import { CONDITION, SERVING, nameChips, serviceName } from '../parts/fleet-columns.js';
import { RecentIncidents } from '../parts/incidents.js';
import { Badge, Chips, HostLink, Level, Link, Literal, Time } from '../parts/inline.js';
import { InstanceActions, isChangeable } from '../parts/instance-actions.js';
import { ACKNOWLEDGED, Acknowledge, isAcknowledged } from '../parts/losses.js';
import { MaintenanceNotice } from '../parts/maintenance.js';
import { StartMaintenance } from '../parts/maintenance-actions.js';
import { MomentForm, showMoment, timeOf } from '../parts/moment-form.js';
import { Table, textColumn } from '../parts/table.js';
/** @import { Column, Explanation, Judgement, Loss, Route, Service, View } from '../types.js' */

/** @typedef {Explanation & {state: Judgement}} Row */

const SHOWN_LANES = 8;

/** The table shows 100 rows, and this many on request. A search needs all instances. */
const LOADED_INSTANCES = 400;

const RANGES = [
  ['120', '2 min'],
  ['600', '10 min'],
  ['', '1 hour'],
  ['21600', '6 hours'],
  ['86400', '1 day'],
];

/** @param {Route} route */
export const title = ({ segments: [, namespace, service] }) => shortName(namespace, service);

export const parents = () => [{ to: ['services'], text: 'Services' }];

/**
 * The end of the lanes. They end now if that shows the chosen moment. Otherwise it is in their middle.
 * @type {(moment: number | undefined, millis: number) => string | undefined}
 */
const endOfLanes = (moment, millis) =>
  moment && millis > 0 && moment < now() - millis ? new Date(moment + millis / 2).toISOString() : undefined;

/** @param {Route} route */
export async function load({ segments: [, namespace, service], parameters }) {
  const { at, seconds = '3600', pageToken, find, former } = parameters;
  const name = { namespace, service };
  const to = endOfLanes(timeOf(at), 1_000 * Number(seconds));
  const [lines, { services, revision }, lost, history, incidents] = await Promise.all([
    attempt(explainSome({ ...name, at, limit: find || former ? undefined : LOADED_INSTANCES })),
    listServices(name),
    listLosses({ ...name, all: true }),
    attempt(listLanes(service, { namespace, seconds, to, troubleFirst: true, pageSize: SHOWN_LANES, pageToken })),
    attempt(readIncidents(name)),
  ]);
  // If only the past is not available, the user can choose another time.
  if (lines.error && !at) {
    throw lines.error;
  }
  return { name, lines, summary: services.at(0), revision, lost, history, incidents };
}

/** @param {Row} row */
const addressOf = ({ endpoints: [first, ...more] = [] }) =>
  first && `${hostAndPort(first)}${more.length ? ` +${more.length}` : ''}`;

/** @param {Row} row */
const tagsOf = ({ metadata }) => metadata?.tags;

/** @param {Row} row */
const why = (row) =>
  remarkOf(row) &&
  html`<span class="sentence"><${Literal} text=${remarkOf(row)} /></span>
  ${['bad', 'warn'].includes(row.state.level) && html`<span class="hint">Next: ${nextStep(row)}</span>`}`;

/**
 * A lost instance shows its last data.
 * @type {Column<Row>[]}
 */
const COLUMNS = [
  {
    title: 'Instance',
    style: 'name',
    value: ({ id }) => id,
    cell: ({ namespace, service, id }) => Link({ to: ['services', namespace, service, id], text: id }),
  },
  { title: 'State', style: 'state', value: ({ state }) => state.text, cell: ({ state }) => Badge(state) },
  { title: 'Since', cell: ({ event }) => Time({ at: event?.time }) },
  {
    title: 'Address',
    value: addressOf,
    cell: (row) => row.endpoints && HostLink({ host: row.endpoints[0].host, text: addressOf(row) }),
  },
  textColumn('Site', siteOf),
  textColumn('Zone', ({ zone }) => zone),
  textColumn('Version', ({ version }) => version),
  {
    ...textColumn('Tags', tagsOf),
    style: 'extra',
    cell: (row) => Chips({ values: tagsOf(row)?.split(',') ?? [], max: 2 }),
  },
  {
    title: 'Weight',
    style: 'number',
    value: ({ weight }) => weight,
    cell: ({ registered, weight }) => registered && (weight || Level({ level: 'warn', children: '0' })),
  },
];

/** @param {{lines: Explanation[], losses: Loss[], summary?: Service, at?: string}} props */
function Instances({ lines, losses, summary, at }) {
  const present = at ? [] : losses;
  const acknowledged = new Set(present.filter(isAcknowledged).map(({ id }) => id));
  const excused = new Map(present.map(({ id, inMaintenance }) => [id, inMaintenance]));
  const rows = byTrouble(lines.map((line) => ({ ...line, inMaintenance: excused.get(line.id) }))).map((line) => ({
    ...line,
    state: !line.registered && acknowledged.has(line.id) ? ACKNOWLEDGED : stateOf(line),
  }));
  const open = new Set(present.filter((loss) => !isAcknowledged(loss)).map(({ id }) => id));
  /** @param {Row} row */
  const isCurrent = (row) => row.registered || open.has(row.id) || (row.state !== ACKNOWLEDGED && isLost(row, timeOf(at)));
  const current = rows.filter(isCurrent);
  const former = rows.filter((row) => !isCurrent(row));
  /** @type {Column<Row>} */
  const actions = {
    title: 'Actions',
    style: 'actions',
    isUsed: (row) => !at && isChangeable(row),
    cell: (instance) => InstanceActions({ instance, summary }),
  };
  const table = { columns: [...COLUMNS, actions], keyOf: instanceName, noteOf: why };
  return html`
    ${current.length > 0 && html`<${Table} label="Instances" search="find" rows=${current} ...${table} />`}
    ${
      former.length > 0 &&
      html`<details open=${!current.length}>
      <summary>${count(former.length, 'former instance')}: removed, replaced, acknowledged, or lost more than a day ago</summary>
      <${Table} label="Former instances" search="former" rows=${former} ...${table} />
    </details>`
    }
    ${
      !lines.length &&
      html`<${Empty} icon="services"
      title="No instance is known">None was registered, as far back as events are kept.<//>`
    }`;
}

/** @param {{summary: Service, revision: number}} props */
function Headline({ summary, revision }) {
  const { namespace, service, lost, mayChange, versions, versionsTotal, zones, zonesTotal } = summary;
  const losses = { lost, permitted: mayChange ? lost : 0, down: Number(summary.condition === 'down'), revision };
  return html`<div class="card headline">
    ${Facts({
      facts: [
        ['State now', CONDITION.cell(summary)],
        ['Serving', SERVING.cell(summary)],
        ['Versions', nameChips(versions, versionsTotal, versions.length)],
        ['Zones', nameChips(zones, zonesTotal, zones.length)],
      ],
    })}
    <div class="tools">
      ${Acknowledge({ filter: { namespace, service }, subject: serviceName(summary), ...losses })}
      ${!summary.maintenance && StartMaintenance({ scope: { namespace, service }, mayChange })}
    </div>
  </div>`;
}

/** @type {View<typeof load>} */
export function view({ name, lines, summary, revision, lost, history, incidents }, { parameters: { at } }) {
  const time = timeOf(at);
  const serving = count(lines.value?.inLookup ?? 0, 'instance');
  const heading = at
    ? `At ${time ? localTime(time) : `revision ${at}`}, lookups returned ${serving}`
    : `Lookups return ${serving}`;
  const tools = html`<${Link} to=${['events']} parameters=${name} text="Events of this service" />
    <${Choice} label="Period" name="seconds" options=${RANGES} />`;
  return html`
    ${summary && MaintenanceNotice(summary)}
    ${summary && Headline({ summary, revision })}
    ${RecentIncidents(incidents)}
    <${Card} title="History" tools=${tools}>
      <${ErrorMessage} error=${history.error} />
      ${history.value && Lanes({ history: history.value, at: time, onSelect: showMoment })}
    <//>
    <div class=${at ? 'past' : undefined}>
      <${Card} title=${lines.value ? heading : 'Instances'} tools=${MomentForm({ at, history: history.value })}>
        <${ErrorMessage} error=${lines.error} />
        ${lines.value && Instances({ lines: lines.value.lines, losses: lost.losses, summary, at })}
        ${
          Boolean(lines.value?.omitted) &&
          html`<p class="card-foot">Instances in trouble come first. A search also finds the other
          ${number(lines.value?.omitted ?? 0)}, which are not shown.</p>`
        }
        ${
          lost.total > lost.losses.length &&
          html`<p
          class="card-foot">Only the newest ${number(lost.losses.length)} losses show whether they are acknowledged.</p>`
        }
      <//>
    </div>`;
}
