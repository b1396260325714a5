// SPDX-License-Identifier: Apache-2.0
import { now } from '../base/clock.js';
import { sortedBy } from '../base/order.js';
import { siteOf } from './sites.js';
/** @import { Explanation, Instance, Judgement, LogEvent, Severity } from '../types.js' */

/**
 * What the reasons of explanations mean for an operator: a short word, how bad it is, and the next step.
 * @type {Record<string, [string, Severity, string]>}
 */
const REASONS = {
  'gave-up': [
    'given up',
    'bad',
    'On its host, remove the cause and run muster keeper start with the name of its unit.',
  ],
  restarting: ['restarting', 'bad', 'Wait until it serves. If it does not, muster keeper logs shows its output.'],
  'crash-loop': ['crashes', 'bad', 'On its host, muster keeper logs shows the output of its unit.'],
  'keeper-lost': ['lost', 'bad', 'Start the keeper on that host. It adopts the processes that still run.'],
  lost: ['lost', 'bad', 'Check the process on its host. It is registered again when it sends keep-alives.'],
  expired: ['lost', 'bad', 'Check the program that renews its lease. It has to register again.'],
  down: ['down', 'bad', 'Its process reports that it cannot serve. Read the log of the process.'],
  held: [
    'held',
    'warn',
    'Many instances stopped sending keep-alives at once, so it stays listed for a while. Check their network.',
  ],
  draining: ['draining', 'warn', 'Undo this if nobody is going to stop it.'],
  starting: ['starting', 'warn', 'Wait until its process reports the status up.'],
  maintenance: ['maintenance', 'planned', ''],
  serving: ['serves', 'ok', ''],
  fenced: ['replaced', 'off', 'Another process has registered under its name. Give each process its own instance id.'],
  deregistered: ['removed', 'off', 'It was removed on request. It is listed again when it registers again.'],
  'never-registered': ['unknown', 'off', 'Check the name, the namespace, and the log of the process.'],
};

const ORDER = Object.keys(REASONS);

const DAY_MILLIS = 86_400_000;

/**
 * The next steps for an instance whose status comes from checkers, and not from its process.
 * @type {Record<string, string>}
 */
const CHECKED_STEPS = {
  down: 'Check that its program runs, and that the checkers reach it. It returns when its check passes.',
  starting: 'It serves when its check passes. If it stays like this, run muster doctor.',
};

/**
 * The next steps for a check that does not run, whatever status its instance has kept.
 * @type {Record<string, string>}
 */
const IDLE_CHECK_STEPS = {
  rejected: 'Correct its check, or add its address to --allow of the checkers. Until then its status stays as it is.',
  unattended: 'Start muster checker for its group. If one runs, add this service to its option --service.',
};

/**
 * The declaration of the check that checkers run for an instance, if it has one.
 * @param {Explanation} line
 */
export const checkOf = ({ lease, metadata }) => !lease && metadata?.['muster.check'];

/** @typedef {{reason: string, inMaintenance?: boolean} & Partial<Explanation>} Reasoned an explanation or a loss */

/**
 * Maintenance accounts for an instance that it covers. Only the loss knows whether the maintenance still lasts.
 * @param {Reasoned} line
 */
function reasonOf({ reason, registered, overrides, maintenance, inMaintenance }) {
  const isExcusedLoss = REASONS[reason]?.[1] === 'bad' && (inMaintenance ?? maintenance);
  return (registered ? overrides?.maintenance : isExcusedLoss) ? 'maintenance' : reason;
}

/** @param {Explanation} line */
export const nextStep = (line) =>
  siteOf(line)
    ? 'Make changes at the site from which it is copied.'
    : IDLE_CHECK_STEPS[line.checkState ?? ''] ||
      (checkOf(line) && CHECKED_STEPS[line.reason]) ||
      REASONS[reasonOf(line)]?.[2];

/** @type {(line: Reasoned) => Judgement} */
export function stateOf(line) {
  const reason = reasonOf(line);
  const [text, level] = REASONS[reason] ?? [reason, 'off'];
  return { text, level };
}

/** @param {Partial<Instance>} instance */
export const statusOf = ({ status = '', overrides }) =>
  stateOf({ reason: status === 'up' ? 'serving' : status, registered: true, overrides });

/**
 * Whether an event is from the day before a time.
 * @param {LogEvent} event
 */
export const isRecent = ({ time }, at = now()) => at - Date.parse(time) < DAY_MILLIS;

/**
 * Whether an instance ended without a request within a day, and has not returned. Maintenance may account for that.
 * @param {Explanation} line
 */
export const isLost = (line, at = now()) =>
  !line.registered && REASONS[line.reason]?.[1] === 'bad' && (!line.event || isRecent(line.event, at));

/** @param {Explanation} line */
export const rankOf = (line) => ORDER.indexOf(reasonOf(line));

/**
 * Returns the explanations with trouble first, then by id.
 * @param {Explanation[]} lines
 */
export const byTrouble = (lines) => sortedBy(lines, rankOf, ({ id }) => id);
