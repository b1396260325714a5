// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { checkTime } from './arguments.js';
import { MusterError, toMusterError } from './errors.js';
import { writeInstance } from './instance.js';
import { ROUND, backoff, now, pause, pauseUntil } from './time.js';
import { path } from './transport.js';

/** @import { InstanceInit, RegistrationOptions, State } from '../index.js' */
/** @import { Task } from './task.js' */
/** @import { Json } from './transport.js' */

const PERMANENT = new Set(['INVALID', 'UNSUPPORTED', 'PERMISSION_DENIED']);
const GONE = new Set(['LEASE_UNKNOWN', 'NOT_FOUND', 'CONFLICT', 'FENCED']);

/** For a call after the drain. The instance gets no calls any more, and would expire. */
const REMOVAL_TIME = 3000;

/** @extends {EventEmitter<{ state: [State] }>} */
export class Registration extends EventEmitter {
  /** @type {State} */ #state = 'registering';
  #task;
  #path;
  #instance;
  #ttl;
  #drain;
  /** Before the first renewal, the time of the start. */
  #renewedAt = now();
  #cleaningSince = Infinity;
  /** When the instance has left the lists. */
  #noticedAt = Infinity;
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
    this.#ttl = checkTime('ttl', ttl, 1000);
    this.#drain = checkTime('drain', drain, 0);
    task.closingTime += this.#drain;
    task.start(
      () => this.#run(),
      () => this.#cleanUp(),
      () => this.#finish(),
    );
  }

  get state() {
    return this.#state === 'registered' && this.#overdue() ? 'registering' : this.#state;
  }

  get problem() {
    return this.#task.problem ?? this.#overdue();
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

  /** Returns the problem that follows from the clock alone. */
  #overdue() {
    const age = now() - this.#renewedAt;
    if (age <= this.#ttl || !(this.#state === 'registering' || this.#state === 'registered')) return undefined;
    const message = `the ${this.#task.name} has had no renewal for ${Math.round(age)} ms, and may have expired`;
    return new MusterError('UNAVAILABLE', message);
  }

  async #run() {
    const task = this.#task;
    await pause(0); // The caller adds its listeners first.
    for (let due = 0, failures = 0; await pauseUntil(due, task.signal); ) {
      const sentAt = now();
      try {
        if (!this.#isListed(await this.#renew())) {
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
      const { body, sentAt } = await this.#call('POST', `/v1/leases/${this.#lease}/keep-alive`);
      if (body.epochId === this.#epoch) {
        this.#renewedAt = sentAt;
        return body;
      }
    } catch (error) {
      if (toMusterError(error).code !== 'LEASE_UNKNOWN') throw error;
    }
    this.#lease = 0;
    return undefined;
  }

  /** @param {Json} [renewal] */
  #isListed(renewal) {
    return Boolean(this.#incarnation) && renewal?.instances > 0;
  }

  async #register() {
    if (!this.#lease) {
      const { body, sentAt } = await this.#call('POST', '/v1/leases', { ttlMillis: this.#ttl });
      this.#key = randomUUID();
      if (body.epochId !== this.#epoch) this.#incarnation = 0;
      this.#epoch = body.epochId;
      this.#lease = body.lease;
      this.#renewedAt = sentAt;
    }
    this.#task.uncertain = true;
    // The key lasts until a success. Otherwise a delayed attempt would count as a newer process, and fence this one.
    const request = { ...this.#instance, lease: this.#lease, supersedes: this.#incarnation };
    const { body } = await this.#call('PUT', this.#path, request, this.#key);
    this.#key = randomUUID();
    this.#incarnation = body.incarnation;
  }

  async #cleanUp() {
    this.#cleaningSince = Math.min(this.#cleaningSince, now());
    try {
      // After a restore, the number of the lease can belong to another process. The renewal tells.
      if ((await this.#renew()) && this.#drainTime() && (await this.#giveNotice())) await this.#awaitDrain();
      if (this.#lease) await this.#call('DELETE', `/v1/leases/${this.#lease}`);
      // Without an earlier notice the removal is one, as for a registration whose answer was lost.
      this.#noticedAt = Math.min(this.#noticedAt, now());
    } catch (error) {
      if (!GONE.has(toMusterError(error).code)) throw error;
    }
  }

  async #finish() {
    await pauseUntil((this.#noticedAt < Infinity ? this.#noticedAt : this.#cleaningSince) + this.#drainTime());
    if (!this.#hasFailed()) this.#setState('closed');
  }

  #hasFailed() {
    return this.#state === 'fenced' || this.#state === 'refused';
  }

  #drainTime() {
    return this.#task.uncertain && !this.#hasFailed() ? this.#drain : 0;
  }

  /** Returns false if the instance is not listed with the known incarnation. */
  async #giveNotice() {
    if (!this.#incarnation) return false;
    if (this.#noticedAt < Infinity) return true;
    try {
      await this.#call('PATCH', this.#path, { status: 'draining', incarnation: this.#incarnation });
    } catch (error) {
      if (GONE.has(toMusterError(error).code)) return false;
      throw error;
    }
    this.#noticedAt = now();
    return true;
  }

  async #awaitDrain() {
    const end = this.#noticedAt + this.#drain;
    while (this.#lease && now() < end) {
      await pauseUntil(Math.min(end, this.#renewedAt + this.#ttl / 3));
      await this.#renew();
    }
  }

  /**
   * @param {string} method
   * @param {string} target
   * @param {Json} [body]
   * @param {string} [key]
   */
  #call(method, target, body, key) {
    const timeout = Math.min(ROUND, Math.max(0, this.#noticedAt + this.#drain - now()) + REMOVAL_TIME);
    const patience = Math.min(1000, this.#ttl / 10);
    const signal = this.#cleaningSince < Infinity ? undefined : this.#task.signal;
    const lane = this.#lease ? 'leases' : 'calls'; // A lease that runs does not wait behind new ones.
    return this.#task.transport.call(method, target, { body, key, timeout, patience, signal, lane });
  }

  /** @param {State} state */
  #setState(state) {
    if (state === this.#state) return;
    this.#state = state;
    this.#task.transport.logger.info(`the ${this.#task.name} is now ${state}`);
    this.#task.publish(this, 'state', state);
  }
}
