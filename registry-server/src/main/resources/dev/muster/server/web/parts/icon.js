// SPDX-License-Identifier: Apache-2.0
import { html } from '../base/html.js';

/**
 * Outlines on a grid of 20 by 20.
 * @type {Record<string, string>}
 */
const OUTLINES = {
  overview: 'M3 3h6v8H3zM12 3h5v4h-5zM3 14h6v3H3zM12 10h5v7h-5z',
  services: 'M10 2.5l7 3.75v7.5l-7 3.75-7-3.75v-7.5zM3 6.25L10 10l7-3.75M10 10v7.5',
  hosts: 'M3 3.5h14v5H3zM3 11.5h14v5H3zM6 6h.5M6 14h.5',
  checks: 'M2 10.5h3.5L8 4l4 12 2.5-5.5H18',
  sites: 'M10 2.5a7.5 7.5 0 100 15 7.5 7.5 0 000-15c-4 4-4 11 0 15 4-4 4-11 0-15M2.5 10h15',
  keepers: 'M10 2.5L16.5 5v5c0 3.5-3 6.5-6.5 7.5C6.5 16.5 3.5 13.5 3.5 10V5zM7.5 10l2 2 3-4',
  locks: 'M4.5 9h11v8h-11zM7 9V6a3 3 0 016 0v3M10 12v2',
  keyspaces: 'M8 3L6.5 17M13.5 3L12 17M3.5 7.5H17M3 12.5h13.5',
  nodes: 'M8 2.5h4v4H8zM2.5 13h4v4h-4zM13.5 13h4v4h-4zM8.5 6.5L5 13M11.5 6.5L15 13M6.5 15h7',
  quota: 'M10 2.5a7.5 7.5 0 100 15 7.5 7.5 0 000-15V10h7.5',
  events: 'M10 2.5a7.5 7.5 0 100 15 7.5 7.5 0 000-15M10 6v4.5l3 1.5',
  good: 'M10 2.5a7.5 7.5 0 100 15 7.5 7.5 0 000-15M6.5 10l2.5 2.5 4.5-5',
  search: 'M9 3a6 6 0 100 12A6 6 0 009 3M13.5 13.5l4 4',
};

/** @param {{name: string}} props */
export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 20 20" aria-hidden="true"><path d=${OUTLINES[name]} /></svg>`;
