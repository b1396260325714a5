// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { once, setMaxListeners } from 'node:events';
import { hostname } from 'node:os';
import { checkTime } from './arguments.js';
import { MusterError, toMusterError } from './errors.js';
import { now, pauseUntil } from './time.js';

/** @import { LockOptions } from '../index.js' */
/** @import { Task } from './task.js' */
/** @import { Answer, Json } from './transport.js' */

/** A wait consists of calls of this length, so that a node that hangs is noticed. */
const POLL = 2000;

export class Lock {
  /** @type {NodeJS.Timeout | undefined} */ #timer;
  #task;
  #path;
  #ttl;
  #contender = randomUUID();
  #token = 0n;
  #handle = '';
  /** Of the last attempt to acquire or renew. */
  #sentAt = -Infinity;
  #validUntil = Infinity;
  #ended = new AbortController();

  /**
   * @param {Task} task
   * @param {string} path
   * @param {LockOptions} options
   */
  constructor(task, path, { wait = 0, ttl = 15_000 }) {
    this.#task = task;
    this.#path = path;
    this.#ttl = checkTime('ttl', ttl, 1000);
    const end = now() + checkTime('wait', wait, 0, Infinity);
    setMaxListeners(Infinity, this.#ended.signal); // Any number of calls may run under one lock.
    task.signal.addEventListener('abort', () => this.#end(task.signal.reason));
    task.start(
      () => this.#run(end),
      () => this.#cleanUp(),
    );
  }

  get token() {
    return this.#token;
  }

  get remaining() {
    return this.signal.aborted ? 0 : Math.max(0, this.#validUntil - now());
  }

  get held() {
    return !this.signal.aborted;
  }

  get signal() {
    if (now() >= this.#validUntil) this.#lose(); // The timer is late if the event loop is blocked.
    return this.#ended.signal;
  }

  release() {
    void this.signal; // Reports a loss that the timer has not noticed yet.
    return this.#task.close();
  }

  [Symbol.asyncDispose]() {
    return this.release();
  }

  /** @param {number} end */
  async #run(end) {
    const task = this.#task;
    if (!this.#handle) {
      try {
        await this.#take(end);
      } catch (error) {
        throw toMusterError(error); // The caller waits, so it learns of each failure.
      }
    }
    // The validity counts from the sending, so the pause does, too.
    while (await pauseUntil(this.#sentAt + Math.min(2500, this.#ttl / 6), this.signal)) {
      const sentAt = now();
      try {
        this.#extend(await this.#call('renew', { handle: this.#handle }, this.remaining));
        task.problem = undefined;
      } catch (error) {
        task.problem = toMusterError(error);
        if (task.problem.code === 'NOT_FOUND') this.#lose();
      }
      this.#sentAt = sentAt;
    }
    if (!task.signal.aborted) await once(task.signal, 'abort'); // Only the holder knows when its work has ended.
  }

  /** @param {number} end */
  async #take(end) {
    const task = this.#task;
    const grant = await this.#acquire(end);
    this.#token = BigInt(grant.body.token);
    this.#sentAt = grant.sentAt;
    this.#extend(grant);
    // Work that began while the loop reads its sockets could block twice, there and in setImmediate, before any timer.
    setImmediate(() => task.settle());
    // The work may still run when the client closes, so the lock is then lost, and not released.
    task.abandon = async () => (task.signal.aborted ? task.done : this.#lose('the client is closed'));
    this.#handle = grant.body.handle;
  }

  /** @param {number} end */
  async #acquire(end) {
    const deadline = Math.max(end + POLL, now() + this.#task.transport.timeout);
    const request = { contender: this.#contender, ttlMillis: this.#ttl, owner: `${process.pid}@${hostname()}` };
    for (;;) {
      const waitMillis = Math.round(Math.min(POLL, Math.max(0, end - now())));
      const keepPlace = waitMillis === POLL;
      try {
        const grant = await this.#call('acquire', { ...request, waitMillis, keepPlace }, deadline - now());
        if (this.#validity(grant) - now() > this.#ttl / 3) return grant; // The same request renews a late grant.
      } catch (error) {
        if (toMusterError(error).code !== 'CONFLICT' || !keepPlace) throw error;
      }
    }
  }

  async #cleanUp() {
    // The contender also covers a grant whose answer has not arrived.
    const options = { body: { contender: this.#contender }, timeout: this.#task.closingTime };
    try {
      await this.#task.transport.call('POST', `${this.#path}/release`, { ...options, lane: 'locks' });
    } catch (error) {
      if (this.#token || toMusterError(error).code === 'INTERNAL') throw error;
    }
  }

  /**
   * @param {string} verb
   * @param {Json} body
   * @param {number} timeout
   */
  #call(verb, body, timeout) {
    const patience = Math.min(1000, this.#ttl / 10);
    const options = { body, timeout, patience, wait: body.waitMillis, signal: this.signal };
    return this.#task.transport.call('POST', `${this.#path}/${verb}`, { ...options, lane: 'locks' });
  }

  /** @param {Answer} answer */
  #validity({ body, sentAt }) {
    return sentAt + body.validMillis - this.#ttl / 3;
  }

  /** @param {Answer} answer */
  #extend(answer) {
    if (!this.held) return;
    const validUntil = this.#validity(answer);
    const timer = setTimeout(() => this.#lose(), Math.max(0, validUntil - now())); // If this fails, the old one stays.
    clearTimeout(this.#timer);
    this.#timer = timer;
    this.#validUntil = validUntil;
  }

  #lose(why = this.#task.problem?.message ?? 'no node has renewed it in time') {
    if (this.#ended.signal.aborted) return;
    const loss = new MusterError('LOCK_LOST', `the ${this.#task.name} is lost: ${why}`);
    this.#end(loss);
    this.#task.transport.logger.warn(loss.message);
  }

  /** @param {MusterError} reason */
  #end(reason) {
    clearTimeout(this.#timer);
    this.#ended.abort(reason);
  }
}
