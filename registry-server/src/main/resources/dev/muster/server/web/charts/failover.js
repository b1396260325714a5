// SPDX-License-Identifier: Apache-2.0
/** The last change of the leader, its reason, and how long it took. */
import { html } from '../base/html.js';
import { duration } from '../base/text.js';
import { Card, ErrorMessage } from '../parts/blocks.js';
import { Link, Literal, Time } from '../parts/inline.js';
/** @import { LeaderChange, Outcome } from '../types.js' */

/** @param {LeaderChange} props */
function Failover({ event, reason, fault }) {
  if (!event) {
    return html`<p class="quiet">None among the recent events that you may read.</p>`;
  }
  if (!event.failover) {
    return html`<p><${Literal} text=${event.actor} /> became the first leader <${Time} at=${event.time} />.</p>`;
  }
  const { oldLeader, silenceMillis, electionMillis } = event.failover;
  const change =
    event.actor === oldLeader ? `${oldLeader} was elected again` : `${event.actor} replaced ${oldLeader} as the leader`;
  const phases = html`<div class="phases" aria-hidden="true">
      <span class="silence" style=${{ flexGrow: silenceMillis }} /><span class="election"
        style=${{ flexGrow: electionMillis }} />
    </div>
    <ul class="legend">
      <li><span class="swatch silence" />The election began after ${duration(silenceMillis)} without contact</li>
      <li><span class="swatch election" />The election took ${duration(electionMillis)}</li>
    </ul>`;
  const why = reason && html`<p><${Literal} text=${`Reason: ${reason}${fault ? `; ${fault}` : ''}.`} /></p>`;
  return html`<p><${Literal} text=${change} /> <${Time} at=${event.time} />.</p>${why}${silenceMillis > 0 && phases}`;
}

/** @param {{changes: Outcome<LeaderChange>}} props */
export const FailoverCard = ({ changes: { value, error } }) =>
  html`<${Card} title="Last change of the leader"
    tools=${Link({ to: ['events'], parameters: { types: 'leader-changed' }, text: 'All changes' })}>
    <div class="card-body">${value ? Failover(value) : ErrorMessage({ error })}</div>
  <//>`;
