/** The incidents of units: one in full, and the recent ones in brief. */
import { html } from '../base/html.js';
import { count, number, size as bytes } from '../base/text.js';
import { MemoryCourse } from '../charts/memory-course.js';
import { INCIDENTS, parseCause } from '../data/incidents.js';
import { holderOf, isAboutMemory, needsAttention, pointsOf, stepsOf, summaryOf } from '../data/unit-incidents.js';
import { Card } from './blocks.js';
import { Level, Link, Literal, Time } from './inline.js';
/** @import { Incident, readIncidents } from '../data/unit-incidents.js' */
/** @import { Outcome } from '../types.js' */

const SHOWN_UNITS = 4;

/** @param {string} path */
const HolderPath = (path) => html`<figure class="path">
  <figcaption><strong>Path to the holder</strong><span class="quiet">objects, share of the heap</span></figcaption>
  <ol>
    ${stepsOf(path).map(
      ({ percent, objects, reference, className, isSuspect }, depth) => html`<li class=${isSuspect ? 'suspect' : undefined}>
      <span class="name" style=${{ paddingLeft: `${12 * Math.min(depth, 8)}px` }}>
        ${objects ? Literal({ text: [reference, className].filter(Boolean).join(': ') }) : '…'}
      </span>
      <span>${objects > 0 && number(objects)}</span><span>${objects > 0 && `${percent}%`}</span>
    </li>`,
    )}
  </ol>
</figure>`;

/** @param {Record<string, string>} fields */
function evidence({ kind, size, course = '', path }) {
  const points = pointsOf(course);
  const [title, maximum] = kind === 'LIMIT' ? ['Resident memory', 'limit'] : ['Heap after collections', 'maximum'];
  return (
    (points.length > 1 || path) &&
    html`<div class="evidence">
    ${points.length > 1 && MemoryCourse({ points, title, maximum: size ? `${maximum} ${bytes(Number(size))}` : '' })}
    ${path && HolderPath(path)}
  </div>`
  );
}

/**
 * The texts of a memory incident repeat what the sentence and the figures show, so they are folded.
 * @param {Incident} incident
 */
export function IncidentItem(incident) {
  const { key, id, events, fields } = incident;
  const { level, text } = summaryOf(incident);
  const reports = html`<ul class="reports">
    ${events.map(
      ({ sequence, kind, cause }) => html`<li key=${sequence} class="hint">
      <${Literal} text=${`${INCIDENTS.get(kind)}: ${parseCause(cause).text}`} />
    </li>`,
    )}
  </ul>`;
  return html`<li class="incident" key=${key}>
    <div class="incident-head">
      <${Level} level=${level}><${Literal} text=${text} /><//>
      <span class="quiet"><${Time} at=${events[0].time} /></span>
    </div>
    ${holderOf(fields) && html`<p class="holder"><${Literal} text=${holderOf(fields)} /></p>`}
    ${
      fields.kind === 'HEAP' &&
      fields.outcome === 'replaced' &&
      !fields.holder &&
      html`<p class="quiet">No field is known. On the host, <${Literal} text=${`muster keeper heap ${id}`} /> finds it, or says why it cannot.</p>`
    }
    ${evidence(fields)}
    ${isAboutMemory(incident) ? html`<details><summary>Reports of <${Literal} text=${id} /></summary>${reports}</details>` : reports}
  </li>`;
}

/** @param {Incident[]} ofUnit the newest one first */
function unitRow(ofUnit) {
  const [newest] = ofUnit;
  const { key, keeper, unit, events } = newest;
  const { level, text } = summaryOf(newest);
  const holder = holderOf(ofUnit.find(({ fields }) => fields.holder)?.fields ?? newest.fields);
  return html`<li class="loss" key=${key}><div>
    <${Level} level=${level}>${Link({ to: ['keepers', keeper, unit], text: /^\d+$/.test(keeper) ? unit : `${unit} on ${keeper}` })}:${' '}
      <${Literal} text=${text} /><//>
    <span class="hint">
      ${isAboutMemory(newest) && holder && html`<${Literal} text=${holder} /> · `}<${Time} at=${events[0].time} />
      ${ofUnit.length > 1 && ` · ${count(ofUnit.length, 'incident')} within a day`}
    </span>
  </div></li>`;
}

/**
 * One row for each unit with a recent memory incident, crash loop or failed deployment. Those that were not healed come first.
 * @param {Outcome<Awaited<ReturnType<typeof readIncidents>>>} outcome
 */
export function RecentIncidents({ value, error }) {
  if (!value) {
    // A role without the right to read events would always see this.
    const isForbidden = error?.status === 403;
    return !isForbidden && html`<${Card} title="Incidents of units"><p class="card-body quiet">They cannot be read now.</p><//>`;
  }
  /** @type {Map<string, Incident[]>} */
  const units = new Map();
  for (const incident of value.incidents.filter(needsAttention)) {
    const name = `${incident.keeper} ${incident.unit}`;
    units.set(name, [...(units.get(name) ?? []), incident]);
  }
  const isBad = (/** @type {Incident[]} */ [newest]) => Number(summaryOf(newest).level === 'bad');
  const rows = [...units.values()].sort((one, other) => isBad(other) - isBad(one)).map(unitRow);
  return (
    rows.length > 0 &&
    html`<${Card} title="Incidents of units within a day">
    <ul>${rows.slice(0, SHOWN_UNITS)}</ul>
    ${
      rows.length > SHOWN_UNITS &&
      html`<details>
      <summary>${count(rows.length - SHOWN_UNITS, 'further unit')}</summary>
      <ul>${rows.slice(SHOWN_UNITS)}</ul>
    </details>`
    }
    ${!value.isComplete && html`<p class="card-foot">Only the newest events were searched.</p>`}
  <//>`
  );
}
