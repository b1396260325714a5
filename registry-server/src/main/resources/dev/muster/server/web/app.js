// SPDX-License-Identifier: Apache-2.0
/**
 * Start here. The URL selects a page. A page is a module with a title, a function `load` that reads its data, and a
 * function `view` that returns what to draw. Data is read again when the event log grows, and then drawn again.
 */
import { get } from './api.js';
import * as events from './events.js';
import * as hosts from './hosts.js';
import { html, render } from './html.js';
import * as instance from './instance.js';
import * as keepers from './keepers.js';
import * as keyspace from './keyspace.js';
import * as keyspaces from './keyspaces.js';
import { recentLeaderChanges } from './leader-changes.js';
import * as locks from './locks.js';
import * as nodes from './nodes.js';
import * as overview from './overview.js';
import { Refresher } from './refresher.js';
import { currentRoute } from './route.js';
import * as service from './service.js';
import * as services from './services.js';
import { Shell } from './shell.js';
import { followEvents } from './stream.js';
import { addRevision } from './throughput.js';

const PAGES = { __proto__: null, '': overview, services, hosts, nodes, events, keyspaces, locks, keepers };

const CLUSTER_INTERVAL_MILLIS = 1_000;

/** Without changes, data is read again so that times like "5 s ago" stay correct. */
const MAX_AGE_MILLIS = 5_000;

const state = { pages: PAGES, cluster: { nodes: [] } };
let content;

function pageOf([name = '', ...rest]) {
  if (name === 'services' && rest.length >= 2) {
    return rest.length === 2 ? service : instance;
  }
  return name === 'keyspaces' && rest.length ? keyspace : (PAGES[name] ?? overview);
}

function draw() {
  document.title = `${state.page.title(state.route)} – Muster`;
  render(html`<${Shell} ...${state} />`, document.body);
}

/** Shows the page that the URL names. A page with other parameters keeps its old data until the new data is there. */
function open() {
  const route = currentRoute();
  const isSamePage = state.route && route.segments.join('/') === state.route.segments.join('/');
  Object.assign(
    state,
    { route, page: pageOf(route.segments) },
    isSamePage ? {} : { data: undefined, error: undefined },
  );
  content?.stop();
  const refresher = new Refresher(async () => {
    const result = await state.page.load(route).then(
      (data) => ({ data, error: undefined }),
      (error) => ({ error }),
    );
    if (content === refresher) {
      Object.assign(state, result);
      draw();
    }
  }, MAX_AGE_MILLIS);
  content = refresher;
  draw();
  if (!isSamePage) {
    scrollTo(0, 0);
    document.querySelector('h1').focus();
  }
}

const cluster = new Refresher(async () => {
  try {
    const { nodes } = await get('v1/cluster');
    state.cluster = { nodes, leaderChanges: await recentLeaderChanges(nodes) };
    addRevision(Math.max(...state.cluster.nodes.map(({ status }) => status?.revision ?? 0)));
  } catch (error) {
    state.cluster = { ...state.cluster, error };
  }
  draw();
}, CLUSTER_INTERVAL_MILLIS);

// All modules are here, so the page works.
document.querySelector('.starting').remove();
addEventListener('hashchange', open);
addEventListener('written', () => {
  cluster.reload();
  content.reload();
});
document.addEventListener('visibilitychange', () => {
  cluster.changed();
  content.changed();
});
open();
followEvents((entries) => {
  if (entries.some(({ type }) => type === 'leader-changed')) {
    cluster.reload();
    content.reload();
  } else {
    content.changed();
  }
});
