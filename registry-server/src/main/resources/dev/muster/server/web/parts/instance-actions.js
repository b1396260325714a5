// SPDX-License-Identifier: Apache-2.0
/** The changes of an instance. Each names the incarnation, so it cannot affect a process that has registered in the meantime. */
import { html } from '../base/html.js';
import { ApiError, path, write } from '../data/api.js';
import { isLock } from '../data/instance-list.js';
import { checkOf } from '../data/reasons.js';
import { siteOf } from '../data/sites.js';
import { Action } from './dialog.js';
/** @import { Explanation, Failure, Service } from '../types.js' */
/** @import { Change } from './dialog.js' */

const MAX_WEIGHT = 65_535;

/** @param {Failure} error */
function explainConflict(error) {
  const message = 'The instance has changed, or another process has taken its name. Close this, and look at it again.';
  throw error.status === 409 ? new ApiError(409, { message }) : error;
}

/**
 * With the expected revision the update counts as that of an operator, so it stays when the process registers again.
 * @type {(instance: Explanation, values: object) => Promise<unknown>}
 */
const update = ({ namespace, service, id, incarnation, modifyRevision }, values) =>
  write('PATCH', path`v1/services/${service}/${id}`, {
    namespace,
    incarnation,
    expectedModifyRevision: modifyRevision,
    ...values,
  }).catch(explainConflict);

/** @param {Explanation} instance */
const ownStatusOf = ({ status, overrides }) => overrides?.ownStatus ?? status;

/**
 * Whether it would drain without maintenance, too.
 * @param {Explanation} instance
 */
const isDrained = (instance) => instance.overrides?.drainedBy !== undefined || ownStatusOf(instance) === 'draining';

/**
 * The end of a drain must not make a failing instance serve.
 * @param {Explanation} instance
 */
function statusAfterDrain(instance) {
  if (checkOf(instance)) {
    return 'starting';
  }
  return ownStatusOf(instance) === 'draining' ? 'up' : ownStatusOf(instance);
}

/** @param {Explanation} instance */
function prospect(instance) {
  if (instance.overrides?.maintenance) {
    return 'It gets no calls before its maintenance ends.';
  }
  if (checkOf(instance)) {
    return 'It gets calls again when its check passes.';
  }
  const status = statusAfterDrain(instance);
  return status === 'up' ? 'It gets calls again.' : `Its own status is ${status}, so it gets no calls yet.`;
}

/**
 * A check finds the status again that a drain hides. Under a lease the registry keeps it.
 * @param {Explanation} instance
 */
function undoing(instance) {
  const isKept = checkOf(instance) || instance.lease;
  const status = ownStatusOf(instance);
  return isKept || status === 'up' ? 'You can undo this.' : `If you undo this, it is up, and no longer ${status}.`;
}

/** @type {(instance: Explanation, isLast?: boolean) => string} */
const warning = ({ service }, isLast) => (isLast ? `It is the last instance of ${service} that gets calls. ` : '');

/** @type {(instance: Explanation, isLast?: boolean) => Change} */
const drain = (instance, isLast) => ({
  title: `Drain ${instance.id}?`,
  text: `${warning(instance, isLast)}It gets no new calls, but keeps running. ${undoing(instance)}`,
  confirm: 'Drain',
  run: () => update(instance, { status: 'draining' }).then(() => `${instance.id} is draining.`),
});

/** @type {(instance: Explanation) => Change} */
const resume = (instance) => ({
  title: `Undo the draining of ${instance.id}?`,
  text: prospect(instance),
  confirm: 'Undo draining',
  run: () =>
    update(instance, { status: statusAfterDrain(instance) }).then(() => `The drain of ${instance.id} has ended.`),
});

/** @type {(instance: Explanation, isLast?: boolean) => Change} */
const reweigh = (instance, isLast) => ({
  title: `Weight of ${instance.id}`,
  text:
    warning(instance, isLast) +
    'The weight is its share of the calls, relative to the other instances. The default is 100. With 0 it gets none.',
  confirm: 'Set weight',
  fields: html`<label>Weight <input name="weight" type="number" min="0" max=${MAX_WEIGHT} required
    defaultValue=${instance.weight} /></label>`,
  run: async (form) => {
    const weight = Number(form.get('weight'));
    await update(instance, { weight });
    return `${instance.id} has the weight ${weight}.`;
  },
});

/** @type {(instance: Explanation, isLast?: boolean) => Change} */
const deregister = (instance, isLast) => ({
  title: `Deregister ${instance.id}?`,
  text: `${warning(instance, isLast)}It leaves all lookups at once. If its process still runs, it usually returns within seconds. To keep calls away, drain it.`,
  confirm: 'Deregister',
  isDangerous: true,
  run: async () => {
    const { namespace, service, id, incarnation } = instance;
    await write('DELETE', path`v1/services/${service}/${id}`, { namespace, incarnation }).catch(explainConflict);
    return `${id} is deregistered.`;
  },
});

/**
 * Whether an entry of the metadata belongs to Muster, such as the check or the owner.
 * @param {string} name
 */
export const isReserved = (name) => name.startsWith('muster.');

/**
 * Sets an entry of the metadata, or removes it. An update replaces all entries, so it fails if the instance has changed.
 * @type {(instance: Explanation, name: string, value?: string) => Promise<string>}
 */
const setEntry = (instance, name, value) =>
  update(instance, { metadata: { ...instance.metadata, [name]: value } }).then(
    () => `The metadata of ${instance.id} has changed.`,
  );

/** @type {(instance: Explanation, name?: string) => Change} */
export const editEntry = (instance, name) => ({
  title: `Metadata of ${instance.id}`,
  text: 'The other entries stay. A new process of the instance replaces all of them.',
  confirm: 'Save',
  fields: html`<label>Name <input name="name" required autocomplete="off" readonly=${Boolean(name)}
    defaultValue=${name} /></label>
    <label>Value <textarea name="value" rows="3" defaultValue=${name && instance.metadata?.[name]} /></label>`,
  run: async (form) => {
    const chosen = name ?? String(form.get('name'));
    if (!name && Object.hasOwn(instance.metadata ?? {}, chosen)) {
      throw new ApiError(400, { message: `The entry ${chosen} exists. Edit it, or choose another name.` });
    }
    if (isReserved(chosen)) {
      throw new ApiError(400, { message: 'Names that begin with "muster." are reserved. Choose another one.' });
    }
    return setEntry(instance, chosen, String(form.get('value')));
  },
});

/** @type {(instance: Explanation, name: string) => Change} */
export const removeEntry = (instance, name) => ({
  title: `Remove ${name} from ${instance.id}?`,
  text: 'The other entries of its metadata stay.',
  confirm: 'Remove',
  isDangerous: true,
  run: () => setEntry(instance, name),
});

/**
 * Locks have calls of their own, and the mirror undoes each change of a copy.
 * @param {Explanation} instance
 */
export const isChangeable = (instance) => instance.registered && !isLock(instance) && !siteOf(instance);

/** @param {{instance: Explanation, summary?: Service}} props */
export function InstanceActions({ instance, summary }) {
  const missing = !summary?.mayChange && 'register';
  const isLast = instance.inLookup && instance.weight !== 0 && summary && summary.serving - summary.zeroWeight === 1;
  return (
    isChangeable(instance) &&
    html`<span class="tools" role="group" aria-label=${instance.id}>
    ${isDrained(instance) && Action({ label: 'Undo draining', missing, change: resume(instance) })}
    ${!isDrained(instance) && Action({ label: 'Drain', missing, change: drain(instance, isLast) })}
    ${Action({ label: 'Set weight', missing, change: reweigh(instance, isLast) })}
    ${Action({ label: 'Deregister', missing, change: deregister(instance, isLast) })}
  </span>`
  );
}
