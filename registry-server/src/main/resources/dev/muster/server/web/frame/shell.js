// SPDX-License-Identifier: Apache-2.0
/** The frame of all pages: the menu, the line at the top, the title and the filters. */
import { Component, html } from '../base/html.js';
import { link } from '../base/route.js';
import { timeOfDay } from '../base/text.js';
import { lacksMajority } from '../data/members.js';
import { subjectOf } from '../pages/index.js';
import { ErrorMessage } from '../parts/blocks.js';
import { Link, Literal } from '../parts/inline.js';
import { Menu } from './menu.js';
import { ThemeSelect } from './theme.js';
import { TokenButton, TokenForm } from './token-form.js';
import { TopLine } from './top-line.js';
/** @import { Screen } from '../types.js' */

/**
 * Redrawn only when its data changes, not whenever the nodes are asked.
 * @extends {Component<Screen, {fault: Error}>}
 */
class Content extends Component {
  /** @type {(next: Screen, state: {fault?: Error}) => boolean} */
  shouldComponentUpdate({ content, route, page }, { fault }) {
    return Boolean(page.showsContext || fault) || content !== this.props.content || route !== this.props.route;
  }

  /**
   * A page that cannot be drawn must neither show old data nor stop the frame.
   * @param {Error} fault
   */
  componentDidCatch(fault) {
    reportError(fault);
    this.setState({ fault });
  }

  render() {
    const { fault } = this.state;
    return fault
      ? ErrorMessage({ title: 'This page cannot be drawn. Reload it.', error: fault })
      : html`<${Body} ...${this.props} />`;
  }
}

/** @param {Screen} screen */
function Body({ page, route, content: { value, error, readAt }, context }) {
  if (error?.needsToken) {
    return TokenForm({ error });
  }
  // Data of another filter is no answer to this one.
  const shown = error && value?.loaded !== route ? undefined : value;
  return html`
    <${ErrorMessage} error=${error} title=${shown && readAt && `What you see is from ${timeOfDay(readAt)}.`} />
    ${shown ? page.view(shown.data, shown.loaded, context) : !error && html`<p class="loading">Loading</p>`}`;
}

/** @param {Screen} screen */
export function Shell(screen) {
  const { page, route, content, context } = screen;
  const isBusy = !content.error && content.value?.loaded !== route;
  const { cluster } = context;
  const isStale = content.error || cluster.error || (cluster.value && lacksMajority(cluster.value.nodes));
  return html`
    <header>
      <a class="brand" href=${link([])}><img src="icon.svg" alt="" width="26" height="26" />Muster</a>
      <${Menu} ...${screen} />
      <div class="settings"><${TokenButton} /><${ThemeSelect} /></div>
    </header>
    <main>
      <${TopLine} ...${context} />
      <div class="page stack ${isStale ? 'stale' : ''} ${cluster.error ? '' : 'in-contact'}" key=${subjectOf(route)}
        aria-busy=${isBusy}>
        <div class="page-head">
          <div class="title">${page.parents?.(route).map(Link)}<h1 tabindex="-1"><${Literal}
            text=${page.title(route)} /></h1></div>
          ${
            page.filters &&
            !content.error?.needsToken &&
            html`<div class="tools"
            role="search">${page.filters(route, context)}</div>`
          }
        </div>
        <${Content} ...${screen} />
      </div>
      <div class="messages" role="status" />
    </main>`;
}
