/** One unit of a keeper: its instance, its incidents and its deployments. */
import { html } from '../base/html.js';
import { explain } from '../data/explanation.js';
import { stateOf } from '../data/reasons.js';
import { isDeployment, readIncidents } from '../data/unit-incidents.js';
import { Card, Empty, Facts } from '../parts/blocks.js';
import { IncidentItem } from '../parts/incidents.js';
import { Badge, InstanceLink, Link, Literal } from '../parts/inline.js';
/** @import { Incident } from '../data/unit-incidents.js' */
/** @import { Route, View } from '../types.js' */

const SHOWN = 20;

/** @param {Route} route */
export const title = ({ segments: [, , unit] }) => unit;

export const parents = () => [{ to: ['keepers'], text: 'Keepers' }];

/**
 * The address has the host of the keeper, or the number of one of its sessions.
 * @param {Route} route
 */
export async function load({ segments: [, hostOrSession, unit] }) {
  const { incidents, hosts, isComplete } = await readIncidents();
  const keeper = hosts.get(hostOrSession) ?? hostOrSession;
  const own = incidents.filter((each) => each.keeper === keeper && each.unit === unit);
  const listed = own.flatMap(({ events }) => events).find(({ service }) => service);
  const lines = listed ? await explain({ namespace: listed.namespace, service: listed.service, id: listed.id }) : [];
  return { host: [...hosts.values()].includes(keeper) ? keeper : '', line: lines.at(0), own, isComplete };
}

/** @type {(name: string, items: Incident[], isComplete: boolean) => unknown} */
const list = (name, items, isComplete) => html`<${Card} title=${name}>
  ${items.length ? html`<ul>${items.slice(0, SHOWN).map(IncidentItem)}</ul>` : html`<${Empty} icon="events" title="None was found" />`}
  ${
    (items.length > SHOWN || !isComplete) &&
    html`<p class="card-foot">There may be older ones. <code>muster keeper incidents</code> on the host has them.</p>`
  }
<//>`;

/** @type {View<typeof load>} */
export const view = ({ host, line, own, isComplete }) => html`
  <div class="card headline">
    ${Facts({
      facts: [
        ['State', line ? Badge(stateOf(line)) : 'not listed'],
        ['Version', Literal({ text: line?.version })],
        ['Instance', line && InstanceLink(line)],
        ['Keeper', host && Link({ to: ['services', 'muster', 'keeper', host], text: host })],
      ],
    })}
  </div>
  ${list(
    'Incidents',
    own.filter((incident) => !isDeployment(incident)),
    isComplete,
  )}
  ${list('Deployments', own.filter(isDeployment), isComplete)}`;
