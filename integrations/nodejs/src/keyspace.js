// SPDX-License-Identifier: Apache-2.0
import { MusterError, toMusterError } from './errors.js';
import { Guard } from './guard.js';
import { Reserve, sizeOf } from './reserve.js';
import { Task } from './task.js';
import { ROUND, now } from './time.js';
import { path } from './transport.js';

/** @import { Json, Transport } from './transport.js' */
/** @typedef {{ deadline: number, signal?: AbortSignal, lane?: 'reserves' }} Call */

const SHORTEST_ATTEMPT = 100;

/** Gets the numbers of one keyspace. */
export class Keyspace {
  #transport;
  #name;
  #time;
  #path;
  #guard = new Guard();
  #reserve;
  /** Undefined until the first request has ended. */
  #reserves;
  /** @type {{ task: Task, deadline: number } | undefined} the one request for which callers without a number wait */
  #request;
  #reported = '';
  #closed = false;

  /**
   * @param {Transport} transport
   * @param {string} name
   * @param {number} [time] of the reserve
   */
  constructor(transport, name, time) {
    this.#transport = transport;
    this.#name = name;
    this.#time = time;
    this.#path = path`/v1/keyspaces/${name}`;
    this.#reserve = new Reserve(time);
    this.#reserves = time === undefined ? undefined : time > 0;
  }

  get hasHadNumbers() {
    return this.#guard.highest >= 0n;
  }

  /** Ends the waits for a reserve. Other calls that have begun go on. */
  close() {
    this.#closed = true;
    return this.#reserves ? this.#request?.task.close() : undefined;
  }

  /**
   * Returns a number of the reserve, if it has one.
   * @param {number} time
   */
  take(time) {
    const number = this.#reserve.take(this.#transport.epochId, time);
    if (number !== undefined) this.#refillIfNeeded(time);
    return number;
  }

  /** @param {Call} call */
  async nextNumber(call) {
    while (!(this.#reserves && this.#closed)) {
      const number = this.take(now());
      if (number !== undefined) return number;
      if (this.#reserves === false || !(this.#reserves || this.#request)) return this.#askForOne(call);
      const { task, deadline } = this.#request ?? this.#start(call.deadline, (own) => this.#fetch(1, own));
      try {
        await task.ready(call.signal, Math.max(0, call.deadline - now()) + SHORTEST_ATTEMPT);
      } catch (error) {
        call.signal?.throwIfAborted();
        const hasTime = call.deadline > Math.max(now(), deadline) + SHORTEST_ATTEMPT;
        if (!(hasTime && ['UNAVAILABLE', 'LIMIT'].includes(toMusterError(error).code))) throw error;
      }
    }
    throw new MusterError('CANCELLED', 'the client is closed');
  }

  /**
   * @param {number} size
   * @param {Call} call
   */
  async nextNumbers(size, call) {
    await this.#checkGuard(call);
    const request = { body: { size }, signal: call.signal };
    return this.#admit((await this.#transport.writeOnce(`${this.#path}/next`, request, call.deadline)).body, call);
  }

  /** @param {Call} call */
  async #askForOne(call) {
    const task = this.#reserves === undefined ? this.#newTask() : undefined;
    const asked = this.nextNumbers(1, call);
    if (task) {
      this.#request = { task, deadline: call.deadline };
      await Promise.allSettled([asked]);
      this.#reserves ??= false;
      this.#end(task);
    }
    const { first } = await asked;
    this.#refillIfNeeded(now());
    return first;
  }

  /** @param {number} time */
  #refillIfNeeded(time) {
    if (!this.#reserves || this.#request || this.#closed || !this.#reserve.needsRefill(time)) return;
    this.#start(time + ROUND, (call) =>
      this.#fetch(0, call).catch(({ code, message }) => this.#warnOnce(code, `is not refilled: ${message}`)),
    );
  }

  /**
   * @param {number} deadline
   * @param {(call: Call) => Promise<void>} work
   */
  #start(deadline, work) {
    const task = this.#newTask();
    task.done = work({ deadline, signal: task.signal, lane: 'reserves' }).then(
      () => this.#end(task),
      (error) => this.#end(task, error),
    );
    return (this.#request = { task, deadline });
  }

  #newTask() {
    return new Task(this.#transport, `request for numbers of ${this.#name}`);
  }

  /**
   * @param {Task} task
   * @param {MusterError} [error]
   */
  #end(task, error) {
    this.#request = undefined;
    task.settle(error);
  }

  /**
   * Adds to the reserve. The request needs no key, because a set that gets lost is only a gap.
   * @param {number} size
   * @param {Call} call
   */
  async #fetch(size, call) {
    const body = { size, upTo: this.#reserve.missing(), inReserve: this.#reserve.size };
    let granted = 0;
    try {
      await this.#checkGuard(call);
      const answer = await this.#call('POST', '/next', call, body);
      if (answer.first) {
        const numbers = await this.#admit(answer, call);
        granted = sizeOf(numbers);
        this.#reserve.add(numbers, answer.rate ? undefined : answer.epochId);
      }
      this.#reported = '';
    } catch (failure) {
      const error = toMusterError(failure);
      // Signs of a restore. An error names no epoch.
      if (error.code === 'CLOSED' || error.code === 'NOT_FOUND') this.#reserve.endEpoch();
      throw error;
    } finally {
      this.#reserve.requestEnded(body.upTo, granted, now());
    }
  }

  /**
   * @param {Json} answer
   * @param {Call} call
   */
  async #admit({ first, last, rate, epochId }, call) {
    const numbers = { first: BigInt(first), last: BigInt(last) };
    if (!this.#guard.admit(numbers, epochId)) {
      await this.#checkGuard(call); // Only a read tells whether the numbers have an epoch field.
      if (!this.#guard.admit(numbers, epochId)) throw this.#refusal();
    }
    if (this.#time === undefined || (this.#time && rate)) this.#reserves = Boolean(rate);
    return numbers;
  }

  /** @param {Call} call */
  async #checkGuard(call) {
    if (!this.#guard.neededMark) return;
    const { keyspace, epochId } = await this.#call('GET', '?pageSize=1', call);
    this.#guard.observe(keyspace.width, keyspace.next ? BigInt(keyspace.next) : undefined, epochId);
    if (this.#guard.neededMark) throw this.#refusal();
  }

  #refusal() {
    return new MusterError(
      'CLOSED',
      `keyspace ${this.#name} would repeat numbers: this client had numbers up to ${this.#guard.highest} before` +
        ` the cluster was restored or replaced; an operator runs 'muster keys advance ${this.#name} --to N', with` +
        ` N above the numbers of all clients, and at least ${this.#guard.neededMark}`,
    );
  }

  /**
   * @param {string} method
   * @param {string} suffix
   * @param {Call} call
   * @param {Json} [body]
   */
  async #call(method, suffix, { deadline, signal, lane }, body) {
    const options = { body, timeout: deadline - now(), signal, lane };
    return (await this.#transport.call(method, this.#path + suffix, options)).body;
  }

  /**
   * @param {string} code
   * @param {string} message
   */
  #warnOnce(code, message) {
    if (code === this.#reported || this.#closed) return;
    this.#reported = code;
    this.#transport.logger.warn(`the reserve of ${this.#name} ${message}`);
  }
}
