// SPDX-License-Identifier: Apache-2.0
/** The kinds of events that keepers write, in plain words. Other programs have kinds of their own. */
export const INCIDENTS = new Map(
  Object.entries({
    start_microservices_stopped_outside_muster_before: 'ended, is restarted',
    start_microservices_stopped_outside_muster_after: 'started again',
    start_technical_processes_stopped_outside_muster_before: 'ended, is restarted',
    start_technical_processes_stopped_outside_muster_after: 'started again',
    process_pid_is_not_alive: 'ended',
    process_pid_is_not_alive_add_to_restart_list: 'will be restarted',
    process_hung: 'hung',
    process_unready: 'runs, but is not ready',
    process_ready_again: 'is ready again',
    crash_loop_backoff: 'ended again, its next start is delayed',
    gave_up: 'given up after too many restarts',
    memory_error_with_restart_before: 'short of memory, is replaced',
    memory_error_with_restart_after: 'result of the replacement',
    memory_error_without_restart: 'short of memory, is not replaced',
    memory_diagnosed: 'memory analysed',
    manifest_invalid: 'invalid manifest',
    unrecorded_process: 'unrecorded process stopped',
    routes_kept_back: 'proxy refused new routes',
    not_listed: 'runs, but is not registered',
    deployment_started: 'deployment started',
    deployment_succeeded: 'deployment succeeded',
    deployment_failed: 'deployment failed',
    interrupted: 'keeper ended before it reported the result',
  }),
);

/** The types of events from keepers and about them. */
export const KEEPER_EVENTS = 'client,client-interrupted,keeper-lost,keeper-back';

/** The fields of an incident, and the marker by which a keeper recognizes its events: time, id and position in its journal. */
const ENDING = /(?: \{([^\s{}]+)\})? \[\d{4}-\S+Z (\S+) (\S+)#\d+\]/;

/** @param {string} text */
export const withoutMarker = (text) => text.replace(ENDING, '');

/**
 * The parts of the text of an incident, which begins with the name of its unit.
 * @param {string} cause
 */
export function parseCause(cause) {
  const [, fields, id = '', journal = ''] = ENDING.exec(cause) ?? [];
  const [unit, ...text] = withoutMarker(cause).split(':');
  return { unit, text: text.join(':').trim(), id, journal, fields: Object.fromEntries(new URLSearchParams(fields)) };
}
