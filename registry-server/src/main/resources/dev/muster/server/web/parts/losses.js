// SPDX-License-Identifier: Apache-2.0
/** Losses with a common cause, and how they are acknowledged. */
import { html } from '../base/html.js';
import { ago, count, number, withSeconds } from '../base/text.js';
import { acknowledge, acknowledgedText } from '../data/fleet.js';
import { Action } from './dialog.js';
import { serviceName, severityOf } from './fleet-columns.js';
import { HostLink, Level, Literal, ServiceLink, Time } from './inline.js';
/** @import { Counts, Judgement, Loss, LossGroup, Query } from '../types.js' */

/** @type {Judgement} */
export const ACKNOWLEDGED = { level: 'off', text: 'acknowledged' };

/**
 * Losses in maintenance are acknowledged too, but nobody has done that.
 * @param {Loss} loss
 */
export const isAcknowledged = ({ acknowledged, inMaintenance }) => acknowledged && !inMaintenance;

/** @param {Counts} counts */
export const lastLossOf = ({ lastLoss }) => (lastLoss ? `the last one ${ago(lastLoss)}` : 'within a day');

/** @param {{filter: Query, subject: string, lost: number, down?: number, revision: number, permitted: number}} props */
export const Acknowledge = ({ filter, subject, lost, down, revision, permitted }) =>
  lost > 0 &&
  Action({
    label: 'Acknowledge',
    missing: !permitted && 'register',
    change: {
      title: `Acknowledge ${permitted < lost ? `${number(permitted)} of ` : ''}${count(lost, 'loss', 'losses')} of ${subject}?`,
      text:
        (permitted < lost ? 'You lack the permission register for the others. ' : '') +
        (down ? `${count(down, 'service is', 'services are')} still down. ` : '') +
        'A service without instances leaves the lists. These losses no longer count, for all users. You cannot undo this.',
      confirm: 'Acknowledge',
      run: async () => {
        const { done, isAll } = await acknowledge(filter, revision);
        return `${acknowledgedText(done)}${isAll ? '' : ' Others are not; see the list.'}`;
      },
    },
  });

/** @param {{group: LossGroup, namespace: string, revision: number}} props */
export function LossRow({ group, namespace, revision }) {
  const { host, lost, servicesDown, permitted } = group;
  const isHost = group.group.startsWith('host:');
  const subject = isHost ? `host ${host}` : serviceName(group);
  const outage = isHost ? `, ${count(servicesDown, 'service')} without any` : ', and no other one serves';
  return html`<li class="loss">
    <div>
      <${Level} level=${severityOf(group)}>
        ${isHost ? HostLink({ host, text: `Host ${host}` }) : ServiceLink(group)}: ${count(lost, 'instance')}${servicesDown > 0 && outage}
      <//>
      <span class="hint"><${Time} at=${group.lastLoss} /> · <${Literal} text=${withSeconds(group.cause)} /></span>
    </div>
    ${Acknowledge({ filter: { namespace, group: group.group }, subject, lost, down: servicesDown, revision, permitted })}
  </li>`;
}
