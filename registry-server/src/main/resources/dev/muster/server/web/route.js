// SPDX-License-Identifier: Apache-2.0
/** The address of a view is the part of the URL behind "#", for example #/services/default/orders?at=12. */
import { query } from './api.js';

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export function currentRoute() {
  const [, address, parameters] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash);
  const segments = address.split('/').filter(Boolean).map(decode);
  return {
    // As in the API, a service without a namespace belongs to the default one.
    segments: segments[0] === 'services' && segments.length === 2 ? ['services', 'default', segments[1]] : segments,
    parameters: Object.fromEntries(new URLSearchParams(parameters)),
  };
}

export const link = (segments, parameters = {}) =>
  `#/${segments.map(encodeURIComponent).join('/')}${query(parameters)}`;

/** Changes parameters of the current view without a new entry in the history. */
export function setParameters(changes) {
  const { segments, parameters } = currentRoute();
  history.replaceState(null, '', link(segments, { ...parameters, ...changes }));
  dispatchEvent(new HashChangeEvent('hashchange'));
}

/** The console of the node with this client address. Its HTTP port is the second one after the client port. */
export function consoleAt(address) {
  const colon = address.lastIndexOf(':');
  return `${location.protocol}//${address.slice(0, colon)}:${Number(address.slice(colon + 1)) + 2}/${location.hash}`;
}

/** Whether a reverse proxy serves this page, because no node has its port. The browser may not reach the nodes then. */
export const isProxied = (nodes) => !nodes.some(({ address }) => new URL(consoleAt(address)).port === location.port);
