// SPDX-License-Identifier: Apache-2.0
/** Maintenance of hosts, services and instances. */
import { shortName } from '../base/text.js';
import { read, write } from './api.js';
/** @import { Maintenance, Scope } from '../types.js' */

/** @type {(pageSize: number) => Promise<{entries: {maintenance: Maintenance, instances: number, mayChange: boolean}[], nextPageToken: string}>} */
export const listMaintenance = (pageSize) => read('v1/maintenance', { pageSize });

/** @typedef {{instances: number, services: number, emptied: string[], emptiedTotal: number, otherNames?: string[]}} Preview */

/** @type {(scope: Scope) => Promise<Preview>} */
export const previewMaintenance = (scope) => read('v1/maintenance/preview', scope);

/** @type {(scope: Scope, reason: string, durationMillis: number, guard: object) => Promise<unknown>} */
export const startMaintenance = (scope, reason, durationMillis, guard) =>
  write('POST', 'v1/maintenance/start', { ...scope, reason, durationMillis, ...guard });

/** @param {Scope} scope */
export const endMaintenance = ({ host, namespace, service, id }) =>
  write('POST', 'v1/maintenance/end', { host, namespace, service, id });

/**
 * "host 10.0.0.1", "service orders" or "instance orders/orders-1".
 * @param {Scope} scope
 */
export function subjectOf({ host, namespace = '', service = '', id }) {
  if (host) {
    return `host ${host}`;
  }
  return id ? `instance ${shortName(namespace, service, id)}` : `service ${shortName(namespace, service)}`;
}

/**
 * Keepers, checkers and locks work on during maintenance.
 * @param {Scope} scope
 */
export const isExempt = ({ namespace = '' }) => ['muster', 'locks'].includes(namespace);
