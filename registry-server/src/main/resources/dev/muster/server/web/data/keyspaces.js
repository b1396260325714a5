// SPDX-License-Identifier: Apache-2.0
/** How full keyspaces are, and whether they issue numbers. */
import { ApiError, read, token } from './api.js';
/** @import { Judgement, Keyspace } from '../types.js' */

const NEARLY_USED_UP_PERCENT = 90;
const RAISE_MAXIMUM = 'muster keys update --max';

/** @type {(keyspace: Keyspace, number?: string) => number} */
const percentBelow = ({ start, max }, number) =>
  number === undefined ? 100 : Number((100n * (BigInt(number) - BigInt(start))) / (BigInt(max) - BigInt(start) + 1n));

/** @param {Keyspace} keyspace */
export const usedPercent = (keyspace) => percentBelow(keyspace, keyspace.next);

/** @type {(keyspace: Keyspace) => Judgement & {remedy?: string}} */
export function judgeKeyspace(keyspace) {
  const { retired, closed, next, rate } = keyspace;
  if (retired) {
    return { level: 'off', text: 'retired' };
  }
  if (closed) {
    return { level: 'bad', text: 'closed by a restore', remedy: 'muster keys resume' };
  }
  if (next === undefined) {
    return { level: 'bad', text: 'no number left', remedy: RAISE_MAXIMUM };
  }
  if (usedPercent(keyspace) >= NEARLY_USED_UP_PERCENT) {
    return { level: 'warn', text: 'nearly used up', remedy: RAISE_MAXIMUM };
  }
  if (rate?.throttled) {
    return { level: 'warn', text: 'throttled', remedy: 'muster keys update --rate' };
  }
  if (rate && percentBelow(keyspace, rate.safePoint) >= NEARLY_USED_UP_PERCENT) {
    const text = rate.safePoint ? 'little room for a restore' : 'a restore would close it';
    return { level: 'warn', text, remedy: RAISE_MAXIMUM };
  }
  return { level: 'ok', text: 'open' };
}

/**
 * The token that may not list keyspaces. Asking again would count as a denied request every few seconds.
 * @type {string | null | undefined}
 */
let deniedToken;

/** @returns {Promise<Keyspace[]>} */
export async function readVisibleKeyspaces() {
  const sent = token.get();
  try {
    return sent === deniedToken ? [] : (await read('v1/keyspaces')).keyspaces;
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 403) {
      throw error;
    }
    deniedToken = sent;
    return [];
  }
}
