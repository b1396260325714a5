// SPDX-License-Identifier: Apache-2.0
// The commands of JavaDriver, with the client for Node.js.
import { createInterface } from 'node:readline';
import { Client, MusterError } from '../../../../../integrations/nodejs/src/index.js';

const log = (message) => console.error(new Date(), message);
const client = new Client({ logger: { debug: log, info: log, warn: log } });
const ids = (instances) => instances.map(({ id }) => id).join();
let registration, view, lock, losses;

const commands = {
  async register(service, id) {
    registration = await client.register({ service, id, endpoints: ['http://10.0.0.5:8080'] });
  },
  state: () => registration.state.toUpperCase(),
  problem: () => registration.problem?.code,
  drain: () => registration.close(),
  view(service) {
    view = client.view(service);
  },
  list: async () => ids(await view.instances()),
  age: () => Math.round(Math.min(view.age, 3_600_000)),
  lookup: async (service) => ids(await client.lookup(service)),
  number: (keyspace) => client.nextNumber(keyspace),
  async reach(keyspace, lowest) {
    for (;;) {
      const number = await client.nextNumber(keyspace);
      if (number >= BigInt(lowest)) return number;
    }
  },
  async lock(name, ttl, wait) {
    lock = await client.lock(name, { ttl: ttl * 1000, wait: wait * 1000 });
    losses = 0;
    lock.signal.onabort = ({ target }) => (losses += target.reason.code === 'LOCK_LOST');
    return lock.token;
  },
  held: () => lock.held,
  losses: () => losses,
  release: () => lock.release(),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...parameters] = line.split(' ');
  try {
    console.log(`= ${(await commands[name](...parameters)) ?? 'ok'}`);
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    log(error);
    console.log(`= ${error.code}`);
  }
}
process.exit();
