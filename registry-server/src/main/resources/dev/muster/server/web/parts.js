// SPDX-License-Identifier: Apache-2.0
/** Small parts of views. */
import { Component, html } from './html.js';
import { link } from './route.js';
import { ago, zonedTime } from './text.js';

/** Characters without a shape of their own, some of which change the order of the text around them. */
const INVISIBLE = /((?!\n)[\p{C}\p{Zl}\p{Zp}])/u;

const codePoint = (character) => `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`;

const marked = (part, index) =>
  index % 2 ? html`<span class="invisible" data-code=${codePoint(part)}>${part}</span>` : part;

/** A text of a user or a program, as it was sent. Invisible characters appear as numbers and affect nothing else. */
export const Literal = ({ text }) => (text ? html`<bdi>${text.split(INVISIBLE).map(marked)}</bdi>` : null);

/** A link to another view, see route.js. */
export const Link = ({ to, parameters, text }) => html`<a href=${link(to, parameters)}><${Literal} text=${text} /></a>`;

/** A link to everything that is registered on a host. */
export const HostLink = ({ host, text }) => html`<${Link} to=${['hosts']} parameters=${{ host }} text=${text} />`;

export const Time = ({ at }) => html`<time datetime=${at} title=${zonedTime(at)}>${ago(at)}</time>`;

/** A judgement: "ok", "warn", "bad" or "off". Has a shape for each level, because not everybody sees the colour. */
export const Level = ({ level, children }) => html`<span class="level ${level}">${children}</span>`;

/** Names and values. Leaves out those without a value. */
export const Facts = ({ facts }) => html`<dl>
  ${facts
    .filter(([, value]) => value !== undefined && value !== '' && value !== null)
    .map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
</dl>`;

export const ErrorMessage = ({ error }) => html`<p role="alert" class="error">
  <${Literal} text=${error.message} /> ${error.hint && html`<span class="hint">Next: ${error.hint}.</span>`}
</p>`;

/**
 * A button for a change. Asks first if there is a question. Shows the error if the change fails, else what `describe`
 * says about the result.
 */
export class Action extends Component {
  async run() {
    const { question, run } = this.props;
    if (question && !confirm(question)) {
      return;
    }
    this.setState({ busy: true, result: undefined, error: undefined });
    this.setState({
      busy: false,
      ...(await run().then(
        (result) => ({ result }),
        (error) => ({ error }),
      )),
    });
  }

  render({ label, describe }, { busy, result, error }) {
    return html`<button type="button" disabled=${busy} onClick=${() => this.run()}>${label}</button>
      ${describe && result && html`<p role="status">${describe(result)}</p>`}
      ${error && html`<${ErrorMessage} error=${error} />`}`;
  }
}
