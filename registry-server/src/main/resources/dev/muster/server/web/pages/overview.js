// SPDX-License-Identifier: Apache-2.0
/**
 * What an operator needs first: totals, open problems, losses by cause, incidents, the worst services and hosts, and the nodes.
 *
 * Its incidents are memory incidents, crash loops and failed deployments within a day. It lists the worst 100 causes of
 * losses, and the first 100 maintenances, each with its reason, its actor, its end, and a button that ends it.
 */
import { html } from '../base/html.js';
import { worstOf } from '../base/order.js';
import { link } from '../base/route.js';
import { count, number } from '../base/text.js';
import { ClusterDiagram } from '../charts/cluster-diagram.js';
import { FailoverCard } from '../charts/failover.js';
import { Meter } from '../charts/meter.js';
import { StripLegend } from '../charts/strip.js';
import { attempt } from '../data/api.js';
import { listHosts, listServices, summarize } from '../data/fleet.js';
import { lastLeaderChange } from '../data/leader-changes.js';
import { listMaintenance } from '../data/maintenance.js';
import { readIncidents } from '../data/unit-incidents.js';
import { Card, Empty, Total } from '../parts/blocks.js';
import { CONDITION, SERVICE, SERVING, STRIPS, serviceName, severityOf, troubleOf } from '../parts/fleet-columns.js';
import { NamespaceSelect } from '../parts/fleet-list.js';
import { RecentIncidents } from '../parts/incidents.js';
import { HostLink, Level, Link, Literal } from '../parts/inline.js';
import { LossRow, lastLossOf } from '../parts/losses.js';
import { MaintenanceRow } from '../parts/maintenance.js';
import { ProblemList } from '../parts/problems.js';
import { Table } from '../parts/table.js';
/** @import { Host, Listing, Page, Route, Summary, View } from '../types.js' */

const SHOWN_SERVICES = 11;
const SHOWN_HOSTS = 12;
const OPEN_CAUSES = 4;
const OPEN_MAINTENANCE = 4;
const LISTED_MAINTENANCE = 100;

const COLUMNS = [SERVICE, CONDITION, SERVING, STRIPS[0]];

export const title = () => 'Overview';

export const showsContext = true;

/** @param {Route} route */
export async function load({ parameters: { namespace } }) {
  const [own, services, hosts, changes, plans, incidents] = await Promise.all([
    // The context has the totals of all namespaces.
    namespace ? summarize(namespace) : undefined,
    listServices({ namespace, pageSize: SHOWN_SERVICES, stripSeconds: 3_600 }),
    listHosts({ namespace, pageSize: SHOWN_HOSTS }),
    attempt(lastLeaderChange()),
    attempt(listMaintenance(LISTED_MAINTENANCE)),
    attempt(readIncidents(namespace ? { namespace } : {})),
  ]);
  return { own, services, hosts, changes, plans: plans.value, incidents };
}

/** @type {Page['filters']} */
export const filters = (route, context) => NamespaceSelect(context);

/** @param {number} amount */
const planned = (amount) => (amount ? `, ${number(amount)} in maintenance` : '');

/** @type {(summary: Summary, namespace: string) => unknown} */
function totals(summary, namespace) {
  const { services, hosts, instances, serving, held, inMaintenance, lost, checks, failingChecks, idleChecks } = summary;
  /** @type {(page: string, show?: string) => string} */
  const to = (page, show) => link([page], { namespace, show });
  /** @type {Parameters<typeof Total>[0][]} */
  const all = [
    {
      name: 'services',
      label: 'Services',
      value: services.total,
      detail: `${number(services.healthy)} healthy${planned(services.maintenance)}`,
      href: to('services'),
    },
    {
      name: 'instances',
      label: 'Instances',
      value: instances,
      detail: `${number(serving)} serving${held ? `, ${number(held)} held` : ''}${planned(inMaintenance)}`,
      href: to('services'),
    },
    {
      name: 'hosts',
      label: 'Hosts',
      value: hosts.total,
      detail:
        (hosts.down ? `${number(hosts.down)} down` : `${number(hosts.healthy)} healthy`) + planned(hosts.maintenance),
      href: to('hosts'),
    },
    {
      name: 'down',
      label: 'Services down',
      level: 'bad',
      value: services.down,
      detail: `${number(services.degraded)} degraded`,
      href: to('services', 'down'),
    },
    {
      name: 'lost',
      label: 'Lost instances',
      level: worstOf(summary.groups.map(severityOf)),
      value: lost,
      detail: lastLossOf(summary),
      href: to('hosts'),
    },
    {
      name: 'checks',
      label: 'Failing checks',
      level: 'warn',
      value: failingChecks,
      detail: `of ${number(checks)}${idleChecks ? `, ${number(idleChecks)} not run` : ''}`,
      href: to('checks'),
    },
  ];
  return html`<div class="totals six">${all.map(Total)}</div>`;
}

/** @type {(summary: Summary, namespace: string) => unknown} */
function losses({ groups, groupsTotal, revision }, namespace) {
  const rows = groups.map((group) => html`<${LossRow} key=${group.group} ...${{ group, namespace, revision }} />`);
  return (
    rows.length > 0 &&
    html`<${Card} title="Lost within a day" tools=${html`<span class="quiet">${count(groupsTotal, 'cause')}</span>`}>
    <ul>${rows.slice(0, OPEN_CAUSES)}</ul>
    ${
      rows.length > OPEN_CAUSES &&
      html`<details>
      <summary>${count(groupsTotal - OPEN_CAUSES, 'further cause')}</summary>
      <ul>${rows.slice(OPEN_CAUSES)}</ul>
      ${
        groupsTotal > rows.length &&
        html`<p
        class="card-foot">These are the worst ${rows.length}. Services and Hosts have all losses.</p>`
      }
    </details>`
    }
  <//>`
  );
}

/** @type {(plans: Awaited<ReturnType<typeof listMaintenance>>, namespace: string) => unknown} */
function maintenance({ entries, nextPageToken }, namespace) {
  const rows = entries
    .filter(({ maintenance: scope }) => !namespace || scope.host || scope.namespace === namespace)
    .map(MaintenanceRow);
  return (
    rows.length > 0 &&
    html`<${Card} title="In maintenance">
    <ul>${rows.slice(0, OPEN_MAINTENANCE)}</ul>
    ${
      rows.length > OPEN_MAINTENANCE &&
      html`<details>
      <summary>${number(rows.length - OPEN_MAINTENANCE)} more</summary>
      <ul>${rows.slice(OPEN_MAINTENANCE)}</ul>
    </details>`
    }
    ${nextPageToken && html`<p class="card-foot">This list is cut. <code>muster maintenance ls</code> has all.</p>`}
  <//>`
  );
}

/** @type {(summary: Summary, hosts: Host[]) => unknown} */
function silence({ held }, hosts) {
  const silent = hosts.filter((host) => host.held);
  const elsewhere = silent.reduce((rest, host) => rest - host.held, held);
  const rows = silent.map(
    ({ host, held }) => html`<li class="loss" key=${host}>
    <${Level} level="warn">${HostLink({ host, text: `Host ${host}` })}: ${count(held, 'instance')} held<//>
  </li>`,
  );
  return (
    held > 0 &&
    html`<${Card} title="Silent, but still listed">
    <ul>${rows}</ul>
    ${elsewhere > 0 && html`<p class="card-foot">${count(elsewhere, 'instance')} on <a href=${link(['hosts'])}>further hosts</a>.</p>`}
  <//>`
  );
}

/** @param {Host} host */
const tile = (host) =>
  html`<a key=${host.host} class="tile ${severityOf(host)}" href=${link(['hosts'], { host: host.host })}
  title=${`${host.host}: ${troubleOf(host) || host.condition}`}>
  <${Level} level=${severityOf(host)}><${Literal} text=${host.machine || host.host} /><//>${Meter(host)}
</a>`;

/** @type {View<typeof load>} */
export function view(data, { parameters: { namespace } }, { fleet, cluster, problems }) {
  const { own, services, hosts, changes, plans, incidents } = data;
  const summary = own ?? (fleet.error && !cluster.error ? undefined : fleet.value);
  /** @type {(page: string, shown: number, listing: Listing) => unknown} */
  const all = (
    page,
    shown,
    { total },
  ) => html`${total > shown && html`<span class="quiet">${shown} of ${number(total)}, worst first</span>`}
    <${Link} to=${[page]} parameters=${{ namespace }} text=${`All ${page}`} />`;
  return html`
    ${summary && totals(summary, namespace)}
    <div class="columns">
      <div class="stack">
        ${ProblemList(problems)}
        ${summary && silence(summary, hosts.hosts)}
        ${summary && losses(summary, namespace)}
        ${RecentIncidents(incidents)}
        ${plans && maintenance(plans, namespace)}
        <${Card} title="Services" tools=${all('services', SHOWN_SERVICES, services)}>
          ${
            services.total
              ? html`<${Table} label="Services" columns=${COLUMNS} rows=${services.services} keyOf=${serviceName} />
              <div class="card-foot"><${StripLegend} /></div>`
              : html`<${Empty} icon="services" title="No service is listed yet">
              Programs register with a client library, over HTTP, or with <code>muster services register</code>.
            <//>`
          }
        <//>
      </div>
      <div class="stack">
        <${Card} title="Nodes" isAboutNodes tools=${Link({ to: ['nodes'], text: 'Details' })}>
          <div class="card-body">${cluster.value && ClusterDiagram(cluster.value)}</div>
        <//>
        ${
          hosts.total > 0 &&
          html`<${Card} title="Hosts" tools=${all('hosts', SHOWN_HOSTS, hosts)}>
          <div class="card-body tiles">${hosts.hosts.map(tile)}</div>
        <//>`
        }
        <${FailoverCard} changes=${changes} />
      </div>
    </div>`;
}
