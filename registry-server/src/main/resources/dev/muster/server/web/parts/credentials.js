// SPDX-License-Identifier: Apache-2.0
/** The clients whose certificate or token expires within 30 days. */
import { now } from '../base/clock.js';
import { html } from '../base/html.js';
import { count, duration, localTime } from '../base/text.js';
import { Card } from './blocks.js';
import { Badge, Literal, Time } from './inline.js';
import { Table } from './table.js';
/** @import { Column, Context, ExpiringCredential } from '../types.js' */

/** @param {ExpiringCredential} credential */
function timeLeft({ expires, shortLived }) {
  const left = Date.parse(expires) - now();
  const text = left > 0 ? `${duration(left)} left` : 'expired';
  return shortLived ? `${text}, short-lived` : Badge({ level: left > 0 ? 'warn' : 'bad', text });
}

/** @type {Column<ExpiringCredential>[]} */
const COLUMNS = [
  { title: 'Client', style: 'name', cell: ({ name }) => Literal({ text: name }) },
  { title: 'State', style: 'state', cell: timeLeft },
  { title: 'Credential', cell: ({ kind, id }) => Literal({ text: id ? `${kind} ${id}` : kind }) },
  { title: 'Expires', cell: ({ expires }) => localTime(expires) },
  { title: 'Address', cell: ({ address }) => Literal({ text: address }) },
  { title: 'Last used', cell: ({ lastUsed }) => Time({ at: lastUsed }) },
];

/** @param {ExpiringCredential} credential */
const keyOf = ({ name, kind, id, expires }) => [name, kind, id, expires].join(' ');

const TITLE = 'Credentials that expire within 30 days';

/** @param {Context['credentials']} reading */
export function CredentialsCard({ value: expiring, error }) {
  if (error && !error.needsToken) {
    return html`<${Card} title=${TITLE}><p class="card-foot">They are not known: ${error.message}</p><//>`;
  }
  if (!expiring || !(expiring.credentials.length || expiring.omitted)) {
    return null;
  }
  const { credentials, omitted, hidden, unanswered } = expiring;
  const notes = [
    omitted > 0 && `At least ${count(omitted, 'credential is', 'credentials are')} not shown.`,
    hidden && 'The names need the permission operate.',
    ...unanswered.map(({ node, problem }) => `The clients of ${node} are missing: ${problem}.`),
  ].filter(Boolean);
  return html`<${Card} title=${TITLE}>
    ${credentials.length > 0 &&
    html`<${Table} label="Expiring credentials" columns=${COLUMNS} rows=${credentials} keyOf=${keyOf} />`}
    ${notes.length > 0 && html`<p class="card-foot">${notes.join(' ')}</p>`}
  <//>`;
}
