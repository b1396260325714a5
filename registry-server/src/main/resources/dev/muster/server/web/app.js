// SPDX-License-Identifier: Apache-2.0
/**
 * Start here. The URL selects a page. A page is a module with a title, a function `load` that reads its data, and a
 * function `view` that returns what to draw. Data is read again when the event log grows, and then drawn again.
 */
import { now } from './base/clock.js';
import { html, render } from './base/html.js';
import { Refresher } from './base/refresher.js';
import { currentRoute } from './base/route.js';
import { rememberScroll, restoreScroll } from './base/scroll.js';
import { addRevision } from './charts/throughput.js';
import { attempt, get } from './data/api.js';
import { CREDENTIALS_INTERVAL_MILLIS, readExpiring } from './data/credentials.js';
import { listProblems, summarize } from './data/fleet.js';
import { readVisibleKeyspaces } from './data/keyspaces.js';
import { recentLeaderChanges } from './data/leader-changes.js';
import { isAboutSites, readSites } from './data/sites.js';
import { followEvents } from './data/stream.js';
import { Shell } from './frame/shell.js';
import { applyTheme } from './frame/theme.js';
import { pageOf, subjectOf } from './pages/index.js';
/** @import { Context, Member, Outcome, Reading, Screen } from './types.js' */

const CLUSTER_INTERVAL_MILLIS = 1_000;

/** A node answers within a second, even if the others do not. After this time the page has lost contact. */
const CLUSTER_TIMEOUT_MILLIS = 5_000;

/** Without changes, data is read again so that times like "5 s ago" stay correct. */
const MAX_AGE_MILLIS = 5_000;

/** A search waits for the next key. */
const TYPING_MILLIS = 150;

/** @type {Screen} */
const state = {
  route: currentRoute(),
  page: pageOf(currentRoute()),
  content: {},
  context: { cluster: {}, fleet: {}, problems: {}, sites: {}, keyspaces: {}, credentials: {} },
};

function draw() {
  document.title = `${state.page.title(state.route)} – Muster`;
  render(html`<${Shell} ...${state} />`, document.body);
}

/**
 * After a failure the old value stays, marked by the error.
 * @type {<T>(old: Reading<T>, outcome: Outcome<T>) => Reading<T>}
 */
const updated = (old, { value, error }) => (error ? { ...old, error } : { value, readAt: now() });

/**
 * Keeps a part of the context current.
 * @param {keyof Context} name
 * @param {() => Promise<unknown>} load
 */
const followContext = (name, load, maxAgeMillis = MAX_AGE_MILLIS) =>
  new Refresher(async () => {
    const outcome = await attempt(load());
    state.context = { ...state.context, [name]: updated(state.context[name], outcome) };
    draw();
  }, maxAgeMillis);

/**
 * The running load of the page. A new filter waits for it: a browser has six connections to a node, and the line at the top needs one.
 * @type {Promise<unknown> | undefined}
 */
let running;

/** Keeps the data of the page current. */
function followContent(delayMillis = 0) {
  const { page, route } = state;
  const load = async () => {
    await running;
    if (state.route !== route) {
      return;
    }
    const loading = attempt(page.load(route).then((data) => ({ data, loaded: route })));
    running = loading;
    const outcome = await loading;
    if (state.route === route) {
      state.content = updated(state.content, outcome);
      draw();
      restoreScroll();
    }
  };
  return new Refresher(load, MAX_AGE_MILLIS, delayMillis);
}

async function readCluster() {
  /** @type {{nodes: Member[]}} */
  const { nodes } = await get('v1/cluster', {}, CLUSTER_TIMEOUT_MILLIS);
  addRevision(Math.max(...nodes.map(({ status }) => status?.revision ?? 0)));
  return { nodes, leaderChanges: recentLeaderChanges(nodes) };
}

const cluster = followContext('cluster', readCluster, CLUSTER_INTERVAL_MILLIS);
const fleet = followContext('fleet', summarize);
const problems = followContext('problems', listProblems);
const sites = followContext('sites', readSites);
const keyspaces = followContext('keyspaces', readVisibleKeyspaces);
const credentials = followContext('credentials', readExpiring, CREDENTIALS_INTERVAL_MILLIS);
let content = followContent();

/** Shows the page that the URL names. A page with other parameters keeps its old data until the new data is there. */
function open(delayMillis = 0) {
  rememberScroll();
  const route = currentRoute();
  const isSamePage = subjectOf(route) === subjectOf(state.route);
  const isOtherPart =
    Boolean(route.parameters.pageToken) && route.parameters.pageToken !== state.route.parameters.pageToken;
  Object.assign(state, { route, page: pageOf(route), content: isSamePage ? state.content : {} });
  running = isSamePage ? running : undefined;
  content.stop();
  content = followContent(delayMillis);
  draw();
  if (!isSamePage || isOtherPart) {
    document.querySelector('h1')?.focus();
    scrollTo(0, 0);
  }
}

const reloadAll = () =>
  [cluster, fleet, problems, sites, keyspaces, credentials, content].forEach((each) => each.reload());

// All modules are here, so the page works.
document.body.replaceChildren();
applyTheme();
draw();
addEventListener('hashchange', () => open());
addEventListener('parameters', () => open(TYPING_MILLIS));
addEventListener('written', reloadAll);
document.addEventListener('visibilitychange', reloadAll);
followEvents((entries) => {
  if (entries.some(({ type }) => type === 'leader-changed')) {
    reloadAll();
    return;
  }
  fleet.changed();
  problems.changed();
  content.changed();
  if (entries.some(isAboutSites)) {
    sites.changed();
  }
});
