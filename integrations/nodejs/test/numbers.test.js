// SPDX-License-Identifier: Apache-2.0
// Needs a registry for tests in MUSTER_HTTP_ENDPOINTS.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { Client } from '../src/index.js';

async function open(t, fields, options) {
  const name = randomUUID();
  const url = `http://${process.env.MUSTER_HTTP_ENDPOINTS.split(',')[0]}/v1/keyspaces/${name}`;
  const headers = { 'content-type': 'application/json' };
  const created = await fetch(url, { method: 'PUT', headers, body: JSON.stringify(fields) });
  assert.ok(created.ok, await created.text());
  const client = new Client({ timeout: 60_000, ...options });
  t.after(() => client.close());
  const take = (length) => Promise.all(Array.from({ length }, () => client.nextNumber(name)));
  return { client, name, take, writes: async () => (await (await fetch(url)).json()).ranges.length };
}

test('a burst at the start gets exact, distinct numbers with few writes', async (t) => {
  const { take, writes } = await open(t, { rate: 1e6, start: String(2n ** 60n) });
  assert.equal(new Set(await take(5000)).size, 5000);
  assert.ok((await writes()) < 10);
});

test('a short job spends about ten times what it uses', async (t) => {
  const { client, name } = await open(t, { rate: 1000 });
  for (let taken = 0; taken < 20_000; taken++) await client.nextNumber(name);
  assert.ok((await client.nextNumbers(name, 1)).first <= 300_000n);
});

test('without a reserve each number is a write', async (t) => {
  for (const { take, writes } of [await open(t, {}), await open(t, { rate: 1000 }, { reserve: 0 })]) {
    assert.deepEqual((await take(3)).sort(), [0n, 1n, 2n]);
    assert.equal(await writes(), 3);
  }
});

test('calls wait at the ceiling', async (t) => {
  const { client, name, take } = await open(t, { rate: 10, burst: 1 });
  await client.lookup(name); // The next write has an automatic key.
  assert.deepEqual(await client.nextNumbers(name, 10), { first: 0n, last: 9n });
  assert.equal(new Set(await take(10)).size, 10);
});

test('a worker thread has a reserve of its own, and ends without a close', async (t) => {
  const { name, take } = await open(t, { rate: 1e6 });
  const before = await take(2);
  const program = `import('${new URL('../src/index.js', import.meta.url)}').then(async ({ Client }) => {
    const client = new Client();
    const numbers = [await client.nextNumber('${name}'), await client.nextNumber('${name}')];
    require('node:worker_threads').parentPort.postMessage(numbers);
  });`;
  const worker = new Worker(program, { eval: true });
  const [[others]] = await Promise.all([once(worker, 'message'), once(worker, 'exit')]);
  assert.equal(new Set([...before, ...others, ...(await take(2))]).size, 6);
});

test('the last number of 53 bits stays exact in JSON', async (t) => {
  const { client, name } = await open(t, { width: 53, start: String(Number.MAX_SAFE_INTEGER) });
  assert.equal(JSON.stringify(Number(await client.nextNumber(name))), '9007199254740991');
  await assert.rejects(client.nextNumber(name), { code: 'EXHAUSTED' });
});
