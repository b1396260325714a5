// SPDX-License-Identifier: Apache-2.0
import { setImmediate } from 'node:timers/promises';
import { checkTime } from './arguments.js';
import { Keyspace } from './keyspace.js';
import { now } from './time.js';

/** @import { ClientOptions } from '../index.js' */
/** @import { Call } from './keyspace.js' */
/** @import { Transport } from './transport.js' */

const MAX_RESERVE = 86_400_000;

/** A loop that awaits nothing but numbers would otherwise stop all refills and renewals. */
const LONGEST_BLOCK = 10;

/** The keyspaces of a client. A name that has never had a number is forgotten. */
export class Numbers {
  /** @type {Map<string, { keyspace: Keyspace, calls: number }>} */ #entries = new Map();
  /** @type {Map<string, number>} */ #times = new Map();
  /** @type {number | undefined} */ #time;
  #transport;
  #turnedAt = -Infinity;

  /**
   * @param {Transport} transport
   * @param {ClientOptions['reserve']} reserve
   */
  constructor(transport, reserve) {
    this.#transport = transport;
    if (reserve && typeof reserve === 'object' && !(Symbol.iterator in reserve)) {
      for (const [name, time] of Object.entries(reserve)) {
        this.#times.set(name, checkTime(`reserve.${name}`, time, 0, MAX_RESERVE));
      }
    } else if (reserve !== undefined) {
      this.#time = checkTime('reserve', /** @type {number} */ (reserve), 0, MAX_RESERVE);
    }
  }

  /**
   * @param {string} name
   * @param {AbortSignal} [signal]
   */
  nextNumber(name, signal) {
    signal?.throwIfAborted();
    const time = now();
    const number = this.#entries.get(name)?.keyspace.take(time);
    if (number === undefined) return this.#use(name, signal, (keyspace, call) => keyspace.nextNumber(call));
    if (time - this.#turnedAt < LONGEST_BLOCK) return number;
    return setImmediate(number).finally(() => (this.#turnedAt = now()));
  }

  /**
   * @param {string} name
   * @param {number} count
   * @param {AbortSignal} [signal]
   */
  nextNumbers(name, count, signal) {
    return this.#use(name, signal, (keyspace, call) => keyspace.nextNumbers(count, call));
  }

  async close() {
    await Promise.all(Array.from(this.#entries.values(), ({ keyspace }) => keyspace.close()));
  }

  /**
   * @template T
   * @param {string} name
   * @param {AbortSignal | undefined} signal
   * @param {(keyspace: Keyspace, call: Call) => Promise<T>} take
   */
  async #use(name, signal, take) {
    const time = this.#times.get(name) ?? this.#time;
    const entry = this.#entries.get(name) ?? { keyspace: new Keyspace(this.#transport, name, time), calls: 0 };
    this.#entries.set(name, entry);
    entry.calls++;
    try {
      return await take(entry.keyspace, { deadline: now() + this.#transport.timeout, signal });
    } finally {
      if (--entry.calls === 0 && !entry.keyspace.hasHadNumbers) {
        this.#entries.delete(name);
        void entry.keyspace.close();
      }
    }
  }
}
