// SPDX-License-Identifier: Apache-2.0

/** @import { Range } from './guard.js' */
/** @typedef {Range & { onlyIn?: string }} Unused */

const DEFAULT_TIME = 600_000;
const INITIAL_SIZE = 600;
/** A short job would otherwise waste the default time at its peak rate. */
const MAX_TIMES_USED = 10;
const MAX_SET_SIZE = 2 ** 30;
const MAX_SETS = 64;
const REFILL_BELOW = 0.9;
const AVERAGING_TIME = 10_000;
/** Two calls in a row are no high rate. */
const SHORTEST_SAMPLE = 1000;
const SHORTEST_PAUSE = 250;
const LONGEST_PAUSE = 16_000;

/** @param {Range} range */
export const sizeOf = ({ first, last }) => Number(last - first) + 1;

/** The unused numbers of a keyspace, and the decision when to ask for how many more. No I/O. */
export class Reserve {
  size = 0;
  #time;
  #limit;
  /** @type {Unused[]} */ #sets = [];
  /** Decays exponentially, as does the elapsed time. */
  #used = 0;
  #elapsed = 0;
  #usedAt = Infinity;
  #askedAt = -Infinity;
  #sizeAfterRequest = 0;
  #pause = SHORTEST_PAUSE;

  /** @param {number} [time] */
  constructor(time) {
    this.#time = time ?? DEFAULT_TIME;
    this.#limit = time === undefined ? 0 : Infinity;
  }

  /**
   * @param {string} epoch
   * @param {number} now
   */
  take(epoch, now) {
    while (this.#sets.length) {
      const set = this.#sets[0];
      if ((set.onlyIn ?? epoch) === epoch && set.first <= set.last) {
        this.size--;
        this.#countUse(now);
        return set.first++;
      }
      this.#keep(this.#sets.slice(1));
    }
    this.#usedAt = Infinity; // The time without numbers says nothing about the use.
    return undefined;
  }

  /**
   * @param {Range} numbers
   * @param {string} [onlyIn] the epoch with which the numbers end, unless they outlast a restore
   */
  add({ first, last }, onlyIn) {
    this.#keep([...this.#sets, { first, last, onlyIn }]);
  }

  endEpoch() {
    this.#keep(this.#sets.filter((set) => !set.onlyIn));
  }

  /** @param {number} now */
  needsRefill(now) {
    const pause = this.size * 2 < this.#sizeAfterRequest ? SHORTEST_PAUSE : this.#pause;
    return now - this.#askedAt >= pause && this.#sets.length < MAX_SETS && this.size < REFILL_BELOW * this.#target();
  }

  missing() {
    return Math.max(1, Math.min(MAX_SET_SIZE, Math.ceil(this.#target()) - this.size));
  }

  /**
   * @param {number} asked
   * @param {number} granted
   * @param {number} now
   */
  requestEnded(asked, granted, now) {
    this.#pause = granted * 2 >= asked ? SHORTEST_PAUSE : Math.min(LONGEST_PAUSE, this.#pause * 4);
    this.#askedAt = now;
    this.#sizeAfterRequest = this.size;
  }

  /** @param {number} now */
  #countUse(now) {
    if (now > this.#usedAt) {
      const weight = Math.exp((this.#usedAt - now) / AVERAGING_TIME);
      this.#used *= weight;
      this.#elapsed = this.#elapsed * weight + AVERAGING_TIME * (1 - weight);
    }
    this.#used++;
    this.#limit += MAX_TIMES_USED;
    this.#usedAt = now;
  }

  #target() {
    const use = (this.#time * (this.#used || 1)) / Math.max(this.#elapsed, SHORTEST_SAMPLE);
    return Math.min(use, Math.max(INITIAL_SIZE, this.#limit));
  }

  /** @param {Unused[]} sets */
  #keep(sets) {
    this.#sets = sets;
    this.size = sets.reduce((sum, set) => sum + sizeOf(set), 0);
  }
}
