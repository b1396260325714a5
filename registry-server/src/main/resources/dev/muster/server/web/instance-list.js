// SPDX-License-Identifier: Apache-2.0
/** Reads the instances of all services, for example those on one host. */
import { read } from './api.js';

const MAX_INSTANCES = 1_000;

/** A node examines 10,000 instances for a page. */
const MAX_PAGES = 20;

/** Returns the first 1,000 instances that match the filter, whether these are all, and the ordinal of the epoch. */
export async function listInstances(filter) {
  const instances = [];
  let pageToken = '';
  let epochOrdinal;
  for (let page = 0; page < MAX_PAGES && instances.length < MAX_INSTANCES; page++) {
    const answer = await read('v1/instances', { ...filter, pageSize: MAX_INSTANCES - instances.length, pageToken });
    instances.push(...answer.instances);
    ({ epochOrdinal, nextPageToken: pageToken } = answer);
    if (!pageToken) {
      break;
    }
  }
  return { instances, isComplete: !pageToken, epochOrdinal };
}
