// SPDX-License-Identifier: Apache-2.0
// What is special to Node.js. Needs a registry for tests in MUSTER_HTTP_ENDPOINTS; the scenarios cover its faults.
import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { getEventListeners, once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { rootCertificates } from 'node:tls';
import { Client } from 'muster-client';
import { Retry } from '../src/errors.js';
import { Node } from '../src/node.js';
import { Transport } from '../src/transport.js';

const endpoints = ['http://10.0.0.5:8080'];
const LONGEST = 60_000;

function open(t, options) {
  const warnings = [];
  const logger = { debug() {}, info() {}, warn: (message) => warnings.push(message) };
  const client = new Client({ timeout: LONGEST, logger, ...options });
  t.after(() => client.close());
  return { client, warnings, name: randomUUID() };
}

async function until(condition) {
  const signal = AbortSignal.timeout(LONGEST);
  while (!(await condition())) await setTimeout(10, null, { signal });
}

const block = (time) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time);

/** Works as a batch job does, with one turn of the event loop after each step. */
async function workInSteps(count, time) {
  for (let step = 0; step < count; step++) {
    block(time);
    await setImmediate();
  }
}

async function hasWaiters(name) {
  const answer = await fetch(`http://${process.env.MUSTER_HTTP_ENDPOINTS.split(',')[0]}/v1/locks`);
  return (await answer.json()).locks.some((lock) => lock.name === name && lock.waiters);
}

test('an instance arrives with all fields in its namespace', async (t) => {
  const { client, name } = open(t, { namespace: 'test' });
  const fields = { service: name, id: 'a#1+%b', zone: 'eu', weight: 7, version: '2', metadata: { city: 'Köln' } };
  const https = { name: 'https', protocol: 'https', host: '::1', port: 443, url: 'https://[::1]:443' };
  await client.register({ ...fields, endpoints: [https.url] }, { drain: 0 });

  assert.deepEqual(await client.lookup(name), [{ ...fields, endpoints: { https } }]);
  assert.deepEqual(await client.view(name).choose(), { ...fields, endpoints: { https } });
  assert.deepEqual(await open(t).client.lookup(name), []);
});

test('bad input is named', async (t) => {
  const { client } = open(t);
  assert.throws(() => new Client({ endpoints: [] }), /no endpoints/);
  assert.throws(() => new Client({ token: 'a\nb' }), /not a token/);
  await assert.rejects(client.lock('a', { ttl: 15 }), /milliseconds/);
  await assert.rejects(client.lookup(), /a name is missing/);
  await assert.rejects(client.lock('a', 5000), /options: 5000/);
  const announce = (fields) => () => client.announce({ service: 'a', id: 'a', endpoints, ...fields });
  assert.throws(announce({ weight: 0 }), /weight: 0/);
  assert.throws(announce({ ttl: 5000 }), /instance: ttl/);
  assert.throws(announce({ metadata: { token: 1n } }), TypeError);
  const invalid = { code: 'INVALID', message: /no spaces/ };
  await assert.rejects(client.register({ service: 'no spaces', id: 'a', endpoints }), invalid);
  await assert.rejects(client.view('no spaces').instances(), invalid);
  await assert.rejects(client.lock('no spaces'), invalid);
});

/** Starts nodes that deny views. They answer a lookup with one instance, whose id tells the node. */
async function openAtDenyingNodes(t, fields = {}) {
  const asked = [];
  const nodes = ['a', 'b', 'c'].map(async (id) => {
    const server = http.createServer((request, response) => {
      const isView = request.headers.accept === 'text/event-stream';
      if (isView) asked.push(id);
      const instance = { id, endpoints: [{ name: 'http', host: 'h' }], metadata: {} };
      const list = { epochId: '1', epochOrdinal: 1, revision: 1, instances: [instance] };
      const hint = 'ask an operator for a role';
      const denial = { code: 'PERMISSION_DENIED', kind: 'MISSING_PERMISSION', message: 'ask an operator', hint };
      response.writeHead(isView ? 403 : 200).end(JSON.stringify(isView ? { ...denial, ...fields } : list));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    return `127.0.0.1:${server.address().port}`;
  });
  return { asked, ...open(t, { endpoints: await Promise.all(nodes) }) };
}

test('a denied view tries another node, and moves no other call there', async (t) => {
  const { client, asked } = await openAtDenyingNodes(t);
  const before = await client.lookup('orders');
  const view = client.view('secret');
  await until(() => view.problem && new Set(asked).size > 1);

  assert.deepEqual(await client.lookup('orders'), before);
});

test('a denied view says so once, and before the timeout', async (t) => {
  const { client } = await openAtDenyingNodes(t);
  const read = client.view('secret').instances({ signal: AbortSignal.timeout(10_000) });
  await assert.rejects(read, { code: 'PERMISSION_DENIED', message: 'ask an operator' });
});

test('the kind of a denial decides whether its hint is added', async (t) => {
  for (const [fields, message] of [
    [{ kind: 'MISSING_PERMISSION', message: 'other words' }, 'other words'],
    [{ kind: 'FOREIGN_ORIGIN' }, 'ask an operator; ask an operator for a role'],
  ]) {
    const { client } = await openAtDenyingNodes(t, fields);
    await assert.rejects(client.view('secret').instances(), { message });
  }
});

test('a burst is bounded, and renewals pass it', async (t) => {
  const answered = [];
  let unanswered = 0;
  let start;
  const server = http.createServer(({ url }, response) => {
    if (start && !/(locks|leases)\//.test(url)) return void unanswered++;
    if (start) answered.push(url);
    const epoch = { epochId: '1', epochOrdinal: 1, revision: 1 };
    response.end(JSON.stringify({ ...epoch, lease: 1, incarnation: 1, instances: 1, token: 1, validMillis: LONGEST }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { client } = open(t, { endpoints: `127.0.0.1:${server.address().port}` });
  t.after(() => server.close());
  await client.lock('a', { ttl: 1000 });
  await client.register({ service: 'a', id: 'a', endpoints }, { ttl: 1000, drain: 0 });

  start = performance.now();
  for (let number = 0; number < 150; number++) {
    client.view(`s${number}`);
    client.announce({ service: `s${number}`, id: 'a', endpoints });
  }
  await until(() => ['renew', 'keep-alive'].every((verb) => answered.filter((url) => url.endsWith(verb)).length > 5));

  // A place becomes free once a second.
  assert.ok(unanswered <= Math.min(199, 16 * (1.1 + (performance.now() - start) / 1000)), `${unanswered} requests`);
});

test('TLS files that cannot apply are refused', async (t) => {
  const folder = mkdtempSync(`${tmpdir()}/muster-`);
  t.after(() => rmSync(folder, { recursive: true }));
  const key = `${folder}/key`;
  const cert = `${folder}/cert`;
  const encrypted = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' };
  writeFileSync(key, generateKeyPairSync('ed25519').privateKey.export(encrypted));
  writeFileSync(cert, rootCertificates[0]);
  for (const [options, message] of [
    [{ cacert: cert, endpoints: 'a:1,http://b:1' }, /b:1 has no TLS/],
    [{ key }, /key has no certificate/],
    [{ cert }, /key: not set/],
    [{ cert, key }, /not encrypted/],
  ]) {
    await t.test(message.source, () => assert.throws(() => new Client({ endpoints: 'a:1', ...options }), message));
  }
});

test('a rejected certificate names the options', async (t) => {
  const certificateUnknown = Buffer.from([21, 3, 3, 0, 2, 2, 46]); // A TLS alert.
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(certificateUnknown)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const view = open(t, { endpoints: `https://127.0.0.1:${server.address().port}` }).client.view('orders');
  await until(() => /alert/.test(view.problem?.message));

  assert.match(view.problem.message, /options cert and key/);
});

test('no option is ignored', async (t) => {
  const { client } = await openAtDenyingNodes(t);
  await assert.rejects(client.lookup('orders', { namespace: 'prod' }), /options: namespace/);
  await assert.rejects(client.lookup('orders', AbortSignal.abort()), /options: a signal/);
  await assert.rejects(client.nextNumber('invoice', 5), /options: 5/);
  await assert.rejects(client.view('orders').choose({ zone: 'eu' }), /options: zone/);
  assert.throws(() => client.view('orders', { namespace: 'prod' }), /options: namespace/);
  assert.throws(() => new Client({ endpoints: 'unused:7442', logger: { warn() {} } }), /logger/);
});

test('no caller can change an instance', async (t) => {
  const [instance] = await (await openAtDenyingNodes(t)).client.lookup('orders');
  assert.ok([instance, instance.metadata, instance.endpoints, instance.endpoints.http].every(Object.isFrozen));
});

test('no answer is no empty list, and a signal ends the wait', async (t) => {
  const silent = createServer((socket) => socket.resume().on('error', () => {}));
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  t.after(() => silent.close());
  const { client } = open(t, { endpoints: `127.0.0.1:${silent.address().port}`, timeout: 300 });
  const calls = [
    (options) => client.lookup('orders', options),
    (options) => client.view('orders').instances(options),
    (options) => client.register({ service: 'orders', id: 'a', endpoints }, options),
  ];
  for (const call of calls) {
    const controller = new AbortController();
    await assert.rejects(call({ signal: controller.signal }), { code: 'UNAVAILABLE' });
    assert.deepEqual(getEventListeners(controller.signal, 'abort'), []);
    const aborted = call({ signal: controller.signal });
    controller.abort();
    await assert.rejects(aborted, { name: 'AbortError' });
  }
  await assert.rejects(client.nextNumber('invoice'), { code: 'UNKNOWN_OUTCOME' });
});

test('listeners that fail or never end delay nothing', async (t) => {
  const { client, name, warnings } = open(t);
  const sizes = [];
  const view = client
    .view(name)
    .once('change', () => assert.fail('thrown'))
    .once('change', async () => assert.fail('rejected'))
    .on('change', () => new Promise(() => {}))
    .on('change', (instances) => sizes.push(instances.length));
  await view.instances();
  await client.register({ service: name, id: 'a', endpoints }, { drain: 0 });
  await until(() => view.current.length);

  assert.deepEqual(sizes, [0, 1]);
  assert.match(warnings.join(), /thrown.*rejected/s);
});

test('an aborted wait holds nothing', async (t) => {
  const { client, name } = open(t);
  const first = await client.lock(name);
  const controller = new AbortController();
  const waiter = client.lock(name, { wait: Infinity, ttl: 3_600_000, signal: controller.signal });
  await until(() => hasWaiters(name));
  void first.release();
  controller.abort();

  await assert.rejects(waiter, { name: 'AbortError' });
  assert.ok((await client.lock(name, { wait: 20_000 })).token > first.token);
});

test('a blocked event loop knows that its lock is lost, and registers again', async (t) => {
  const { client, name } = open(t);
  const registration = await client.register({ service: name, id: 'a', endpoints }, { ttl: 1000, drain: 0 });
  const view = client.view(name);
  await view.instances();
  const lock = await client.lock(name, { ttl: 3000 });

  block(3500);

  assert.equal(lock.held, false);
  assert.equal(lock.signal.reason.code, 'LOCK_LOST');
  assert.ok(view.age > 3000);
  await until(() => view.age < 3000 && view.current.length && registration.state === 'registered');
  assert.equal(lock.held, false);
});

test('a lock and a lease outlast a series of blocks of a quarter of their ttl', async (t) => {
  const { client, name } = open(t);
  const states = [];
  const registration = await client.register({ service: name, id: 'a', endpoints }, { ttl: 4000, drain: 0 });
  registration.on('state', (state) => states.push(state));
  const lock = await client.lock(name, { ttl: 4000 });

  await workInSteps(6, 1000);

  assert.deepEqual([lock.held, states], [true, []]);
  await lock.release();
});

for (const [how, turn] of Object.entries({ setImmediate, setTimeout })) {
  test(`a lock outlasts blocks of a fifteenth of its ttl beside a registration, with ${how}`, async (t) => {
    const { client, name } = open(t);
    const lock = await client.lock(name, { ttl: 4500 });
    await client.register({ service: name, id: 'a', endpoints }, { ttl: 3000, drain: 0 });
    await setTimeout(Math.max(0, lock.remaining - 2300)); // The renewal is due when 2,250 remain.

    for (let step = 0; step < 12; step++) {
      block(300);
      await turn(0);
    }

    assert.ok(lock.held);
    await lock.release();
  });
}

test('with blocks of a fifteenth of its ttl, a lock also outlasts the end of its connection', async (t) => {
  const { client, name } = open(t);
  const sockets = [];
  const collect = ({ socket }) => sockets.push(socket);
  subscribe('net.client.socket', collect);
  t.after(() => unsubscribe('net.client.socket', collect));
  const lock = await client.lock(name, { ttl: 3000 });
  await workInSteps(3, 200);

  for (const socket of sockets.splice(0)) socket.resetAndDestroy();
  await workInSteps(12, 200);

  assert.ok(lock.held && sockets.length);
  await lock.release();
});

test('blocks that are longer than the patience with a node do not prevent a connection', async (t) => {
  const { client, name } = open(t);
  let instances;
  await setImmediate();
  void client.lookup(name).then((answer) => (instances = answer));
  await new Promise((resolve) => process.nextTick(resolve)); // The connection begins.

  await workInSteps(3, 1100);

  assert.deepEqual(instances, []);
});

test('a server is listed only while it listens, and an abort ends it', async (t) => {
  const { client, name } = open(t);
  const instance = { service: name, id: 'a', endpoints };
  const listeners = process.listenerCount('SIGTERM');
  const controller = new AbortController();
  const server = createServer();
  const served = client.serve(server, instance, { drain: 0, signal: controller.signal });
  assert.deepEqual(await client.lookup(name), []);
  server.listen(0, '127.0.0.1');
  await until(async () => (await client.lookup(name)).length);
  const taken = createServer().listen(server.address().port, '127.0.0.1');
  await assert.rejects(client.serve(taken, instance), { code: 'EADDRINUSE' });

  controller.abort();

  await assert.rejects(served, { name: 'AbortError' });
  assert.deepEqual([server.listening, await client.lookup(name), process.listenerCount('SIGTERM')], [false, [], listeners]);
  await assert.rejects(client.serve(server), /instance: missing/);
  await assert.rejects(client.serve(() => {}, instance), /server: wrong type/);
  await assert.rejects(client.serve(server, { ...instance, weight: 0 }), /weight: 0/);
});

/** Serves responses that never end. Returns when the server has a connection that has sent the text. */
async function serveOneConnection(t, text, options) {
  const { client, name, warnings } = open(t);
  const server = http.createServer((_, response) => response.write('more'));
  const served = client.serve(server.listen(0, '127.0.0.1'), { service: name, id: 'a', endpoints }, { drain: 0, ...options });
  await once(server, 'listening');
  const socket = connect(server.address().port, '127.0.0.1').on('error', () => {});
  t.after(() => socket.destroy());
  socket.resume().write(text);
  await once(server, text ? 'request' : 'connection');
  return { server, warnings, ended: Promise.all([served, once(socket, 'close')]) };
}

const REQUEST = 'GET / HTTP/1.1\r\nHost: test\r\n\r\n';
const STOP = { timeout: 20_000 };

test('a silent connection does not delay the stop', STOP, async (t) => {
  const { warnings, ended } = await serveOneConnection(t, '', { grace: LONGEST });
  process.emit('SIGTERM');
  await ended;
  assert.deepEqual(warnings, []);
});

test('a server that does not listen yet does not delay the stop', STOP, async (t) => {
  const { client, name } = open(t);
  const served = client.serve(createServer(), { service: name, id: 'a', endpoints }, { grace: LONGEST });
  process.emit('SIGTERM');
  await served;
  assert.deepEqual(await client.lookup(name), []);
});

test('a response that does not end is cut after the grace, also if somebody else closes the server', STOP, async (t) => {
  const { server, warnings, ended } = await serveOneConnection(t, REQUEST, { grace: 700 });
  const start = performance.now();
  server.close();
  await ended;
  assert.ok(performance.now() - start >= 700);
  assert.match(warnings.join(), /cuts 1 connection/);
});

test('a later SIGTERM ends the grace, and a copy of the first does not', STOP, async (t) => {
  const { warnings, ended } = await serveOneConnection(t, REQUEST, { grace: LONGEST });
  process.emit('SIGTERM');
  process.emit('SIGTERM');
  await setTimeout(1100);
  assert.deepEqual(warnings, []);
  process.emit('SIGTERM');
  await ended;
  assert.match(warnings.join(), /cuts 1 connection/);
});

test('a registration whose answer is lost is removed, and then drained', async (t) => {
  const times = {};
  const server = http.createServer(({ method }, response) => {
    times[method] = performance.now();
    if (method !== 'PUT') response.end(JSON.stringify({ epochId: '1', epochOrdinal: 1, revision: 1, lease: 1, instances: 1 }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const { client } = open(t, { endpoints: `127.0.0.1:${server.address().port}` });
  const registration = client.announce({ service: 'a', id: 'a', endpoints }, { drain: 300 });
  await until(() => times.PUT);

  await registration.close();

  assert.ok(performance.now() - times.DELETE > 290);
});

test('a logger that throws ends nothing', async (t) => {
  const fail = () => assert.fail('planned');
  const { client, name } = open(t, { logger: { debug: fail, info: fail, warn: fail } });
  const warning = once(process, 'warning');
  const registration = await client.register({ service: name, id: 'a', endpoints }, { drain: 0 });

  assert.equal(registration.state, 'registered');
  assert.match((await warning)[0].message, /the logger has failed/);
});

test('only an endpoint that has never answered gets a hint at the port', async (t) => {
  let answers = true;
  const list = JSON.stringify({ epochId: '1', epochOrdinal: 1, revision: 1, instances: [] });
  const server = http.createServer(({ socket }, response) => (answers ? response.end(list) : socket.resetAndDestroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const options = { endpoints: `127.0.0.1:${server.address().port}`, timeout: 1000 };
  const { client } = open(t, options);
  await client.lookup('orders');
  answers = false;

  await assert.rejects(client.lookup('orders'), ({ message }) => !message.includes('7442'));
  await assert.rejects(open(t, options).client.lookup('orders'), /7442/);
});

test('an endpoint without a port is told the usual one', () => {
  const failure = (url) => {
    const node = new Node(url);
    return new Transport({ nodes: [node], logger: { debug() {} } }).failed(node, new Retry('refused')).message;
  };
  for (const url of ['http://alpha', 'http://[::1]/a:1']) assert.match(failure(url), /has no port.*7442/);
  for (const url of ['http://alpha:80', 'http://[::1]:1/a']) assert.doesNotMatch(failure(url), /7442/);
});

test('a closed client loses its lock, and leaves the release to the holder', async (t) => {
  const { client, name } = open(t);
  const other = open(t).client;
  const lock = await other.lock(name);
  await other.close();

  assert.equal(lock.signal.reason.code, 'LOCK_LOST');
  await assert.rejects(client.lock(name), { code: 'CONFLICT' });
  await lock.release();
  assert.ok((await client.lock(name)).held);
});

test('hundreds of views and registrations leave nothing behind', async (t) => {
  const { client, name } = open(t);
  const names = Array.from({ length: 200 }, (_, number) => `${name}-${number}`);
  const views = names.map((service) => client.view(service));
  for (const service of names) client.announce({ service, id: 'a', endpoints }, { drain: 500, ttl: 60_000 });
  await until(() => views.every((view) => view.current?.length));
  await client.close();

  const other = open(t).client;
  for (const service of names) assert.deepEqual(await other.lookup(service), []);
});
