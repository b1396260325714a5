// SPDX-License-Identifier: Apache-2.0
/** Calls the JSON API of the node that serves this page. URLs are relative to the page, which can be below a path of a proxy. */
import { adjustClock, now } from '../base/clock.js';
import { query } from '../base/route.js';
/** @import { Outcome, Query } from '../types.js' */

const TOKEN = 'muster-token';
const TIMEOUT_MILLIS = 10_000;

/** The token of the user. Forgotten when the tab is closed. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN),
  /** @param {string} value */
  set: (value) => sessionStorage.setItem(TOKEN, value),
};

/**
 * What replaces the hints that are meant for programs, by HTTP status.
 * @type {Record<number, string>}
 */
const HINTS = {
  400: '',
  401: 'sign in with a valid token',
  501: 'upgrade all nodes, and raise the feature level with "muster upgrade finish"',
  503: 'try again when the nodes serve',
  504: 'look at the page again when the nodes serve',
};

/** The console says itself that nothing was changed, and when to try again. */
const SAID_BY_CONSOLE = /(; nothing was executed)?; try again$/;

/** An error of the API. */
export class ApiError extends Error {
  /**
   * @param {number} status 0 if the node does not answer
   * @param {{message: string, hint?: string, code?: string}} body without a code, it does not come from a node
   */
  constructor(status, { message, hint = '', code }) {
    super(message.replace(status === 503 && hint ? SAID_BY_CONSOLE : ', or send it again in its session', ''));
    this.status = status;
    this.hint = hint && (HINTS[status] ?? hint);
    this.needsToken = status === 401 || (status === 403 && !token.get());
    /** Whether it is certain that nothing was executed. */
    this.isRefusal = (status >= 400 && status < 500) || (Boolean(code) && [501, 503].includes(status));
  }
}

/** The revision of the last write of this page. Later reads include it. */
let written = 0;

/**
 * Encodes the values in a path: path`v1/services/${name}`.
 * @param {TemplateStringsArray} parts
 * @param {string[]} values
 */
export const path = (parts, ...values) => String.raw({ raw: parts }, ...values.map(encodeURIComponent));

/** @returns {never} */
function noAnswer() {
  throw new ApiError(0, { message: 'The node does not answer.' });
}

/**
 * Sends a request, and fails with an {@link ApiError} unless it succeeds.
 * @param {string} method
 * @param {string} url
 * @param {{headers?: Record<string, string>, body?: string, signal?: AbortSignal}} options
 */
export async function send(method, url, { headers = {}, body, signal = AbortSignal.timeout(TIMEOUT_MILLIS) } = {}) {
  const all = token.get() ? { ...headers, authorization: `Bearer ${token.get()}` } : headers;
  const sentAt = now();
  const response = await fetch(url, { method, headers: all, body, signal, cache: 'no-store' }).catch(noAnswer);
  if (!response.ok) {
    const error = await response.json().catch(() => ({}));
    throw new ApiError(response.status, { message: `HTTP status ${response.status}`, ...error });
  }
  adjustClock(response.headers.get('date'), sentAt);
  return response;
}

/**
 * @param {string} url
 * @param {Query} parameters
 */
export async function get(url, parameters = {}, timeoutMillis = TIMEOUT_MILLIS) {
  const response = await send('GET', url + query(parameters), { signal: AbortSignal.timeout(timeoutMillis) });
  return response.json().catch(noAnswer);
}

/**
 * Reads the state of this node, which also works without a leader. The result includes the writes of this page.
 * @param {string} url
 * @param {Query} parameters
 */
export async function read(url, parameters = {}) {
  try {
    return await get(url, { ...parameters, consistency: 'local', minRevision: written || undefined });
  } catch (error) {
    // A restored registry may never reach this revision.
    written = 0;
    throw error;
  }
}

/**
 * Browsers and proxies repeat a request whose connection breaks. Without a key, a change that has worked would then be refused.
 * @type {(method: string, url: string, body: string) => Promise<Response>}
 */
function sendOnce(method, url, body) {
  const key = crypto.getRandomValues(new Uint32Array(4)).join('-');
  return send(method, url, { headers: { 'content-type': 'application/json', 'idempotency-key': key }, body });
}

/**
 * Changes something. Then all data on the page is read again.
 * @param {string} method
 * @param {string} url
 */
export async function write(method, url, body = {}) {
  try {
    const result = await (await sendOnce(method, url, JSON.stringify(body))).json().catch(noAnswer);
    written = Math.max(written, result.revision ?? 0);
    return result;
  } finally {
    dispatchEvent(new Event('written'));
  }
}

/**
 * Turns a failure into a value, for data without which the rest of a page is still of use.
 * @template T
 * @param {Promise<T>} promise
 * @returns {Promise<Outcome<T>>}
 */
export const attempt = (promise) =>
  promise.then(
    (value) => ({ value }),
    (error) => ({ error }),
  );
