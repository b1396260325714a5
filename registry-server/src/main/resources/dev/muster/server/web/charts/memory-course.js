/** The memory of a process before an incident, as a share of its heap or limit. */
import { html } from '../base/html.js';
import { duration } from '../base/text.js';

const WIDTH = 400;
const HEIGHT = 100;

/**
 * @param {object} props
 * @param {{secondsBefore: number, percent: number}[]} props.points the oldest one first
 * @param {string} props.title
 * @param {string} props.maximum what 100% stands for
 */
export function MemoryCourse({ points, title, maximum }) {
  const [first, last] = [points[0], points[points.length - 1]];
  const top = Math.max(100, ...points.map(({ percent }) => percent));
  /** @param {number} percent */
  const y = (percent) => HEIGHT * (1 - percent / top);
  const line = points.map(
    ({ secondsBefore, percent }) => `${WIDTH * (1 - secondsBefore / (first.secondsBefore || 1))},${y(percent)}`,
  );
  const span = duration(1_000 * first.secondsBefore);
  return html`<figure class="course">
    <figcaption><strong>${title}</strong><span class="quiet">${maximum}</span></figcaption>
    <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img"
      aria-label=${`${title}: from ${first.percent}% to ${last.percent}% in ${span}`}>
      <polygon points=${`0,${HEIGHT} ${line.join(' ')} ${WIDTH},${HEIGHT}`} />
      <polyline points=${line.join(' ')} />
      <line x2=${WIDTH} y1=${y(100)} y2=${y(100)} />
    </svg>
    <p class="hint"><span>${first.percent}%, ${span} earlier</span><span>${last.percent}% at the incident</span></p>
  </figure>`;
}
