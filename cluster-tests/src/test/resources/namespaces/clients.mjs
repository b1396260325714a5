// SPDX-License-Identifier: Apache-2.0
// The commands of JavaClients, with the client for Node.js.
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { Client } from '../../../../../integrations/nodejs/src/index.js';

const PAUSE = 250;
const writers = [];
const stops = [];

/** A client begins at a random place of its endpoints. This one begins at the first. */
function clientAtFirstEndpoint(options) {
  const { random } = Math;
  Math.random = () => 0;
  const client = new Client(options);
  Math.random = random;
  return client;
}

async function start(round, name, role, ttl, endpoints) {
  const log = (message) => console.error(new Date(), `${name}: ${message}`);
  const report = (kind, since = 0, value = 0) => console.log(`${kind} ${name} ${since} ${Date.now()} ${value}`);
  const client = clientAtFirstEndpoint({ endpoints, logger: { debug: log, info: log, warn: log } });
  const times = Number(ttl) ? { ttl: ttl * 1000 } : {};
  let stopped = false;

  async function write() {
    for (let since; !stopped; await setTimeout(PAUSE)) {
      since ??= Date.now();
      try {
        report('write', since, await client.nextNumber(round));
        since = undefined;
      } catch (error) {
        log(error);
        report('failure', since);
      }
    }
  }

  await client.register({ service: name, id: 'own', endpoints: ['http://127.0.0.1:8080'] }, { drain: 0, ...times });
  client.view(`${round}-beacon`).on('change', ([beacon]) => beacon && report('view', 0, beacon.metadata.value));
  const lock = await client.lock(name, times);
  lock.signal.onabort = () => stopped || report('lock-lost');
  if (role === 'WRITER') writers.push(write);
  stops.push(async () => {
    stopped = true;
    await lock.release();
    await client.close();
  });
}

const commands = {
  start,
  write: () => writers.splice(0).forEach((write) => write()),
  stop: () => Promise.all(stops.splice(0).map((stop) => stop())),
};
for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...parameters] = line.split(' ');
  await commands[command](...parameters);
  console.log('= ok');
}
process.exit();
