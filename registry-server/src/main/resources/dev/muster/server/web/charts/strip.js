// SPDX-License-Identifier: Apache-2.0
/** The serving instances of a service over time: one bar for each step, as high as the lowest number in it. */
import { html } from '../base/html.js';
import { localTime, number } from '../base/text.js';
/** @import { Steps } from '../types.js' */

const HEIGHT = 20;
const BAR_WIDTH = 0.72;

/** So that one instance among thousands is visible. */
const MIN_HEIGHT = 2;

/**
 * The parts of one bar: their kind, bottom and top.
 * @type {(steps: Steps, index: number, most: number) => [string, number, number][]}
 */
function partsOf({ lowest, highest, lost, planned = [] }, index, most) {
  // At full height, the losses of a host form one line through all its services.
  if (lost[index]) {
    return [['dropped', 0, HEIGHT]];
  }
  if (highest[index] < 0) {
    return [['unknown', 0, 1]];
  }
  const [low, high] = [lowest[index], highest[index]].map(
    (amount) => amount && Math.max(2 * MIN_HEIGHT, (HEIGHT * amount) / most),
  );
  if (lowest[index] < highest[index]) {
    const base = Math.min(low, high - 2 * MIN_HEIGHT);
    return [
      ['serving', 0, base],
      [planned[index] ? 'paused' : 'changing', base, high],
    ];
  }
  if (!low && planned[index]) {
    return [['paused', 0, HEIGHT / 4]];
  }
  // A broken bar differs from a full one without colours, too.
  return low
    ? [['serving', 0, low]]
    : [
        ['outage', 0, (HEIGHT - MIN_HEIGHT) / 2],
        ['outage', (HEIGHT + MIN_HEIGHT) / 2, HEIGHT],
      ];
}

/** @param {Steps} steps */
function describe({ from, knownFrom, lowest, highest, lost }) {
  const known = lowest.filter((amount) => amount >= 0);
  if (!known.length) {
    return 'No data';
  }
  const range = [...new Set([Math.min(...known), Math.max(...highest)])].map(number).join(' to ');
  const losses = lost.reduce((sum, amount) => sum + amount, 0);
  return `${range} serving, ${number(losses)} lost${knownFrom === from ? '' : `. Not known before ${localTime(knownFrom)}`}`;
}

/** @param {{steps: Steps, start?: number}} props `start` is the time of the left edge, if that is not the first step */
export function Strip({ steps, start = Date.parse(steps.from) }) {
  const most = Math.max(...steps.highest);
  /** @type {Record<string, string>} */
  const outlines = { unknown: '', outage: '', serving: '', changing: '', paused: '', dropped: '' };
  for (const index of steps.lowest.keys()) {
    for (const [kind, bottom, top] of partsOf(steps, index, most)) {
      outlines[kind] += `M${index} ${(HEIGHT - bottom).toFixed(1)}h${BAR_WIDTH}V${(HEIGHT - top).toFixed(1)}H${index}z`;
    }
  }
  const left = (start - Date.parse(steps.from)) / steps.stepMillis;
  return html`<svg class="strip" role="img" viewBox="${left} 0 ${steps.lowest.length} ${HEIGHT}"
    preserveAspectRatio="none">
    <title>${describe(steps)}</title>
    ${Object.entries(outlines).map(([kind, outline]) => outline && html`<path class=${kind} d=${outline} />`)}
  </svg>`;
}

const KINDS = {
  serving: 'serving',
  changing: 'came or went',
  paused: 'maintenance',
  dropped: 'lost',
  outage: 'none served',
  unknown: 'no data',
};

export const StripLegend = () => html`<ul class="legend">
  ${Object.entries(KINDS).map(([kind, text]) => html`<li><span class="swatch ${kind}" />${text}</li>`)}
</ul>`;
