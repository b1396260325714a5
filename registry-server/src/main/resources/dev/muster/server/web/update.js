// SPDX-License-Identifier: Apache-2.0
/** What an update of an instance has changed. Events do not contain this, so it is the difference of two past lookups. */
import { path, read } from './api.js';
import { Component, html } from './html.js';
import { ErrorMessage, Literal } from './parts.js';
import { hostAndPort } from './text.js';

/** The data of an instance that can change, by name. */
const valuesOf = ({ status, weight, zone, version, lease, endpoints = [], metadata = {} } = {}) =>
  new Map([
    ...Object.entries({ status, weight, zone, version, lease: lease || undefined }),
    ...endpoints.map((each) => [`endpoint ${each.name}`, `${each.protocol}://${hostAndPort(each)}`]),
    ...Object.entries(metadata).map(([name, value]) => [`metadata ${name}`, value]),
  ]);

const shown = (value) => (value === undefined ? 'none' : value === '' ? 'empty' : value);

async function differences({ namespace, service, id, revision }) {
  const valuesAt = async (at) =>
    valuesOf((await read(path`v1/services/${service}`, { namespace, id, all: true, at })).instances[0]);
  const before = await valuesAt(revision - 1);
  const after = await valuesAt(revision);
  const found = [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => `${name}: ${shown(before.get(name))} → ${shown(after.get(name))}`);
  return found.length ? found : ['no value has changed'];
}

/** Lists the differences at once if `isOpen`, else on request: the node has to take back all later events for them. */
export class Update extends Component {
  componentDidMount() {
    if (this.props.isOpen) {
      this.load();
    }
  }

  async load() {
    this.setState({ busy: true, error: undefined });
    this.setState({
      busy: false,
      ...(await differences(this.props.event).then(
        (lines) => ({ lines }),
        (error) => ({ error }),
      )),
    });
  }

  render(props, { busy, lines, error }) {
    return lines
      ? lines.map((line) => html`<span class="hint" key=${line}><${Literal} text=${line} /></span>`)
      : html`<div><button type="button" disabled=${busy} onClick=${() => this.load()}>What changed?</button></div>
          ${error && html`<${ErrorMessage} error=${error} />`}`;
  }
}
