// SPDX-License-Identifier: Apache-2.0
/**
 * Asks before a change, makes it, and says how it went. The dialog is outside of the page and keeps the data with which it was
 * opened, so the user confirms what they saw.
 */
import { Component, html, render } from '../base/html.js';
import { attempt } from '../data/api.js';
import { ErrorMessage } from './blocks.js';
import { Literal } from './inline.js';
/** @import { Failure } from '../types.js' */

/**
 * @typedef {object} Change
 * @property {string} title
 * @property {string} text what is going to happen
 * @property {string} confirm the text of the button
 * @property {boolean} [isDangerous]
 * @property {unknown} [fields]
 * @property {(form: FormData) => Promise<string>} run makes the change, and returns a sentence about its result
 */

/**
 * A change whose question needs data that the page does not have.
 * @typedef {{title: string, prepare: () => Promise<Omit<Change, 'title'>>}} PreparedChange
 */

const MESSAGE_MILLIS = 8_000;

/** @param {string} text */
function announce(text) {
  const message = Object.assign(document.createElement('p'), { textContent: text });
  document.querySelector('.messages')?.replaceChildren(message);
  setTimeout(() => message.remove(), MESSAGE_MILLIS);
}

/**
 * The titles of changes with an unknown outcome. A leader without a majority keeps such a change, and can commit it much later.
 * @type {Set<string>}
 */
const undecided = new Set();

/** @type {(change: {title: string}, error: Failure) => string} */
function verdict({ title }, { isRefusal, progress }) {
  if (isRefusal && undecided.has(title)) {
    return `${progress ? `${progress} Then this` : 'This'} attempt was refused. An earlier one may still take effect, or already has.`;
  }
  if (isRefusal) {
    return progress ? `${progress} Nothing else was changed.` : 'Nothing was changed.';
  }
  const doubt = progress
    ? `${progress} It is not known whether more was changed.`
    : 'It is not known whether the change was made.';
  return `${doubt} It may still take effect later, even if the page does not show it now.`;
}

/**
 * A failure that offers no second attempt: the first one may have worked, at least in part.
 * @param {{change: {title: string}, dialog: HTMLDialogElement, error: Failure}} props
 */
const Report = ({ change, dialog, error }) => html`<form>
  <h2><${Literal} text=${change.title} /></h2>
  <${ErrorMessage} title=${verdict(change, error)} error=${error} />
  <div class="tools"><button type="button" onClick=${() => dialog.close()}>Close</button></div>
</form>`;

/** @extends {Component<{change: Change, dialog: HTMLDialogElement}, {isBusy: boolean, error: Failure}>} */
class Question extends Component {
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  submit = async (event) => {
    event.preventDefault();
    const { change, dialog } = this.props;
    this.setState({ isBusy: true, error: undefined });
    const { value, error } = await attempt(change.run(new FormData(event.currentTarget)));
    if (!error) {
      undecided.delete(change.title);
    } else if (!error.isRefusal) {
      undecided.add(change.title);
    }
    if (dialog.open && error?.isRefusal && !error.progress) {
      this.setState({ isBusy: false, error });
      return;
    }
    dialog.close();
    if (error) {
      show(Report, { change, error });
    } else {
      announce(value);
    }
  };

  render() {
    const { change, dialog } = this.props;
    const { isBusy, error } = this.state;
    return html`<form onSubmit=${this.submit}>
      <h2><${Literal} text=${change.title} /></h2>
      <p>${change.text}</p>
      ${change.fields}
      ${error && html`<${ErrorMessage} title=${verdict(change, error)} error=${error} />`}
      <div class="tools">
        <button type="button" onClick=${() => dialog.close()}>${isBusy || error ? 'Close' : 'Cancel'}</button>
        <button class=${change.isDangerous ? 'primary danger' : 'primary'} disabled=${isBusy}>${change.confirm}</button>
      </div>
    </form>`;
  }
}

/** @type {(content: typeof Question | typeof Report, props: {change: Change | PreparedChange, error?: Failure}) => void} */
function show(content, props) {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  const close = () => dialog.close();
  dialog.ariaLabel = props.change.title;
  addEventListener('hashchange', close);
  dialog.addEventListener('close', () => {
    removeEventListener('hashchange', close);
    render(null, dialog);
    dialog.remove();
  });
  render(html`<${content} ...${props} dialog=${dialog} />`, dialog);
  dialog.showModal();
}

/** @param {PreparedChange} change */
async function prepareAndAsk(change) {
  const page = location.hash;
  const { value, error } = await attempt(change.prepare());
  // The user may have left, or clicked twice.
  if (location.hash !== page || document.querySelector('dialog[open]')) {
    return;
  }
  if (error) {
    show(Report, { change, error: Object.assign(error, { isRefusal: true }) });
  } else {
    show(Question, { change: { title: change.title, ...value } });
  }
}

/**
 * A button for a change. `missing` names a permission that it needs and the user does not have.
 * @param {{label: string, change: Change | PreparedChange, missing?: string | false}} props
 */
export const Action = ({ label, change, missing }) => html`<button
  type="button"
  class=${'isDangerous' in change && change.isDangerous ? 'danger' : undefined}
  disabled=${Boolean(missing)}
  title=${missing ? `You need the permission ${missing}.` : undefined}
  onClick=${() => ('prepare' in change ? prepareAndAsk(change) : show(Question, { change }))}
>${label}</button>`;
