// SPDX-License-Identifier: Apache-2.0
import { html } from '../base/html.js';
/** @import { Counts } from '../types.js' */

/**
 * A bar with the shares of instances that serve, that are in maintenance, that are in between, and that have failed.
 * @param {Counts} counts
 */
export function Meter({ instances, serving, zeroWeight, held, inMaintenance = 0, down, lost }) {
  const ok = Math.max(0, serving - zeroWeight - held);
  const warn = instances - ok - inMaintenance - down;
  const shares = Object.entries({ ok, planned: inMaintenance, warn, bad: down + lost }).filter(
    ([, amount]) => amount > 0,
  );
  return html`<span class="meter" role="img" aria-label=${`${serving} of ${instances + lost} serve`}>
    ${shares.map(([level, flexGrow]) => html`<span class=${level} style=${{ flexGrow }} />`)}
  </span>`;
}
