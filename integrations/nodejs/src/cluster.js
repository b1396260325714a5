// SPDX-License-Identifier: Apache-2.0
// The two sides of node:cluster. They exchange messages of the form { muster: word }.
import cluster from 'node:cluster';
import { once } from 'node:events';
import { POLL, ROUND, now, pause } from './time.js';

/** @import { Worker } from 'node:cluster' */
/** @import { Logger } from '../index.js' */
/** @import { Host } from './serve.js' */

/** The time that one side gets to act before the other one, when both have the same signal or limit. */
const HEAD_START = 1000;

/** The longest time for the calls to the registry around a drain. */
const DRAIN_CALLS = 4 * ROUND;

const QUESTIONS = 5;

const workers = () => /** @type {Worker[]} */ (Object.values(cluster.workers ?? {}));

/** The other side may have ended. */
const ignore = () => {};

/**
 * @param {AbortSignal} stopping
 * @param {Logger} logger
 * @returns {Host}
 */
export function primaryHost(stopping, logger) {
  /** @type {WeakSet<Worker>} */ const closed = new WeakSet();
  /** @param {Worker} worker */
  const tell = (worker) => worker.send({ muster: stopping.aborted ? 'draining' : 'serving' }, ignore);
  /** @type {(worker: Worker, message: unknown) => void} */
  const hear = (worker, message) => {
    if (Object(message).muster === 'closed') closed.add(worker);
    if (Object(message).muster !== 'listening') return;
    closed.delete(worker);
    tell(worker);
  };
  cluster.on('message', hear);
  stopping.addEventListener('abort', () => workers().forEach(tell));
  const listens = () =>
    workers().some((one) => Object(one).state === 'listening' && !one.exitedAfterDisconnect && !closed.has(one));

  return {
    started: async (signal) => listens() || once(cluster, 'listening', { signal }),
    listens,
    resumes: true,
    async close(grace, hurry) {
      const ended = new AbortController();
      const end = () => ended.abort();
      cluster.disconnect(end);
      hurry.addEventListener('abort', end);
      if (!hurry.aborted) await pause(grace + HEAD_START, ended.signal);
      for (const { process } of workers().filter((worker) => worker.isConnected())) {
        logger.warn(`the primary kills the worker ${process.pid}, which still has connections (see the option grace)`);
        process.kill('SIGKILL');
      }
    },
    dispose: () => cluster.off('message', hear),
  };
}

/** What a worker without an instance knows about its primary. */
export class Primary {
  /** @type {unknown} */ #word;
  #logger;
  /** @param {unknown} message */
  #hear = (message) => (this.#word = Object(message).muster ?? this.#word);

  /** @param {Logger} logger */
  constructor(logger) {
    this.#logger = logger;
    process.on('message', this.#hear);
  }

  /**
   * Warns if the primary does not answer, because then nobody registers the server.
   * @param {AbortSignal} signal
   */
  async greet(signal) {
    for (let asked = 0; asked < QUESTIONS; asked++) {
      this.tell('listening');
      if (!(await pause(HEAD_START, signal)) || this.#word) return;
    }
    this.#logger.warn(
      'the server is not registered: its primary has not called serve (expected: serve(cluster, instance) in the ' +
        'primary; under a process manager such as PM2, serve(server, instance) in each worker)',
    );
  }

  /**
   * Waits until a primary that drains has closed the server of this worker.
   * @param {Host} host
   * @param {number} drain
   */
  async drained(host, drain) {
    const end = now() + HEAD_START + drain;
    while (host.listens() && now() < end + (this.#word === 'draining' ? DRAIN_CALLS : 0)) await pause(POLL);
    if (host.listens() && this.#word === 'draining') this.#logger.warn('the worker closes, although its primary still drains');
  }

  /** @param {'listening' | 'closed'} word */
  tell(word) {
    cluster.worker?.send({ muster: word }, ignore);
  }

  dispose() {
    process.off('message', this.#hear);
  }
}
