// SPDX-License-Identifier: Apache-2.0
import { inspect } from 'node:util';

/** @import { Instance } from '../index.js' */
/** @typedef {{ key: string, operator: string, value: string }} Condition */

const MAX_CHARS = 1024;
const MAX_CONDITIONS = 16;
const FIELDS = ['version', 'zone'];

const CHAR = String.raw`(?:[^,=! \\]|\\[,=! \\])`;
const MISSING = new RegExp(`^(?<operator>!)(?<key>${CHAR}*)`);
const FIELD = new RegExp(`^(?<key>version|zone)(?<operator>!?==)(?<value>${CHAR}*)`);
const ENTRY = new RegExp(`^(?<key>${CHAR}+)(?<operator>!?=|)(?<value>${CHAR}*)`);

/** Selects instances by metadata, version and zone. It works in this process, and thus with nodes of any release. */
export class Selector {
  #conditions;

  constructor(text = '') {
    if (typeof text !== 'string') throw invalid(text, "a string, such as 'env=prod,!canary'");
    if (text.length > MAX_CHARS) throw invalid(text, `at most ${MAX_CHARS} characters`);
    this.#conditions = text ? parse(text) : [];
    if (this.#conditions.length > MAX_CONDITIONS) throw invalid(text, `at most ${MAX_CONDITIONS} conditions`);
  }

  /** @param {Instance} instance */
  matches({ metadata, version, zone }) {
    return this.#conditions.every(({ key, operator, value }) => {
      /** @type {Record<string, string>} */ const entries = operator.endsWith('==') ? { version, zone } : metadata;
      const found = Object.hasOwn(entries, key) && (!operator.endsWith('=') || entries[key] === value);
      return found !== operator.startsWith('!');
    });
  }

  /** Says if a condition names a metadata entry where it may mean the field of that name. */
  get warning() {
    const key = this.#conditions.find((each) => FIELDS.includes(each.key) && !each.operator.endsWith('=='))?.key;
    const advice = `for the ${key} of an instance, write ${key}==VALUE or ${key}!==VALUE`;
    return key && `the selector tests the metadata entry '${key}'; ${advice}`;
  }
}

/** @param {string} text */
function parse(text) {
  /** @type {Condition[]} */ const conditions = [];
  let at = 0;
  for (; ; at++) {
    const rest = text.slice(at);
    const match = MISSING.exec(rest) ?? FIELD.exec(rest) ?? ENTRY.exec(rest);
    at += match?.[0].length ?? 0;
    if (!match?.groups?.key) break;
    const { key, operator, value = '' } = match.groups;
    conditions.push({ key: unescaped(key), operator, value: unescaped(value) });
    if (at === text.length) return conditions;
    if (text[at] !== ',') break;
  }
  const problem = at < text.length ? `not '${text[at]}' at position ${at + 1}` : 'but the last key is missing';
  throw invalid(
    text,
    `KEY=VALUE, KEY!=VALUE, KEY or !KEY, separated by commas, ${problem}; only version and zone take == and !==; ` +
      "inside a key or value, write a backslash before ',', '=', '!', a space or a backslash",
  );
}

/** @param {string} word */
const unescaped = (word) => word.replace(/\\(.)/g, '$1');

/**
 * @param {unknown} text
 * @param {string} expected
 */
const invalid = (text, expected) =>
  new TypeError(`selector: ${inspect(text, { maxStringLength: 80 })} (expected: ${expected})`);
