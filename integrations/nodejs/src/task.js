// SPDX-License-Identifier: Apache-2.0
import { inspect } from 'node:util';
import { MusterError, toMusterError } from './errors.js';

/** @import { EventEmitter } from 'node:events' */
/** @import { Transport } from './transport.js' */

/** Work in the background, which also cleans up. Callers only wait, so they can be aborted at any point. */
export class Task {
  /** @type {MusterError | undefined} */ problem;
  /** @type {{ error?: MusterError } | undefined} */ outcome;
  /** @type {Set<(error?: unknown) => void>} */ #waiters = new Set();
  #stop = new AbortController();
  signal = this.#stop.signal;
  done = Promise.resolve();
  /** Whether a write may have been executed before the first success. */
  uncertain = false;

  /**
   * @param {Transport} transport
   * @param {string} name
   */
  constructor(transport, name) {
    this.transport = transport;
    this.name = name;
  }

  /**
   * @param {() => Promise<void>} run works until the signal aborts, and calls `settle` at the first success
   * @param {() => Promise<void>} [cleanUp]
   */
  start(run, cleanUp) {
    this.done = run()
      .catch((error) => this.#endWith(error))
      .then(cleanUp)
      .catch((error) => this.transport.logger.warn(`the ${this.name} is left to expire: ${error.message}`));
  }

  /** @param {unknown} error */
  #endWith(error) {
    const problem = toMusterError(error);
    if (!this.signal.aborted) this.problem = problem;
    if (problem !== error) this.transport.logger.warn(`the ${this.name} has ended: ${inspect(error)}`);
    this.settle(problem);
  }

  close() {
    this.#stop.abort(new MusterError('CANCELLED', `the ${this.name} is closed`));
    this.settle(this.signal.reason);
    return this.done;
  }

  /** What happens when the client closes. */
  abandon = () => this.close();

  #timeoutError() {
    const message = `the ${this.name} is not confirmed: ${this.problem?.message ?? this.transport.lastFailure}`;
    return new MusterError(this.uncertain ? 'UNKNOWN_OUTCOME' : (this.problem?.code ?? 'UNAVAILABLE'), message);
  }

  /** @param {MusterError} [error] */
  settle(error) {
    this.outcome ??= { error };
    for (const waiter of this.#waiters) waiter(error);
  }

  /**
   * Waits for the first success.
   * @param {AbortSignal} [signal]
   * @returns {Promise<void>}
   */
  ready(signal, timeout = this.transport.timeout) {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const timer = timeout < Infinity ? setTimeout(() => finish(this.#timeoutError()), timeout) : undefined;
      const abort = () => finish(signal?.reason);
      /** @param {unknown} error */
      const finish = (error) => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', abort);
        this.#waiters.delete(finish);
        if (error === undefined) resolve();
        else reject(error);
      };
      signal?.addEventListener('abort', abort);
      this.#waiters.add(finish);
      if (this.outcome) finish(this.outcome.error);
    });
  }

  /**
   * Like `ready`, but ends the work if the wait fails.
   * @param {AbortSignal} [signal]
   * @param {number} [timeout]
   */
  async readyOrClose(signal, timeout) {
    try {
      await this.ready(signal, timeout);
    } catch (error) {
      void this.close();
      throw error;
    }
  }

  /** @param {MusterError} [problem] */
  report(problem) {
    const { logger } = this.transport;
    if (problem && problem.code !== this.problem?.code) logger.warn(`the ${this.name} fails: ${problem.message}`);
    if (!problem && this.problem) logger.info(`the ${this.name} works again`);
    this.problem = problem;
  }

  /**
   * Emits an event. A listener that throws or rejects affects neither the work nor other listeners.
   * @param {EventEmitter<any>} emitter
   * @param {string} event
   * @param {unknown} value
   */
  publish(emitter, event, value) {
    for (const listener of emitter.rawListeners(event)) {
      new Promise((resolve) => resolve(Reflect.apply(listener, emitter, [value]))).catch((error) =>
        this.transport.logger.warn(`a listener of the ${this.name} has failed: ${inspect(error)}`),
      );
    }
  }
}
