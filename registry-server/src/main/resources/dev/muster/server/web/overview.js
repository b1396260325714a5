// SPDX-License-Identifier: Apache-2.0
/** What an operator needs first: services in trouble, the nodes, and the last failover. */
import { Failover, lastFailover } from './failover.js';
import { html } from './html.js';
import { NodeTable } from './nodes.js';
import { Link } from './parts.js';
import { findServices } from './service-list.js';
import { ServiceTable } from './services.js';
import { count } from './text.js';
import { Throughput } from './throughput.js';

const MAX_SERVICES = 10;

export const title = () => 'Overview';

export const showsCluster = true;

export async function load() {
  const [found, failover] = await Promise.all([findServices({ onlyTroubled: true }), lastFailover()]);
  return { found, failover };
}

function Services({ services, total, troubled }) {
  if (!troubled) {
    return html`<p>All instances of <${Link} to=${['services']} text=${count(total, 'service')} /> serve.</p>`;
  }
  const more = `All ${count(troubled, 'service')} with trouble`;
  return html`<${ServiceTable} services=${services.slice(0, MAX_SERVICES)} />
    ${troubled > MAX_SERVICES && html`<p><${Link} to=${['services']} parameters=${{ trouble: true }} text=${more} /></p>`}
    <p><${Link} to=${['services']} text=${`All ${count(total, 'service')}`} /></p>`;
}

export const view = ({ found, failover }, route, { nodes }) => html`<div class="columns">
  <section><h2>Services</h2><${Services} ...${found} /></section>
  <section><h2>Nodes</h2><${NodeTable} nodes=${nodes} /></section>
  <section><h2>Last change of the leader</h2><${Failover} event=${failover} /></section>
  <section><h2>Changes</h2><${Throughput} /></section>
</div>`;
