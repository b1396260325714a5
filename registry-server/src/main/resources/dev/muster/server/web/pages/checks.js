// SPDX-License-Identifier: Apache-2.0
/** The services with health checks, and why checks fail. */
import { html } from '../base/html.js';
import { number } from '../base/text.js';
import { explainSome } from '../data/explanation.js';
import { listServices } from '../data/fleet.js';
import { byTrouble, checkOf } from '../data/reasons.js';
import { CONDITION, SERVICE, serviceName } from '../parts/fleet-columns.js';
import { FleetList, listFilters, listRequest } from '../parts/fleet-list.js';
import { Level, Link, Literal } from '../parts/inline.js';
/** @import { Column, Counts, Explanation, Route, Service, Severity, View } from '../types.js' */

/** The reasons of each service need a request. Further ones are on the page of their service. */
const EXPLAINED_SERVICES = 10;
const EXPLAINED_INSTANCES = 100;
const SHOWN_REASONS = 3;

export const title = () => 'Checks';

/** @param {Counts} counts */
const problemsOf = ({ failingChecks, idleChecks }) => failingChecks + idleChecks;

/**
 * The parts of an explanation that follow the status.
 * @param {Explanation} line
 */
const reasonOf = (line) =>
  line.registered && !line.overrides?.maintenance && checkOf(line) && line.explanation.split('; ').slice(1).join('; ');

/** @param {Route} route */
export async function load(route) {
  const listing = await listServices({ ...listRequest(route), checked: true });
  const explained = listing.services.filter(problemsOf).slice(0, EXPLAINED_SERVICES);
  const rows = listing.services.map(async (row) => ({
    ...row,
    lines: explained.includes(row)
      ? (await explainSome({ ...row, limit: EXPLAINED_INSTANCES })).lines.filter(reasonOf)
      : [],
  }));
  return { listing, rows: await Promise.all(rows) };
}

export const filters = listFilters('Search services');

/** @param {Service & {lines: Explanation[]}} row */
const reasons = ({ namespace, service, lines }) => [
  byTrouble(lines)
    .slice(0, SHOWN_REASONS)
    .map((line) => html`<div><${Literal} text=${`${line.id}: ${reasonOf(line)}`} /></div>`),
  (!lines.length || lines.length > SHOWN_REASONS) &&
    Link({ to: ['services', namespace, service], text: 'All reasons' }),
];

/** @type {(level: Severity, amount: number) => unknown} */
const marked = (level, amount) => (amount ? Level({ level, children: number(amount) }) : '0');

/** @type {Column<Service & {lines: Explanation[]}>[]} */
const COLUMNS = [
  SERVICE,
  CONDITION,
  { title: 'Checks', style: 'number', cell: ({ checks }) => number(checks) },
  { title: 'Failing', style: 'number', cell: ({ failingChecks }) => marked('bad', failingChecks) },
  { title: 'Not run', style: 'number', cell: ({ idleChecks }) => marked('warn', idleChecks) },
  { title: 'Why', style: 'why', cell: (row) => problemsOf(row) && reasons(row), isUsed: problemsOf },
];

/** @type {View<typeof load>} */
export function view({ listing, rows }) {
  const checkers = Link({ to: ['services'], parameters: { name: 'muster/checker.' }, text: 'Running checkers' });
  return html`<${FleetList} noun="checked service" listing=${listing} rows=${rows} columns=${COLUMNS}
    keyOf=${serviceName} legend=${checkers}>
    Register a program with a check if it cannot register itself, and <code>muster checker</code> probes it.
  <//>`;
}
