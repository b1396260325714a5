// SPDX-License-Identifier: Apache-2.0
/** The blocks of which pages consist. */
import { html } from '../base/html.js';
import { number, sentence } from '../base/text.js';
import { Icon } from './icon.js';
import { Level, Literal } from './inline.js';
/** @import { Failure, Severity } from '../types.js' */

/** @param {{title?: string, tools?: unknown, isAboutNodes?: boolean, children: unknown}} props */
export const Card = ({ title, tools, isAboutNodes, children }) => html`<section
  class=${isAboutNodes ? 'card about-nodes' : 'card'}>
  ${title && html`<div class="card-head"><h2>${title}</h2><div class="tools">${tools}</div></div>`}
  ${children}
</section>`;

/**
 * Stands in the place of a list without entries.
 * @param {{icon: string, title: string, children?: unknown}} props
 */
export const Empty = ({ icon, title, children }) => html`<div class="empty">
  <${Icon} name=${icon} /><strong>${title}</strong>${children && html`<p>${children}</p>`}
</div>`;

/**
 * A number with its name. It has the colour and the shape of `level` unless it is 0.
 * @param {{name: string, label: string, value: number, detail?: string, level?: Severity, href?: string}} props
 */
export const Total = ({ name, label, value, detail, level, href }) =>
  html`<${href ? 'a' : 'div'} class="total ${(value && level) || ''}" data-total=${name} href=${href}>
    <span class="label">${value && level ? html`<${Level} level=${level}>${label}<//>` : label}</span>
    <span class="figure">${number(value)}</span>
    <span class="hint">${detail}</span>
  <//>`;

/**
 * Names and values. Leaves out those without a value.
 * @param {{facts: [string, unknown][]}} props
 */
export const Facts = ({ facts }) => html`<dl>
  ${facts
    .filter(([, value]) => value || value === 0)
    .map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
</dl>`;

/** @param {{error?: Failure, title?: string}} props */
export const ErrorMessage = ({ error, title }) =>
  error &&
  html`<p role="alert" class="error">
  ${title && html`<strong>${title} </strong>`}<${Literal} text=${sentence(error.message)} />
  ${error.hint && html`<span class="hint">Next: ${error.hint}.</span>`}
</p>`;
