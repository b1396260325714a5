// SPDX-License-Identifier: Apache-2.0
/** The recent changes of the leader. */
import { now } from '../base/clock.js';
import { attempt } from './api.js';
import { newestEvents } from './event-log.js';
import { leaderOf } from './members.js';
/** @import { LeaderChange, Member } from '../types.js' */

const PERIOD_MILLIS = 15 * 60_000;
const MAX_AGE_MILLIS = 30_000;

/** The form of `StepDownReport`. */
const STEP_DOWN = /^(?:LEADER_YIELDS: )?stepped down in term (\d+) \(([^)]+)\)(?:: (.*))?$/;

/** @type {{times: number[], readAt: number, term?: number}} */
let known = { times: [], readAt: -Infinity };

export const leaderEvents = async () => (await newestEvents({ types: 'leader-changed' })).events;

/**
 * Returns the last change, with the reason that the previous leader has reported.
 * @returns {Promise<LeaderChange>}
 */
export async function lastLeaderChange() {
  const [event] = await leaderEvents();
  if (!event?.failover) {
    return { event };
  }
  const { oldLeader, oldTerm } = event.failover;
  const { events } = await newestEvents({ types: 'node-report', actor: oldLeader });
  const [, , reason, fault] =
    events
      .filter(({ sequence }) => sequence > event.sequence)
      .map(({ cause }) => STEP_DOWN.exec(cause))
      .find((parts) => Number(parts?.[1]) === oldTerm) ?? [];
  return { event, reason, fault };
}

/**
 * Returns the number of elections in the last 15 minutes, without the first one of a cluster. Reads the event log after each, but
 * does not wait for it: the status of the nodes is more urgent.
 * @param {Member[]} nodes
 */
export function recentLeaderChanges(nodes) {
  const term = leaderOf(nodes)?.status?.term;
  if (term !== known.term || performance.now() - known.readAt > MAX_AGE_MILLIS) {
    known = { ...known, term, readAt: performance.now() };
    attempt(leaderEvents()).then(({ value }) => {
      known.times = value?.filter(({ failover }) => failover).map(({ time }) => Date.parse(time)) ?? known.times;
    });
  }
  return known.times.filter((time) => time > now() - PERIOD_MILLIS).length;
}
