// SPDX-License-Identifier: Apache-2.0
/** The buttons that start and end maintenance. */
import { html } from '../base/html.js';
import { count, list, number, shortName } from '../base/text.js';
import { ApiError } from '../data/api.js';
import {
  endMaintenance,
  isExempt,
  previewMaintenance,
  startMaintenance,
  subjectOf,
} from '../data/maintenance.js';
import { Action } from './dialog.js';
import { Level } from './inline.js';
/** @import { Scope } from '../types.js' */
/** @import { Change } from './dialog.js' */

/** @typedef {Awaited<ReturnType<typeof previewMaintenance>>} Preview */

const MAX_REASON_CHARS = 256;
const NAMED_SERVICES = 20;
const MINUTE_MILLIS = 60_000;

/** In minutes. */
const DURATIONS = [
  [0, 'when somebody ends it'],
  [15, 'after 15 minutes'],
  [30, 'after 30 minutes'],
  [60, 'after 1 hour'],
  [120, 'after 2 hours'],
  [240, 'after 4 hours'],
  [480, 'after 8 hours'],
  [1_440, 'after 1 day'],
  [10_080, 'after 1 week'],
];

/** @param {Preview} preview */
function outage({ emptied, emptiedTotal }) {
  const names = emptied.slice(0, NAMED_SERVICES).map((name) => shortName(name));
  const more = emptiedTotal > names.length ? [`${number(emptiedTotal - names.length)} more`] : [];
  return `${count(emptiedTotal, 'service')} would have no instance left: ${list([...names, ...more])}.`;
}

/** @param {Preview} preview */
const otherNames = ({ otherNames: names = [] }) =>
  names.length > 0 &&
  html`<p class="hint">Clients of Eureka also call this host ${list(names)}. Instances registered that way stay in service,
    unless you use "muster maintenance start --aliases".</p>`;

/** @param {Preview} preview */
const fields = (preview) => html`
  ${preview.emptiedTotal > 0 && html`<p class="caution"><${Level} level="warn">${outage(preview)}<//></p>`}
  ${otherNames(preview)}
  <label>Reason <input name="reason" required autocomplete="off" maxlength=${MAX_REASON_CHARS} /></label>
  <label>It ends <select name="minutes">
    ${DURATIONS.map(([minutes, text]) => html`<option value=${minutes}>${text}</option>`)}
  </select></label>`;

/**
 * The registry refuses to empty a service that the question has not counted.
 * @param {Preview} seen
 */
function guard({ emptied, emptiedTotal }) {
  const condition = emptiedTotal === emptied.length ? { keep: 1, mayEmpty: emptied } : {};
  return { confirmed: emptiedTotal > 0, ...condition };
}

/** @type {(scope: Scope, seen: Preview, form: FormData) => Promise<string>} */
async function start(scope, seen, form) {
  // Instances can fail while the user types.
  const present = await previewMaintenance(scope).catch((error) => {
    throw Object.assign(error, { isRefusal: true });
  });
  if (present.emptiedTotal > seen.emptiedTotal || present.emptied.some((name) => !seen.emptied.includes(name))) {
    throw new ApiError(409, { message: `Now ${outage(present)} Close this, and look at it again.` });
  }
  await startMaintenance(scope, String(form.get('reason')), MINUTE_MILLIS * Number(form.get('minutes')), guard(seen));
  return `The maintenance of ${subjectOf(scope)} has started.`;
}

/** @type {(scope: Scope) => Promise<Omit<Change, 'title'>>} */
async function question(scope) {
  const preview = await previewMaintenance(scope);
  const { instances, services, emptiedTotal } = preview;
  return {
    text:
      `It covers ${count(instances, 'instance')}${services > 1 ? ` of ${count(services, 'service')}` : ''} now, and those that ` +
      'register later. They get no new calls, but keep running. Their losses and failing checks do not count as trouble.',
    fields: fields(preview),
    confirm: emptiedTotal ? 'Start anyway' : 'Start maintenance',
    isDangerous: emptiedTotal > 0,
    run: (form) => start(scope, preview, form),
  };
}

/** @type {(scope: Scope, mayChange?: boolean) => string | false} */
const missing = ({ host }, mayChange) => !mayChange && (host ? 'operate' : 'register');

/** @param {{scope: Scope, mayChange?: boolean}} props */
export const StartMaintenance = ({ scope, mayChange }) =>
  !isExempt(scope) &&
  Action({
    label: 'Start maintenance',
    missing: missing(scope, mayChange),
    change: { title: `Start the maintenance of ${subjectOf(scope)}?`, prepare: () => question(scope) },
  });

/** @param {{scope: Scope & {aliases?: string[]}, mayChange?: boolean}} props */
export const EndMaintenance = ({ scope, mayChange }) =>
  Action({
    label: 'End maintenance',
    missing: missing(scope, mayChange),
    change: {
      title: `End the maintenance of ${subjectOf(scope)}?`,
      text:
        (scope.aliases?.length ? `It also ends for ${list(scope.aliases)}. ` : '') +
        'Each instance gets the status that its process or its check gives it, unless it is drained or other maintenance covers it.',
      confirm: 'End maintenance',
      run: () => endMaintenance(scope).then(() => `The maintenance of ${subjectOf(scope)} has ended.`),
    },
  });
