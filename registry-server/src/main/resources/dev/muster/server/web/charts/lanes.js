// SPDX-License-Identifier: Apache-2.0
/**
 * One lane for each instance of a service, with its states and versions over time.
 *
 * A page has 8 lanes, the lost, down and held ones first, each with the newest 200 states of the period. The arrows
 * step from change to change.
 */
import { html } from '../base/html.js';
import { sortedBy } from '../base/order.js';
import { localTime, portion, timeOfDay } from '../base/text.js';
import { Literal } from '../parts/inline.js';
import { Pager } from '../parts/pager.js';
import { Strip } from './strip.js';
/** @import { Lane, LaneList } from '../types.js' */

/** The style sheet has this many colours for versions. */
const COLOURS = 4;

const MAX_TICKS = 6;
const MINUTE_MILLIS = 60_000;
const TICK_MINUTES = [1, 2, 5, 10, 30, 60, 120, 240];

/** A span has a text if it covers this share of the width. */
const MIN_LABELLED = 0.05;

const OTHER_STATES = ['starting', 'draining', 'maintenance', 'held', 'down', 'lost'];

/** @param {number} share */
const percent = (share) => `${(100 * share).toFixed(3)}%`;

/**
 * Round times on the clock of the reader.
 * @type {(start: number, end: number) => number[]}
 */
function ticks(start, end) {
  const step =
    TICK_MINUTES.map((minutes) => minutes * MINUTE_MILLIS).find((each) => each * MAX_TICKS >= end - start) ??
    end - start;
  const zone = new Date(end).getTimezoneOffset() * MINUTE_MILLIS;
  const first = Math.ceil((start - zone) / step) * step + zone;
  return Array.from({ length: MAX_TICKS }, (_, index) => first + index * step).filter((time) => time < end - step / 3);
}

/**
 * The versions that have served, in the order of their appearance.
 * @param {Lane[]} lanes
 */
function versionsIn(lanes) {
  const serving = lanes.flatMap(({ spans }) => spans).filter(({ state }) => state === 'up');
  return [
    ...new Set(
      sortedBy(
        serving,
        ({ from }) => Date.parse(from),
        ({ version }) => version,
      ).map(({ version }) => version),
    ),
  ];
}

/** @type {(versions: string[], version: string) => string} */
const colourOf = (versions, version) => `version-${versions.indexOf(version) % COLOURS}`;

/** @param {{versions: string[]}} props */
const Legend = ({ versions }) => html`<ul class="legend">
  ${versions.slice(-COLOURS).map(
    (version) => html`<li><span
    class="swatch up ${colourOf(versions, version)}" /><${Literal} text=${`up ${version}`} /></li>`,
  )}
  ${OTHER_STATES.map((state) => html`<li><span class="swatch ${state}" />${state}</li>`)}
</ul>`;

/** @param {{lane: Lane, versions: string[], knownFrom: string, shareOf: (time: number) => number}} props */
function Track({ lane: { id, spans, spansTotal }, versions, knownFrom, shareOf }) {
  const unknown = shareOf(Date.parse(spansTotal > spans.length ? spans[0].from : knownFrom));
  const bars = spans.map(({ from, to, state, version, host }) => {
    const [left, right] = [from, to].map(Date.parse).map(shareOf);
    return html`<span
      class="span ${state} ${state === 'up' ? colourOf(versions, version) : ''}"
      style=${{ right: percent(1 - right), width: percent(right - left) }}
      data-from=${from}
      data-to=${to}
      title=${`${state} ${version}${host && ` on ${host}`}\n${timeOfDay(from)} to ${timeOfDay(to)}`}
    >${right - left >= MIN_LABELLED && Literal({ text: state === 'up' ? version : state })}</span>`;
  });
  const story = spans.map(({ state, version }) => (state === 'up' ? `up ${version}`.trim() : state)).join(', ');
  return html`<div class="track" role="img" aria-label=${`${id}: ${story}`}>
    ${unknown > 0 && html`<span class="gap" style=${{ width: percent(unknown) }} title="No data" />`}${bars}
  </div>`;
}

/** @param {{history: LaneList, at?: number, onSelect: (time: number) => void}} props */
export function Lanes({ history, at, onSelect }) {
  const { lanes, strip, total, knownFrom, nextPageToken } = history;
  const [start, end] = [history.from, history.to].map(Date.parse);
  const versions = versionsIn(lanes);
  /** @param {number} time */
  const shareOf = (time) => Math.max(0, (time - start) / (end - start));
  /** @param {number} time */
  const place = (time) => ({ left: percent(shareOf(time)) });
  /** @param {MouseEvent & {currentTarget: HTMLElement, target: HTMLElement}} event */
  const select = ({ currentTarget, target, clientX }) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const time = start + ((clientX - left) / width) * (end - start);
    // A short span is drawn wider than it is. A click on it means a time within it.
    const { from = history.from, to = history.to } = target.dataset;
    onSelect(Math.max(Date.parse(from), Math.min(time, Date.parse(to) - 1)));
  };
  const limits = [
    history.to !== history.now && `These lanes end at ${localTime(end)}.`,
    versions.length > COLOURS && `The legend has the newest ${portion(COLOURS, versions.length, 'version')}.`,
    total > lanes.length && `${portion(lanes.length, total, 'lane')}.`,
    Date.parse(knownFrom) > start && `The lanes have no data before ${localTime(knownFrom)} (grey dots).`,
    lanes.some(({ spans, spansTotal }) => spansTotal > spans.length) &&
      'Lanes with many changes show only the newest ones.',
  ].filter(Boolean);
  return html`<div class="lanes card-body">
      <div class="lane-names">
        <div class="sum">Serving</div>
        ${lanes.map(({ id }) => html`<div key=${id} title=${id}><bdi>${id}</bdi></div>`)}
      </div>
      <div class="tracks" onClick=${select}>
        ${ticks(start, end).map(
          (time) => html`<span class="tick"
          style=${place(time)}><span>${timeOfDay(time).slice(0, 5)}</span></span>`,
        )}
        <div class="sum">${Strip({ steps: strip, start })}</div>
        ${lanes.map((lane) => html`<${Track} key=${lane.id} ...${{ lane, versions, knownFrom, shareOf }} />`)}
        ${
          at &&
          at >= start &&
          at <= end &&
          html`<span class="cursor"
          style=${place(at)}><span>${timeOfDay(at)}</span></span>`
        }
      </div>
    </div>
    <div class="card-foot"><${Legend} versions=${versions} /><span>Click to see the list at that moment. A shorter period enlarges it.</span></div>
    ${
      limits.length > 0 &&
      html`<${Pager} token=${nextPageToken} first="First lanes"
      next="Next lanes">${limits.join(' ')}<//>`
    }`;
}
