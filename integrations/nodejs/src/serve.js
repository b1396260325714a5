// SPDX-License-Identifier: Apache-2.0
import cluster from 'node:cluster';
import { once } from 'node:events';
import { Server } from 'node:net';
import { checkKeys, checkTime } from './arguments.js';
import { writeInstance } from './instance.js';
import { pause } from './time.js';
import { path } from './transport.js';

/** @import { Client, InstanceInit, Registration } from '../index.js' */

/**
 * What `serve` needs of a server.
 * @typedef {object} Host
 * @property {(signal: AbortSignal) => Promise<unknown>} listening resolves when it accepts calls
 * @property {(listener: () => void) => void} onClose also if somebody else closes it
 * @property {() => Promise<unknown>} close resolves when the last call has ended
 */

/** The time that a primary gets to begin its drain, when its workers have received the same signal. */
const HEAD_START = 1000;

/**
 * Lists a server while it accepts calls, and drains it before its port closes. Documented in index.d.ts.
 * @param {Client} client
 * @param {Parameters<Client['serve']>} parameters
 */
export async function serve(client, ...[server, instance, options = {}]) {
  checkKeys('options', options, ['ttl', 'drain', 'signal']);
  const { ttl = 10_000, drain = 2000, signal } = options;
  checkTime('ttl', ttl, 1000);
  checkTime('drain', drain, 0);
  const host = hostOf(server);
  if (instance) {
    writeInstance(instance);
    void path`${instance.service}/${instance.id}`;
  } else if (!cluster.isWorker) {
    throw new TypeError('instance: missing (expected: only a worker whose primary has registered leaves it out)');
  }
  signal?.throwIfAborted();

  const stopping = new AbortController();
  const stop = () => stopping.abort();
  const stopped = once(stopping.signal, 'abort');
  // A second Ctrl-C does not wait. A second SIGTERM is normal: systemd sends one, and a primary another.
  process.on('SIGTERM', stop).once('SIGINT', stop);
  signal?.addEventListener('abort', stop);
  let closed = false;
  host.onClose(() => {
    closed = true;
    stop();
  });
  /** @type {Registration | undefined} */ let registration;
  try {
    await Promise.race([host.listening(stopping.signal), stopped]);
    if (instance && !stopping.signal.aborted) {
      const id = cluster.isWorker ? `${instance.id}-${process.pid}` : instance.id; // Equal ids fence each other.
      registration = client.announce({ ...instance, id }, { ttl, drain });
      registration.on('state', (state) => state === 'fenced' && stop());
    }
    await stopped;
    await registration?.close();
    if (!closed) {
      if (!instance) await pause(HEAD_START + drain);
      if (registration?.state === 'fenced') await pause(drain);
      await host.close();
      if (cluster.isWorker) process.channel?.unref(); // It would keep the worker alive.
    }
  } finally {
    stop();
    process.off('SIGTERM', stop).off('SIGINT', stop);
    signal?.removeEventListener('abort', stop);
  }
  if (registration?.state === 'fenced') throw registration.problem;
  signal?.throwIfAborted();
}

/**
 * @param {unknown} server
 * @returns {Host}
 */
function hostOf(server) {
  if (server instanceof Server) {
    return {
      listening: async (signal) => server.listening || once(server, 'listening', { signal }),
      onClose: (listener) => server.once('close', listener),
      close: () => new Promise((resolve) => server.close(resolve)),
    };
  }
  if (server === cluster && cluster.isPrimary) {
    const listens = () => Object.values(cluster.workers ?? {}).some((one) => Object(one).state === 'listening');
    return {
      listening: async (signal) => listens() || once(cluster, 'listening', { signal }),
      onClose: () => {},
      close: () => new Promise((resolve) => cluster.disconnect(() => resolve(undefined))),
    };
  }
  throw new TypeError('server: wrong type (expected: a server of node:net or node:http, or node:cluster in the primary)');
}
