// SPDX-License-Identifier: Apache-2.0
/** The certificates and tokens of the clients of all nodes that expire within 30 days. */
import { get } from './api.js';
/** @import { ExpiringCredentials } from '../types.js' */

/** Each load asks all nodes, and an expiry changes slowly. */
export const CREDENTIALS_INTERVAL_MILLIS = 30_000;

/** @type {() => Promise<ExpiringCredentials>} */
export const readExpiring = () => get('v1/access/expiring');
