// SPDX-License-Identifier: Apache-2.0
/** The feature level of the cluster, so that pages do not offer what cannot work yet. */
/** @import { Member } from '../types.js' */

/** What an operator has to do about a level that is too low. */
export const RAISE_LEVEL = 'upgrade all nodes, and raise the feature level with "muster upgrade finish"';

/** 0 while it is not known. */
let active = 0;

/** @param {Member[]} nodes */
export function noteFeatureLevel(nodes) {
  active = Math.max(0, ...nodes.map(({ status }) => status?.featureLevel ?? 0));
}

/**
 * Returns a sentence if the cluster is known to be below this level.
 * @param {number} needed
 */
export const levelObstacle = (needed) =>
  active > 0 && active < needed ? `This needs feature level ${needed}, and the cluster has ${active}.` : undefined;
