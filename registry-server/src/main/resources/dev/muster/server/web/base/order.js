// SPDX-License-Identifier: Apache-2.0
/** The order that people expect: a-2 before a-10. */
/** @import { Severity } from '../types.js' */

/** @typedef {string | number | undefined} Value */

const COLLATOR = new Intl.Collator('en', { numeric: true });

/** @type {(a: Value, b: Value) => number} */
export const compare = (a, b) =>
  typeof a === 'number' && typeof b === 'number' ? a - b : COLLATOR.compare(String(a ?? ''), String(b ?? ''));

/**
 * Returns a sorted copy. A later value decides if the earlier ones are equal.
 * @template T
 * @param {T[]} items
 * @param {((item: T) => Value)[]} values
 */
export const sortedBy = (items, ...values) =>
  [...items].sort((a, b) => values.reduce((order, value) => order || compare(value(a), value(b)), 0));

/** @type {Severity[]} */
export const WORST_FIRST = ['bad', 'warn', 'off', 'minor', 'planned', 'ok'];

/** @param {Severity[]} levels */
export const worstOf = (levels) => WORST_FIRST.find((level) => levels.includes(level));
