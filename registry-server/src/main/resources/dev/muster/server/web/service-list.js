// SPDX-License-Identifier: Apache-2.0
/**
 * Lists of services, judged. The node selects them, because a registry can have many thousands. Includes services that lost
 * all instances, which the registry no longer lists.
 */
import { read } from './api.js';
import { newestEvents } from './event-log.js';
import { explain } from './explanation.js';
import { INCIDENTS } from './incidents.js';
import { isLock } from './locks.js';
import { isLost } from './reasons.js';
import { ago, count } from './text.js';

/** No page shows more services. */
export const MAX_SERVICES = 200;

const MAX_EXPLAINED = 20;
const LEVELS = ['bad', 'warn', 'ok'];

export const nameOf = ({ namespace, service }) => `${namespace}/${service}`;

/** The explanations of the previous call, by service and version. Most services do not change between two calls. */
let known = new Map();

/**
 * Finds services whose name contains a text. Returns the first ones, trouble first, and how many there are: {services, total,
 * troubled}. Each service has a level and a text that says how it stands.
 */
export async function findServices({ contains = '', onlyTroubled = false } = {}) {
  const find = (parameters) => read('v1/services', { contains, withoutLocks: true, ...parameters });
  const [impaired, all, lossy] = await Promise.all([
    find({ impaired: true, pageSize: MAX_SERVICES }),
    find({ pageSize: onlyTroubled ? 1 : MAX_SERVICES }),
    servicesWithLosses(contains),
  ]);
  const isImpaired = ({ instances, serving, held }) => instances > serving || held > 0;
  const byName = new Map(
    [...(onlyTroubled ? [] : all.services), ...impaired.services, ...lossy].map((service) => [nameOf(service), service]),
  );
  const gone = lossy.filter(({ instances }) => !instances).length;
  return {
    services: [...byName.values()]
      .map((service) => ({ ...service, ...judge(service) }))
      .sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level) || nameOf(a).localeCompare(nameOf(b)))
      .slice(0, MAX_SERVICES),
    total: all.total + gone,
    troubled: impaired.total + lossy.filter((service) => !isImpaired(service)).length,
  };
}

/** Returns the services that have lost instances, of those with the newest losses. */
async function servicesWithLosses(contains) {
  const losses = (await newestLosses()).filter((event) => nameOf(event).includes(contains.toLowerCase()));
  if (!losses.length) {
    return [];
  }
  const { services } = await read('v1/services', { names: losses.map(nameOf), pageSize: losses.length });
  const listed = new Map(services.map((service) => [nameOf(service), service]));
  const explained = new Map();
  const summaries = await Promise.all(
    losses.map(async ({ namespace, service, sequence }) => {
      const name = nameOf({ namespace, service });
      const summary = listed.get(name) ?? { namespace, service, instances: 0, serving: 0, held: 0 };
      const version = `${name} ${summary.revision} ${sequence}`;
      const lines = known.get(version) ?? (await explain({ namespace, service }));
      explained.set(version, lines);
      return { ...summary, lost: lines.filter((line) => isLost(line)) };
    }),
  );
  known = explained;
  return summaries.filter(({ lost }) => lost.length);
}

/** Returns the newest event about a lost instance of each service that may have lost one. */
async function newestLosses() {
  const events = await newestEvents({ types: 'instance-expired,client' });
  const newestLast = events
    .filter((event) => event.id && !isLock(event) && (event.type === 'instance-expired' || event.kind in INCIDENTS))
    .reverse();
  return [...new Map(newestLast.map((event) => [nameOf(event), event])).values()].slice(-MAX_EXPLAINED);
}

function judge({ instances, serving, held, lost = [] }) {
  const silent = instances - serving;
  const lastLoss = lost
    .map(({ event }) => event.time)
    .sort()
    .pop();
  const details = [
    lost.length && `${count(lost.length, 'instance')} lost, the last one ${ago(lastLoss)}`,
    silent && serving && `${count(silent, 'instance')} listed, but not serving`,
    held && `${count(held, 'instance')} silent, but still listed`,
  ].filter(Boolean);
  if (!serving) {
    return { level: 'bad', text: ['No instance serves', ...details].join('; ') };
  }
  return details.length ? { level: 'warn', text: details.join('; ') } : { level: 'ok', text: 'All instances serve' };
}
