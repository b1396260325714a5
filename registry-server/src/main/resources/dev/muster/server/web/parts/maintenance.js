// SPDX-License-Identifier: Apache-2.0
/** Shows maintenance with its reason, its actor and its end. */
import { html } from '../base/html.js';
import { count, localTime } from '../base/text.js';
import { subjectOf } from '../data/maintenance.js';
import { HostLink, Level, Link, Literal, Time } from './inline.js';
import { EndMaintenance } from './maintenance-actions.js';
/** @import { Maintenance, Scope } from '../types.js' */

/** @param {Scope} scope */
export function ScopeLink(scope) {
  const { host, namespace = '', service = '', id } = scope;
  const text = subjectOf(scope);
  return host ? HostLink({ host, text }) : Link({ to: ['services', namespace, service, ...(id ? [id] : [])], text });
}

/**
 * A row of a list. Without `mayChange` it has no button.
 * @param {{maintenance: Maintenance, instances?: number, mayChange?: boolean}} props
 */
export const MaintenanceRow = ({ maintenance: { reason, actor, start, end, ...scope }, instances, mayChange }) =>
  html`<li class="plan" key=${subjectOf(scope)}>
    <div>
      <${Level} level="planned">Maintenance of ${ScopeLink(scope)}${reason && ': '}<${Literal} text=${reason} /><//>
      <span class="hint">
        ${instances !== undefined && `${count(instances, 'instance')} · `}By <${Literal} text=${actor} /> · began${' '}
        <${Time} at=${start} /> · ${end ? html`ends at <time datetime=${end}>${localTime(end)}</time>` : 'lasts until somebody ends it'}
      </span>
    </div>
    ${mayChange !== undefined && EndMaintenance({ scope, mayChange })}
  </li>`;

/**
 * Stands at the top of the page of what is in maintenance.
 * @param {{maintenance?: Maintenance, mayChange?: boolean}} props
 */
export const MaintenanceNotice = ({ maintenance, mayChange }) =>
  maintenance && html`<ul class="card notice">${MaintenanceRow({ maintenance, mayChange })}</ul>`;
