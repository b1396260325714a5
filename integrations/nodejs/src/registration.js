// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { checkTime } from './arguments.js';
import { toMusterError } from './errors.js';
import { writeInstance } from './instance.js';
import { ROUND, backoff, now, pause, pauseUntil } from './time.js';
import { path } from './transport.js';

/** @import { InstanceInit, RegistrationOptions, State } from '../index.js' */
/** @import { Task } from './task.js' */
/** @import { Json } from './transport.js' */

const PERMANENT = new Set(['INVALID', 'UNSUPPORTED', 'PERMISSION_DENIED']);
const GONE = new Set(['LEASE_UNKNOWN', 'NOT_FOUND', 'CONFLICT', 'FENCED']);

/** @extends {EventEmitter<{ state: [State] }>} */
export class Registration extends EventEmitter {
  /** @type {State} */ #state = 'registering';
  #task;
  #path;
  #lookup;
  #instance;
  #ttl;
  #drain;
  #cleaning = false;
  #epoch = ''; // Lease and incarnation have a meaning only in this epoch.
  #lease = 0;
  #incarnation = 0;
  #key = randomUUID();

  /**
   * @param {Task} task
   * @param {string} namespace
   * @param {InstanceInit} instance
   * @param {RegistrationOptions} options
   */
  constructor(task, namespace, instance, { ttl = 10_000, drain = 2000 }) {
    super();
    const { service, id } = instance;
    this.#instance = writeInstance(instance);
    this.#task = task;
    this.#path = path`/v1/services/${service}/${id}?namespace=${namespace}`;
    this.#lookup = path`/v1/services/${service}?id=${id}&namespace=${namespace}&all=true`;
    this.#ttl = checkTime('ttl', ttl, 1000);
    this.#drain = checkTime('drain', drain, 0);
    task.start(
      () => this.#run(),
      () => this.#cleanUp(),
    );
  }

  get state() {
    return this.#state;
  }

  get problem() {
    return this.#task.problem;
  }

  close() {
    return this.#task.close();
  }

  /** Closes without a drain, for a server that accepts no calls any more. */
  withdraw() {
    this.#drain = 0;
    return this.close();
  }

  /**
   * Registers as the same process as a closed registration, which keeps what operators have set, and fences nobody.
   * @param {Registration} closed
   */
  succeed(closed) {
    this.#epoch = closed.#epoch;
    this.#incarnation = closed.#incarnation;
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  async #run() {
    const task = this.#task;
    await pause(0); // The caller adds its listeners first.
    for (let due = 0, failures = 0; await pauseUntil(due, task.signal); ) {
      const sentAt = now();
      try {
        if (!(await this.#isListed(await this.#renew()))) {
          this.#setState('registering');
          await this.#register();
        }
        this.#key = randomUUID();
        task.report();
        this.#setState('registered');
        task.settle();
        failures = 0;
        due = sentAt + this.#ttl / (3 + Math.random());
      } catch (thrown) {
        if (task.signal.aborted) return;
        const error = toMusterError(thrown);
        task.report(error);
        if (error.code === 'FENCED' || (PERMANENT.has(error.code) && !task.outcome)) {
          this.#setState(error.code === 'FENCED' ? 'fenced' : 'refused');
          throw error;
        }
        this.#setState('registering');
        due = now() + backoff(++failures, Math.min(2000, this.#ttl / 6));
      }
    }
  }

  /** Returns undefined if there is no lease any more. */
  async #renew() {
    if (!this.#lease) return undefined;
    try {
      const renewal = await this.#call('POST', `/v1/leases/${this.#lease}/keep-alive`);
      if (renewal.epochId === this.#epoch) return renewal;
    } catch (error) {
      if (toMusterError(error).code !== 'LEASE_UNKNOWN') throw error;
    }
    this.#lease = 0;
    return undefined;
  }

  /** @param {Json} [renewal] */
  async #isListed(renewal) {
    if (!renewal || !this.#incarnation) return false;
    if ('instances' in renewal) return renewal.instances > 0;
    // Nodes before 0.4.0 do not count.
    const { instances } = await this.#call('GET', this.#lookup);
    return instances[0]?.lease === this.#lease;
  }

  async #register() {
    if (!this.#lease) {
      const { epochId, lease } = await this.#call('POST', '/v1/leases', { ttlMillis: this.#ttl });
      if (epochId !== this.#epoch) this.#incarnation = 0;
      this.#epoch = epochId;
      this.#lease = lease;
      this.#key = randomUUID();
    }
    this.#task.uncertain = true;
    // The key lasts until a success. Otherwise a delayed attempt would count as a newer process, and fence this one.
    const request = { ...this.#instance, lease: this.#lease, supersedes: this.#incarnation };
    this.#incarnation = (await this.#call('PUT', this.#path, request, this.#key)).incarnation;
  }

  async #cleanUp() {
    this.#cleaning = true;
    const isOpen = this.#state === 'registering' || this.#state === 'registered';
    const drain = isOpen && this.#task.uncertain ? this.#drain : 0;
    let end = now() + drain;
    try {
      // After a restore, the number of the lease can belong to another process. The renewal tells.
      const hasDrained = (await this.#renew()) && drain && (await this.#giveNotice());
      if (this.#lease) await this.#call('DELETE', `/v1/leases/${this.#lease}`);
      if (!hasDrained) end = now() + drain; // The removal is the notice, as for a registration whose answer was lost.
    } catch (error) {
      if (!GONE.has(toMusterError(error).code)) throw error;
    } finally {
      await pauseUntil(end);
      if (isOpen) this.#setState('closed');
    }
  }

  /** Returns false if the instance is not listed with the known incarnation. */
  async #giveNotice() {
    if (!this.#incarnation) return false;
    let sentAt = now();
    try {
      await this.#call('PATCH', this.#path, { status: 'draining', incarnation: this.#incarnation });
    } catch (error) {
      if (GONE.has(toMusterError(error).code)) return false;
      throw error;
    }
    const end = now() + this.#drain;
    while (now() < end) {
      await pauseUntil(Math.min(end, sentAt + this.#ttl / 3));
      sentAt = now();
      await this.#renew();
    }
    return true;
  }

  /**
   * @param {string} method
   * @param {string} target
   * @param {Json} [body]
   * @param {string} [key]
   */
  async #call(method, target, body, key) {
    const patience = Math.min(1000, this.#ttl / 10);
    const signal = this.#cleaning ? undefined : this.#task.signal;
    const lane = this.#lease ? 'leases' : 'calls'; // A lease that runs does not wait behind new ones.
    const { transport } = this.#task;
    return (await transport.call(method, target, { body, key, timeout: ROUND, patience, signal, lane })).body;
  }

  /** @param {State} state */
  #setState(state) {
    if (state === this.#state) return;
    this.#state = state;
    this.#task.transport.logger.info(`the ${this.#task.name} is now ${state}`);
    this.#task.publish(this, 'state', state);
  }
}
