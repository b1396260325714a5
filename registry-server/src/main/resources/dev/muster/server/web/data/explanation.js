// SPDX-License-Identifier: Apache-2.0
import { withSeconds } from '../base/text.js';
import { path, read } from './api.js';
import { withoutMarker } from './incidents.js';
/** @import { Explanation, ServiceName } from '../types.js' */

/**
 * Returns why lookups return each instance of a service or omit it, in the words of the node. An explanation also has the data
 * of the instance, or its last data if it is not registered any more. For a single instance, explanations of its older
 * incarnations follow.
 * @param {ServiceName & {id?: string, at?: string}} request
 */
export const explain = async (request) => (await explainSome(request)).lines;

/**
 * Like {@link explain}, but returns at most `limit` instances, if that is given. The node prefers those in trouble.
 * @param {ServiceName & {id?: string, at?: string, limit?: number}} request
 */
export async function explainSome({ namespace, service, id, at, limit }) {
  /** @type {{instances: Explanation[], omitted?: number, omittedInLookup?: number}} */
  const answer = await read(path`v1/explain/${service}`, { namespace, id, at, limit });
  const { instances, omitted = 0, omittedInLookup = 0 } = answer;
  const lines = instances.map((line) => ({
    ...line,
    namespace,
    service,
    explanation: withSeconds(withoutMarker(line.explanation)),
  }));
  return { lines, omitted, inLookup: omittedInLookup + lines.filter(({ inLookup }) => inLookup).length };
}

/**
 * What an explanation says beyond that all is well.
 * @param {Explanation} line
 */
export const remarkOf = ({ explanation }) => explanation.replace(/^it is registered and serves( \([^)]*\))?(; |$)/, '');
