// SPDX-License-Identifier: Apache-2.0
// Reserve and guard, alone and with a scripted node. Needs no registry.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Guard } from '../src/guard.js';
import { Client } from '../src/index.js';
import { Reserve } from '../src/reserve.js';

const range = (first, last) => ({ first: BigInt(first), last: BigInt(last) });
const refusal = (code, message) => ({ code, message, hint: 'none' });
const numbers = (first, last, epochId = 'a') => ({ epochId, epochOrdinal: 1, revision: 1, first, last });

function guardAt100() {
  const guard = new Guard();
  assert.ok(guard.admit(range(50, 100), 'a'));
  return guard;
}

/** The node gives these answers in turn, and is silent afterwards. */
async function open(t, options, ...answers) {
  const requests = [];
  const server = http.createServer(async (request, response) => {
    requests.push(await json(request));
    const body = answers.shift();
    if (body) response.writeHead(body.code ? 400 : 200).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoints = `127.0.0.1:${server.address().port}`;
  const logger = { debug() {}, info() {}, warn() {} };
  const client = new Client({ endpoints, logger, ...options });
  t.after(() => client.close().then(() => server.close().closeAllConnections()));
  return { client, endpoints, requests };
}

test('the order counts only between epochs', () => {
  const guard = guardAt100();
  assert.ok(guard.admit(range(1, 49), 'a'));
  assert.ok(guard.admit(range(200, 299), 'b'));
  assert.ok(guard.admit(range(101, 199), 'b'));
  assert.ok(!guard.admit(range(100, 100), 'b'));
});

test('a refused set does not end the refusal', () => {
  const guard = guardAt100();
  assert.ok(!guard.admit(range(1, 499), 'b'));
  guard.observe(63, 500n, 'b');
  assert.ok(!guard.admit(range(500, 500), 'b'));
  guard.observe(63, 502n, 'b');
  assert.ok(guard.admit(range(502, 502), 'b'));
});

test('an epoch field exempts', () => {
  const guard = guardAt100();
  for (const width of [95, 96]) {
    guard.observe(width, 2n, 'b');
    assert.equal(guard.admit(range(1, 1), 'b'), width === 96);
  }
});

test('a reserve fills within seconds, asks once a minute, and keeps its measure in an outage', () => {
  const reserve = new Reserve(600_000);
  let now = 0;
  function refillsIn(seconds, isGranted) {
    let refills = 0;
    for (const end = now + seconds * 1000; now < end; now += 50) {
      if (reserve.take('a', now) === undefined || !reserve.needsRefill(now)) continue;
      refills++;
      const asked = reserve.missing();
      if (isGranted) reserve.add(range(1, asked));
      reserve.requestEnded(asked, isGranted ? asked : 0, now);
    }
    return refills;
  }
  reserve.add(range(1, 600));
  assert.ok(refillsIn(2, true) <= 6 && Math.abs(reserve.size - 12_000) < 1300);
  assert.ok(refillsIn(600, true) <= 11 && Math.abs(reserve.size - 12_000) < 1300);
  assert.ok(refillsIn(900, false) < 50);
  reserve.add(range(1, 1));
  reserve.take('a', now);
  assert.ok(Math.abs(reserve.missing() - 12_000) < 200);
});

test('only numbers with a rate outlast their epoch', async (t) => {
  for (const rate of [0, 5]) {
    const answers = [{ ...numbers(1, 9999), rate }, numbers(1, 1, 'b'), numbers(20_000, 29_999, 'b')];
    const { client } = await open(t, { reserve: { a: 60_000 } }, ...answers);
    for (const name of 'ab') await client.nextNumber(name);
    assert.equal(await client.nextNumber('a'), rate ? 2n : 20_000n);
  }
});

test('a tight loop lets a refill learn that a keyspace without a rate is closed', async (t) => {
  const closed = refusal('CLOSED', 'restored');
  const { client } = await open(t, { reserve: 86_400_000 }, numbers(1, 1e9), closed, closed);
  await assert.rejects(async () => {
    for (let i = 0; i < 1e8; i++) await client.nextNumber('a');
  }, /restored/);
});

test('a wait ends at its timeout, at its own abort, and at the close', async (t) => {
  const impatient = await open(t, { reserve: 1000, timeout: 50 });
  await assert.rejects(impatient.client.nextNumber('a'), { code: 'UNAVAILABLE' });
  const { client } = await open(t, { reserve: 1000 });
  const aborted = client.nextNumber('a', { signal: AbortSignal.timeout(20) });
  const cancelled = assert.rejects(client.nextNumber('a'), { code: 'CANCELLED' });
  await assert.rejects(aborted, { name: 'TimeoutError' });
  await client.close();
  await cancelled;
});

test('a waiting caller keeps the process alive, and a refill does not', async (t) => {
  const { endpoints, requests } = await open(t, {}, numbers(1, 9), { ...numbers(1, 1), rate: 5 });
  const program = `import { Client } from '${new URL('../src/index.js', import.meta.url)}';
    const client = new Client({ endpoints: '${endpoints}', reserve: { a: 1000 } });
    console.log(await client.nextNumber('a'), await client.nextNumber('b'));`;
  const output = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  assert.deepEqual(output, { stdout: '1n 1n\n', stderr: '' });
  assert.ok(requests.length <= 3);
});

test('a wrong reserve is named', () => {
  for (const reserve of [-1, '5', null, new Map(), { a: Infinity }]) {
    assert.throws(() => new Client({ endpoints: '127.0.0.1:1', reserve }), /reserve.* 0 to 86400000/);
  }
});
