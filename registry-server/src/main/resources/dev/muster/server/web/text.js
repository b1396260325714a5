// SPDX-License-Identifier: Apache-2.0
/** Formats numbers, times and lists for people. Pure functions. */

const UNITS = [
  [86_400_000, 'day'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
];

const DATE_AND_TIME = {
  year: 'numeric',
  month: '2-digit',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
};

/** 1 instance, 2 instances, 1,000 instances. */
export const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;

/** The duration in its largest unit. */
export function duration(millis) {
  const [size, unit] = UNITS.find(([size]) => millis >= size) ?? [1, 'ms'];
  const value = Math.floor(millis / size);
  return unit === 'day' ? count(value, unit) : `${value} ${unit}`;
}

export function ago(time) {
  const millis = Date.now() - Date.parse(time);
  return millis < 1_000 ? 'just now' : `${duration(millis)} ago`;
}

/** The time on the clock of the reader: 2026-01-31 12:00:00. */
export const localTime = (time) => new Date(time).toLocaleString('sv-SE');

/** The same with the zone of that clock: 2026-01-31 12:00:00 GMT+1. */
export const zonedTime = (time) => new Date(time).toLocaleString('sv-SE', { ...DATE_AND_TIME, timeZoneName: 'shortOffset' });

/** 10.0.0.1:80 or [::1]:80. */
export const hostAndPort = ({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** The host of an address with or without a port: 10.0.0.1 of 10.0.0.1:80, ::1 of [::1]:80. */
export const hostOf = (address) => address.replace(/^\[(.*)\](:\d+)?$/, '$1').replace(/^([^:]+):\d+$/, '$1');

/** a, b and c. */
export const list = (words) => [words.slice(0, -1).join(', '), ...words.slice(-1)].filter(Boolean).join(' and ');

/** The names of a namespace, a service and maybe an instance as one. Leaves out the namespace "default". */
export const shortName = (...names) => names.join('/').replace(/^default\//, '');

/** instance-registered: "instance registered"; crash_loop_backoff: "crash loop backoff". */
export const words = (name) => name.replace(/[-_]/g, ' ');
