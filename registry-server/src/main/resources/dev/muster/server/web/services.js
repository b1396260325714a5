// SPDX-License-Identifier: Apache-2.0
/** The services, trouble first, with a filter that is part of the URL. */
import { html } from './html.js';
import { Level, Link } from './parts.js';
import { setParameters } from './route.js';
import { findServices, nameOf } from './service-list.js';
import { Table } from './table.js';
import { count, shortName } from './text.js';

export const title = () => 'Services';

export const load = ({ parameters: { name = '', trouble } }) =>
  findServices({ contains: name.trim(), onlyTroubled: Boolean(trouble) });

const COLUMNS = [
  {
    title: 'Service',
    style: 'name',
    cell: ({ namespace, service }) =>
      html`<${Link} to=${['services', namespace, service]} text=${shortName(namespace, service)} />`,
  },
  { title: 'State', cell: ({ level, text }) => html`<${Level} level=${level}>${text}<//>` },
  { title: 'Serving', style: 'number', cell: ({ serving, instances }) => `${serving} of ${instances}` },
];

export const ServiceTable = ({ services }) =>
  html`<${Table} label="Services" columns=${COLUMNS} rows=${services} keyOf=${nameOf} />`;

export function view({ services, total, troubled }, { parameters: { name = '', trouble } }) {
  const found = trouble ? troubled : total;
  const setName = ({ target }) => setParameters({ name: target.value });
  const setTrouble = ({ target }) => setParameters({ trouble: target.checked });
  return html`
    <form role="search" onSubmit=${(event) => event.preventDefault()}>
      <label>Name <input type="search" value=${name} onInput=${setName} /></label>
      <label><input type="checkbox" checked=${Boolean(trouble)} onChange=${setTrouble} /> Only with trouble</label>
      <span role="status">${count(found, 'service')}</span>
    </form>
    ${services.length > 0 && html`<${ServiceTable} services=${services} />`}
    ${found > services.length && html`<p>These are the first ${services.length}. Search for a part of the name to see others.</p>`}`;
}
