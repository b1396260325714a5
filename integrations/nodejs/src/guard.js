// SPDX-License-Identifier: Apache-2.0

/** @typedef {{ first: bigint, last: bigint }} Range */

const WIDTH_WITH_EPOCH = 96;

/** @param {bigint[]} numbers */
const max = (...numbers) => numbers.reduce((a, b) => (a > b ? a : b));

/** Refuses numbers of a keyspace that the client may have had in another epoch. No I/O. */
export class Guard {
  highest = -1n;
  /** While it is not 0, the client only reads: each request would raise the mark. */
  neededMark = 0n;
  #epoch = '';
  /** Of all other epochs, because the answers of one epoch arrive in any order. */
  #highestBefore = -1n;
  #refusedEpoch = '';
  #wideEpoch = '';

  /**
   * @param {Range} numbers
   * @param {string} epoch
   */
  admit({ first, last }, epoch) {
    if (epoch === this.#wideEpoch) return true;
    const needed = epoch === this.#refusedEpoch ? this.neededMark : 0n;
    if (needed || first <= this.#limit(epoch)) {
      // The refused set has raised the mark to its own end, which proves nothing.
      this.neededMark = max(needed, this.#limit(epoch) + 1n, last + 2n);
      this.#refusedEpoch = epoch;
      return false;
    }
    this.#highestBefore = this.#limit(epoch);
    this.#epoch = epoch;
    this.highest = max(this.highest, last);
    return true;
  }

  /**
   * Ends the refusal if the keyspace, as it was read, is safe.
   * @param {number} width
   * @param {bigint | undefined} mark an exhausted keyspace has none
   * @param {string} epoch
   */
  observe(width, mark, epoch) {
    if (width >= WIDTH_WITH_EPOCH) this.#wideEpoch = epoch;
    const needed = epoch === this.#refusedEpoch ? this.neededMark : this.#limit(epoch) + 1n;
    if (epoch === this.#wideEpoch || mark === undefined || mark >= needed) this.neededMark = 0n;
  }

  /** @param {string} epoch */
  #limit(epoch) {
    return epoch === this.#epoch ? this.#highestBefore : this.highest;
  }
}
