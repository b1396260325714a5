// SPDX-License-Identifier: Apache-2.0
/** The frame of all views: navigation, the health of the cluster, and the current view. */
import { Component, html } from './html.js';
import { findings } from './health.js';
import { ErrorMessage, Level, Literal } from './parts.js';
import { consoleAt, isProxied, link } from './route.js';
import { count } from './text.js';
import { TokenForm } from './token-form.js';

/** The page below stays visible on a phone. */
const MAX_OPEN_FINDINGS = 3;

const ASKING = { level: 'off', text: 'All nodes are asked for their status.' };

function Navigation({ pages, current }) {
  const item = ([name, page]) => html`<a
    key=${name}
    href=${link(name ? [name] : [])}
    aria-current=${name === current ? 'page' : undefined}
  >${page.title({ segments: [] })}</a>`;
  return html`<nav aria-label="Pages">${Object.entries(pages).map(item)}</nav>`;
}

const Finding = ({ level, text, next, detail, similar = [] }) => html`<li class="finding">
  <${Level} level=${level}><${Literal} text=${text} /><//>
  ${next && html`<span class="hint">Next: ${next}</span>`}
  ${detail && html`<span class="hint"><${Literal} text=${detail} /></span>`}
  ${
    similar.length > 0 &&
    html`<details class="hint">
      <summary>${count(similar.length, 'similar message')}</summary>
      ${similar.map((each) => html`<p><${Literal} text=${each} /></p>`)}
    </details>`
  }
</li>`;

/** All nodes serve the same page. */
function disconnected(nodes, error) {
  const others = isProxied(nodes)
    ? []
    : nodes.filter(({ address }) => new URL(consoleAt(address)).host !== location.host);
  return {
    level: 'bad',
    text: 'The node that serves this page is not available. What you see below is old.',
    next:
      others.length > 0 &&
      html`Continue at ${others.map(({ node, address }) => html`<a key=${node} href=${consoleAt(address)}>${node}</a> `)}`,
    detail: error.message,
  };
}

function judge({ nodes, leaderChanges, error }) {
  if (error) {
    // The page below asks for the token.
    return error.needsToken ? [] : [disconnected(nodes, error)];
  }
  return nodes.length ? findings(nodes, leaderChanges) : [ASKING];
}

function Health(cluster) {
  const found = judge(cluster);
  const items = (findings) => findings.map((finding) => html`<${Finding} key=${finding.kind ?? finding.text} ...${finding} />`);
  const more = found.slice(MAX_OPEN_FINDINGS);
  return html`<section aria-label="Health" aria-live="polite">
    <ul class="health">${items(found.slice(0, MAX_OPEN_FINDINGS))}</ul>
    ${
      more.length > 0 &&
      html`<details>
        <summary>${count(more.length, 'further message')}</summary>
        <ul class="health">${items(more)}</ul>
      </details>`
    }
  </section>`;
}

/** Redrawn only when its data changes, not whenever the health is asked. */
class Content extends Component {
  shouldComponentUpdate(next) {
    const isNew = (name) => next[name] !== this.props[name];
    return isNew('data') || isNew('route') || isNew('error') || (next.page.showsCluster && isNew('nodes'));
  }

  render({ page, route, data, error, nodes }) {
    if (error?.needsToken) {
      return html`<${TokenForm} error=${error} />`;
    }
    return html`
      ${error && html`<${ErrorMessage} error=${error} />`}
      ${data ? page.view(data, route, { nodes }) : !error && html`<p>Loading</p>`}`;
  }
}

export const Shell = ({ pages, page, route, data, error, cluster }) => html`
  <header>
    <a class="brand" href=${link([])}>Muster</a>
    <${Navigation} pages=${pages} current=${route.segments[0] ?? ''} />
  </header>
  <main>
    <${Health} ...${cluster} />
    <h1 tabindex="-1"><${Literal} text=${page.title(route)} /></h1>
    <${Content} key=${route.segments.join('/')} ...${{ page, route, data, error, nodes: cluster.nodes }} />
  </main>`;
