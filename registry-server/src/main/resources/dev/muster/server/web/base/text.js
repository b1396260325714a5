// SPDX-License-Identifier: Apache-2.0
/** Formats numbers, times and lists for people. */
import { now } from './clock.js';
/** @import { Key } from '../types.js' */

/** @type {[number, string][]} */
const UNITS = [
  [86_400_000, 'day'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
];

/** @type {Intl.DateTimeFormatOptions} */
const DATE_AND_TIME = {
  year: 'numeric',
  month: '2-digit',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
};

/** @param {number | bigint} value */
export const number = (value) => value.toLocaleString('en');

/** @param {number} amount */
export const size = (amount) =>
  amount < 2 ** 20 ? `${(amount / 2 ** 10).toFixed(1)} KiB` : `${(amount / 2 ** 20).toFixed(1)} MiB`;

/**
 * 1 instance, 2 instances, 1,000 instances.
 * @param {number} amount
 * @param {string} one
 */
export const count = (amount, one, many = `${one}s`) => `${number(amount)} ${amount === 1 ? one : many}`;

/**
 * The duration in its largest unit.
 * @param {number} millis
 */
export function duration(millis) {
  const [size, unit] = UNITS.find(([size]) => millis >= size) ?? [1, 'ms'];
  const value = Math.floor(millis / size);
  return unit === 'day' ? count(value, unit) : `${value} ${unit}`;
}

/** @param {string} time */
export function ago(time) {
  const millis = now() - Date.parse(time);
  return millis < 1_000 ? 'just now' : `${duration(millis)} ago`;
}

/**
 * The time on the clock of the reader: 2026-01-31 12:00:00.
 * @param {string | number} time
 */
export const localTime = (time) => new Date(time).toLocaleString('sv-SE');

/**
 * The same without the date: 12:00:00.
 * @param {string | number} time
 */
export const timeOfDay = (time) => new Date(time).toLocaleTimeString('sv-SE');

/**
 * The date and time with the zone of that clock: 2026-01-31 12:00:00 GMT+1.
 * @param {string | number} time
 */
export const zonedTime = (time) =>
  new Date(time).toLocaleString('sv-SE', { ...DATE_AND_TIME, timeZoneName: 'shortOffset' });

/**
 * 10.0.0.1:80 or [::1]:80.
 * @param {{host: string, port: number}} endpoint
 */
export const hostAndPort = ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/**
 * The host of an address with or without a port: 10.0.0.1 of 10.0.0.1:80, ::1 of [::1]:80.
 * @param {string} address
 */
export const hostOf = (address) => address.replace(/^\[(.+)\](:\d+)?$/, '$1').replace(/^([^:]+):\d+$/, '$1');

/**
 * a, b and c.
 * @param {string[]} words
 */
export const list = (words) => [words.slice(0, -1).join(', '), ...words.slice(-1)].filter(Boolean).join(' and ');

/**
 * The names of a namespace, a service and maybe an instance as one. Leaves out the namespace "default".
 * @param {string[]} names
 */
export const shortName = (...names) => names.join('/').replace(/^default\//, '');

/** @param {Key} key */
export const instanceName = ({ namespace, service, id }) => shortName(namespace, service, id);

/**
 * instance-registered: "instance registered"; crash_loop_backoff: "crash loop backoff".
 * @param {string} name
 */
export const words = (name) => name.replace(/[-_]/g, ' ');

/**
 * "50 of 120 services", or "120 services" if all are shown.
 * @type {(shown: number, total: number, noun: string) => string}
 */
export const portion = (shown, total, noun) => `${shown < total ? `${number(shown)} of ` : ''}${count(total, noun)}`;

/**
 * Shows the time in the cause of an expiry in seconds. The texts in the event log never change.
 * @param {string} text
 */
export const withSeconds = (text) =>
  text.replace(/(was not (?:heard|renewed)) in its (\d+) ms/, (_, what, millis) => `${what} within ${millis / 1_000} s`);

/**
 * Makes a sentence of a message of a node. A name at its start keeps its spelling.
 * @param {string} message
 */
export const sentence = (message) =>
  message.replace(/^(?=(?:no|the|this|there) )./, (first) => first.toUpperCase()) +
  (/[.?!]$/.test(message) ? '' : '.');
