// SPDX-License-Identifier: Apache-2.0
/** The address of a view is the part of the URL behind "#", for example #/services/default/orders?at=12. */
/** @import { Member, Query, Route } from '../types.js' */

/** The value of the parameter `show` for all that is in trouble. */
export const TROUBLE = 'down,degraded';

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** @returns {Route} */
export function currentRoute() {
  const [, address = '', parameters] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  const segments = address.split('/').filter(Boolean).map(decode);
  return {
    // As in the API, a service without a namespace belongs to the default one.
    segments: segments[0] === 'services' && segments.length === 2 ? ['services', 'default', segments[1]] : segments,
    parameters: Object.fromEntries(new URLSearchParams(parameters)),
  };
}

/**
 * Writes parameters as a query. Leaves out those without a value.
 * @param {Query} parameters
 */
export function query(parameters) {
  const set = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '' && value !== false);
  return set.length ? `?${new URLSearchParams(set.map(([name, value]) => [name, String(value)]))}` : '';
}

/**
 * @param {string[]} segments
 * @param {Query} parameters
 */
export const link = (segments, parameters = {}) =>
  `#/${segments.map(encodeURIComponent).join('/')}${query(parameters)}`;

/**
 * Changes parameters of the current view. Back undoes that only if it `isStep`.
 * @param {Query} changes
 */
export function setParameters(changes, { isStep = false } = {}) {
  const { segments, parameters } = currentRoute();
  const url = link(segments, { ...parameters, ...changes });
  if (isStep) {
    history.pushState(null, '', url);
  } else {
    history.replaceState(history.state, '', url);
  }
  // Later, because the caller may run while the page is being drawn.
  queueMicrotask(() => dispatchEvent(new Event('parameters')));
}

/**
 * The console of the node with this client address. Its HTTP port is the second one after the client port.
 * @param {string} address
 */
export function consoleAt(address) {
  const colon = address.lastIndexOf(':');
  return `${location.protocol}//${address.slice(0, colon)}:${Number(address.slice(colon + 1)) + 2}/${location.hash}`;
}

/**
 * Whether a reverse proxy serves this page, because no node has its port. The browser may not reach the nodes then.
 * @param {Member[]} nodes
 */
export const isProxied = (nodes) => !nodes.some(({ address }) => new URL(consoleAt(address)).port === location.port);
