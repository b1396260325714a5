/** Joins the events of keepers to incidents, and says in a sentence what each one is. */
import { size as bytes } from '../base/text.js';
import { newestEvents } from './event-log.js';
import { INCIDENTS, KEEPER_EVENTS, parseCause } from './incidents.js';
import { KEEPERS } from './keepers.js';
import { isRecent } from './reasons.js';
/** @import { LogEvent, Query, Severity } from '../types.js' */

/**
 * All events that a keeper has reported under one id.
 * @typedef {object} Incident
 * @property {string} key
 * @property {string} keeper its host, or the number of its session if the host is unknown
 * @property {string} unit
 * @property {string} id
 * @property {LogEvent[]} events the oldest one first
 * @property {Record<string, string>} fields those of all its events
 */

/** @type {Map<string, string>} */
const RESOURCES = new Map(
  Object.entries({
    HEAP: 'heap',
    STACK: 'stack',
    METASPACE: 'metaspace',
    CLASS_SPACE: 'class space',
    DIRECT: 'direct memory',
    THREADS: 'threads',
    ARRAY_SIZE: 'array size',
  }),
);

/** @type {Map<string, string>} */
const REASONS = new Map(
  Object.entries({
    MAX_RESTARTS: 'its manifest allows no further replacement',
    MAX_SIZE: 'its size is at the cap',
    NO_HOST_MEMORY: 'the host has no room for a second process',
    NO_KNOB: 'no larger size would help',
    UNKNOWN_SIZE: 'its size is unknown',
    NO_OVERLAP: 'it still serves, and gets a larger stack at its next start',
    TOO_SOON: 'the last replacement is too recent',
    NEEDED_AT_START: 'it needs that much from its start',
    NO_REGISTRY: 'no node of the registry served',
  }),
);

/** @type {(incident: Incident, kind: string) => boolean} */
const has = ({ events }, kind) => events.some((event) => event.kind.startsWith(kind));

/** @param {Incident} incident */
export const isDeployment = (incident) => has(incident, 'deployment_');

/** @param {Incident} incident */
export const isAboutMemory = (incident) => has(incident, 'memory_');

/**
 * Returns the incidents among the newest events, the newest one first, and the host of each session of a keeper.
 * @param {Query} filter
 */
export async function readIncidents(filter = {}) {
  const [registrations, reports] = await Promise.all([
    newestEvents(KEEPERS),
    newestEvents({ ...filter, types: KEEPER_EVENTS }),
  ]);
  // The session of a keeper has the number of its lease.
  const hosts = new Map(registrations.events.map(({ lease, id }) => [String(lease), id]));
  /** @type {Map<string, Incident>} */
  const incidents = new Map();
  for (const event of reports.events.filter(({ kind }) => INCIDENTS.has(kind)).reverse()) {
    const { unit, id, journal, fields } = parseCause(event.cause);
    const keeper = hosts.get(String(event.session)) ?? String(event.session);
    // The reports of a probe have the id of the restart that has started their process.
    const key = JSON.stringify([journal, unit, id || event.sequence, /^process_(un)?ready/.test(event.kind)]);
    const known = incidents.get(key) ?? { key, keeper, unit, id, events: [], fields: {} };
    incidents.set(key, { ...known, events: [...known.events, event], fields: { ...known.fields, ...fields } });
  }
  return { incidents: [...incidents.values()].reverse(), hosts, isComplete: reports.isComplete };
}

/**
 * Whether this is a memory incident, a crash loop or a failed deployment of the last day.
 * @param {Incident} incident
 */
export const needsAttention = (incident) =>
  isRecent(incident.events[0]) &&
  incident.fields.outcome !== 'unneeded' &&
  ['memory_', 'crash_loop_backoff', 'gave_up', 'deployment_failed'].some((kind) => has(incident, kind));

/** @param {Record<string, string>} fields */
export function memoryCause({ kind, early, size, site }) {
  const ofSize = size ? ` of ${bytes(Number(size))}` : '';
  if (kind === 'LIMIT') {
    return `Stayed above its memory limit${ofSize}`;
  }
  if (early === 'true') {
    return `Was about to fill its heap${ofSize}`;
  }
  return `Ran out of ${RESOURCES.get(kind) ?? 'memory'}${site ? ` in ${site}` : ''}`;
}

/** @type {(incident: Incident) => [Severity, string]} */
function memoryOutcome(incident) {
  const { outcome, next, reason } = incident.fields;
  if (has(incident, 'memory_error_without_restart')) {
    return ['bad', `and was not replaced${REASONS.has(reason) ? `: ${REASONS.get(reason)}` : ''}`];
  }
  if (outcome === 'unneeded') {
    return ['off', 'but its data levelled off'];
  }
  if (hasFailed(incident) || has(incident, 'interrupted')) {
    return ['bad', 'and its replacement did not succeed'];
  }
  const verb = has(incident, 'memory_error_with_restart_after') ? 'was' : 'is being';
  return ['warn', `and ${verb} replaced${next ? ` by a process with ${bytes(Number(next))}` : ''}`];
}

/** @param {Incident} incident */
const hasFailed = ({ events }) => events.some(({ cause }) => parseCause(cause).text.startsWith('FAILED'));

/**
 * The first of these kinds that an incident has describes it.
 * @type {[string, Severity, string][]}
 */
const SUMMARIES = [
  ['deployment_failed', 'bad', 'A deployment failed, and the former version stays.'],
  ['deployment_succeeded', 'ok', 'A deployment succeeded.'],
  ['interrupted', 'warn', 'The keeper ended before it knew the result.'],
  ['deployment_started', 'planned', 'A deployment is running.'],
  ['gave_up', 'bad', 'Failed too often, and was given up.'],
  ['crash_loop_backoff', 'bad', 'Exited again soon after a restart.'],
  ['process_hung', 'bad', 'Hung, and was killed.'],
  ['start_', 'warn', 'Exited, and was restarted.'],
  ['process_pid_is_not_alive', 'warn', 'Exited.'],
  ['process_ready_again', 'off', 'Was not ready for a while.'],
  ['process_unready', 'warn', 'Failed its readiness probe.'],
];

/**
 * What has happened, in a sentence whose subject is the unit.
 * @type {(incident: Incident) => {level: Severity, text: string}}
 */
export function summaryOf(incident) {
  if (isAboutMemory(incident)) {
    const [level, outcome] = memoryOutcome(incident);
    return { level, text: `${memoryCause(incident.fields)}, ${outcome}.` };
  }
  const [, level, text] = SUMMARIES.find(([kind]) => has(incident, kind)) ?? [];
  const name = INCIDENTS.get(incident.events[0].kind) ?? '';
  return { level: level ?? 'warn', text: text ?? `${name.charAt(0).toUpperCase()}${name.slice(1)}.` };
}

/**
 * The sentence about the holder of a leak; empty if the keeper knows none.
 * @param {Record<string, string>} fields
 */
export function holderOf({ holder, held, heap, grown }) {
  if (holder) {
    return `${holder} holds ${Math.round((100 * Number(held)) / Number(heap))}% of the live data (${bytes(Number(held))}).`;
  }
  return grown ? `The class that grew most is ${grown}.` : '';
}

/**
 * The steps from a root to the holder. One without a size stands for several.
 * @param {string} path
 */
export const stepsOf = (path) =>
  path.split(';').map((step) => {
    const [percent, objects, reference = '', className = '', mark] = step.split(',');
    return { percent: Number(percent) || 0, objects: Number(objects) || 0, reference, className, isSuspect: mark === '1' };
  });

/**
 * The memory before an incident, the oldest point first.
 * @param {string} course
 */
export const pointsOf = (course) =>
  course
    .split(',')
    .map((point) => point.split(':').map(Number))
    .filter((point) => point.length === 2 && point.every((value) => Number.isFinite(value) && value >= 0))
    .map(([secondsBefore, percent]) => ({ secondsBefore, percent }));
