// SPDX-License-Identifier: Apache-2.0
import cluster from 'node:cluster';
import { once } from 'node:events';
import { Server } from 'node:net';
import { checkKeys, checkTime } from './arguments.js';
import { Primary, primaryHost } from './cluster.js';
import { writeInstance } from './instance.js';
import { serverHost } from './server.js';
import { POLL, now, pause } from './time.js';
import { path } from './transport.js';

/** @import { Client, Logger } from '../index.js' */
/** @import { Registration } from './registration.js' */

/**
 * What `serve` needs of a server.
 * @typedef {object} Host
 * @property {(signal: AbortSignal) => Promise<unknown>} started resolves when it first accepts calls
 * @property {() => boolean} listens
 * @property {boolean} resumes whether it may listen again after it has stopped to
 * @property {(grace: number, hurry: AbortSignal) => Promise<void>} close waits for the calls, and cuts those that remain
 * @property {() => void} dispose
 */

/** A SIGTERM this soon after another is a copy: systemd sends one to each process, and a parent passes its own on. */
const ECHO = 1000;

/** A caller whose node hangs needs about 3 s to move its view to another node. */
const DRAIN = 4000;

/**
 * Lists a server while it accepts calls, and drains it before its port closes. Documented in index.d.ts.
 * @param {Client} client
 * @param {Logger} logger
 * @param {Parameters<Client['serve']>} parameters
 */
export async function serve(client, logger, ...[server, instance, options = {}]) {
  checkKeys('options', options, ['ttl', 'drain', 'grace', 'signal']);
  const { ttl = 10_000, drain = DRAIN, grace = 10_000, signal } = options;
  checkTime('ttl', ttl, 1000);
  checkTime('drain', drain, 0);
  checkTime('grace', grace, 0);
  if (!(server instanceof Server || (server === cluster && cluster.isPrimary))) {
    throw new TypeError('server: wrong type (expected: a server of node:net or node:http, or node:cluster in the primary)');
  }
  if (instance) {
    writeInstance(instance);
    void path`${instance.service}/${instance.id}`;
  } else if (!cluster.isWorker) {
    throw new TypeError('instance: missing (expected: only a worker whose primary has registered leaves it out)');
  }
  signal?.throwIfAborted();

  const stopping = new AbortController();
  const hurry = new AbortController();
  const stop = () => stopping.abort();
  let terminatedAt = Infinity;
  const terminate = () => {
    if (now() > terminatedAt + ECHO && !cluster.isWorker) hurry.abort(); // A primary may pass its own on much later.
    terminatedAt = Math.min(terminatedAt, now());
    stop();
  };
  process.on('SIGTERM', terminate).once('SIGINT', stop); // A second Ctrl-C ends the process.
  signal?.addEventListener('abort', stop);
  const host = server instanceof Server ? serverHost(server, logger) : primaryHost(stopping.signal, logger);
  if (server instanceof Server) server.once('close', stop);
  const primary = instance ? undefined : new Primary(logger);
  /** @type {Registration | undefined} */ let registration;
  /** @type {Registration | undefined} */ let withdrawn;
  try {
    await Promise.race([host.started(stopping.signal), once(stopping.signal, 'abort')]);
    const hasListened = host.listens();
    void primary?.greet(stopping.signal);
    while (!stopping.signal.aborted && (host.listens() || host.resumes)) {
      if (instance && !registration && host.listens()) {
        const own = cluster.isWorker ? ofWorker(instance) : instance;
        registration = /** @type {Registration} */ (client.announce(own, { ttl, drain }));
        if (withdrawn) registration.succeed(withdrawn);
        registration.on('state', (state) => state === 'fenced' && stop());
      } else if (registration && !host.listens()) {
        logger.warn('no worker listens, so the instance is removed until one does');
        await registration.withdraw();
        withdrawn = registration;
        if (registration.state !== 'fenced') registration = undefined;
      }
      await pause(POLL, stopping.signal);
    }
    stop();
    await registration?.close();
    await primary?.drained(host, drain);
    if (registration?.state === 'fenced' && host.listens()) await pause(drain);
    primary?.tell('closed');
    const closesItself = host.listens() || !hasListened;
    await host.close(grace, hurry.signal);
    if (cluster.isWorker && closesItself) process.channel?.unref(); // It would keep the worker alive.
  } finally {
    stop();
    host.dispose();
    primary?.dispose();
    process.off('SIGTERM', terminate).off('SIGINT', stop);
    signal?.removeEventListener('abort', stop);
  }
  if (registration?.state === 'fenced') throw registration.problem;
  signal?.throwIfAborted();
}

/**
 * Equal ids fence each other, so a worker has its own. Maintenance finds it by the metadata.
 * @template {{id: string, metadata?: Record<string, string>}} T
 * @param {T} instance
 */
function ofWorker(instance) {
  const metadata = { ...instance.metadata, 'muster.worker-of': instance.id };
  return { ...instance, id: `${instance.id}-${process.pid}`, metadata };
}
