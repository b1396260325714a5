// SPDX-License-Identifier: Apache-2.0
import { path, read } from './api.js';

/**
 * Returns why lookups return each instance of a service or omit it, in the words of the node. An explanation also has the data
 * of the instance, or its last data if it is not registered any more. For a single instance, explanations of its older
 * incarnations follow.
 */
export async function explain({ namespace, service, id = '', at = '' }) {
  const { instances } = await read(path`v1/explain/${service}`, { namespace, id, at });
  return instances;
}
