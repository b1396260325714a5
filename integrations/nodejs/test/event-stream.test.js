// SPDX-License-Identifier: Apache-2.0
// Views with event streams that are split and damaged at random. Needs no registry; TEST_SEED selects the cases.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { after, before, test } from 'node:test';
import { Node } from '../src/node.js';
import { Selector } from '../src/selector.js';
import { Task } from '../src/task.js';
import { Transport } from '../src/transport.js';
import { View } from '../src/view.js';

const SEED = process.env.TEST_SEED ?? '1';
const WORDS = ['', '\n', '\n\n', '\r', '\0', '\xff', ':', '"', 'null', '[]', '{}', '9'.repeat(400), '['.repeat(2000)];
const ignore = () => {};

let draws = 0;
const random = (bound) => createHash('sha256').update(`${SEED} ${draws++}`).digest().readUInt32BE() % bound;

function instance(id, status = 'up') {
  const endpoints = [{ name: 'http', protocol: 'http', host: '::1', port: 80 }];
  return { service: 'orders', id, status, endpoints, zone: '', weight: 1, version: '', metadata: { note: 'é€😀' } };
}

function event(kind, revision, fields) {
  const data = { epochId: 'e', epochOrdinal: 1, revision, ageMillis: 0, ...fields };
  return `event: ${kind}\nid: ${revision}\ndata: ${JSON.stringify(data)}\n\n`;
}

/** One character for each byte. */
const STREAM = Buffer.from(
  event('snapshot', 1, { instances: [instance('a'), instance('b')] }) +
    ': revision 1, age 5 ms\n\n' +
    event('change', 2, { changed: [instance('c'), instance('b', 'down')], removed: ['a'] }) +
    'event: failure\ndata: {"message":"the end"}\n\n',
).toString('latin1');

const scripts = [];
const server = http.createServer((request, response) => scripts[Number(request.url.slice(1))](response));
before(() => once(server.listen(0, '127.0.0.1'), 'listening'));
after(() => server.close().closeAllConnections());

/** Lets a view follow the stream. Returns what it knows when it connects again; rejects if it has another problem. */
async function follow(body) {
  const chunks = [];
  for (let at = 0; at < body.length; at += chunks.at(-1).length) {
    chunks.push(Buffer.from(body.slice(at, at + 1 + random([3, 100, 5000][random(3)])), 'latin1'));
  }
  let view;
  try {
    return await new Promise((resolve, reject) => {
      const logger = { debug: ignore, info: ignore, warn: () => queueMicrotask(checkProblem) };
      const checkProblem = () => (view.problem?.code ?? 'UNAVAILABLE') === 'UNAVAILABLE' || reject(view.problem);
      const nodes = [new Node(`http://127.0.0.1:${server.address().port}`)];
      const transport = new Transport({ nodes, token: ignore, timeout: 60_000, logger });
      let isSent = false;
      scripts.push(async (response) => {
        // On a busy machine, an attempt can time out before it gets here.
        if (isSent && !/timed out/.test(transport.lastFailure)) {
          return resolve({ instances: view.current, reason: transport.lastFailure });
        }
        isSent = true;
        for (const chunk of chunks) {
          response.write(chunk);
          await new Promise(setImmediate);
        }
        response.end();
      });
      view = new View(new Task(transport, 'view'), `/${scripts.length - 1}`, new Selector());
    });
  } finally {
    await view.close();
  }
}

test('chunks may end anywhere', async () => {
  for (const { instances, reason } of await Promise.all(Array.from({ length: 20 }, () => follow(STREAM)))) {
    const listed = instances.map(({ id, metadata }) => [id, metadata]);
    assert.deepEqual(listed, [['c', { note: 'é€😀' }]], `TEST_SEED=${SEED}`);
    assert.match(reason, /the end$/);
  }
});

test('a damaged stream only makes the view connect again', async () => {
  for (let round = 0; round < 10; round++) {
    const cases = Array.from({ length: 30 }, () => {
      const at = random(STREAM.length);
      const body = STREAM.slice(0, at) + WORDS[random(WORDS.length)] + STREAM.slice(at + random(4));
      return assert.doesNotReject(follow(body), `TEST_SEED=${SEED}: ${JSON.stringify(body)}`);
    });
    await Promise.all(cases);
  }
});

test('an unreadable event leaves the list', async () => {
  for (const [old, damaged] of [
    ['id: 2', 'id: \xff'],
    ['id: 2', 'di: 2'],
    ['"changed"', 'changed'],
  ]) {
    const { instances, reason } = await follow(STREAM.replace(old, damaged));
    assert.match(reason, /not readable/);
    assert.deepEqual(
      instances.map(({ id }) => id),
      ['a', 'b'],
    );
  }
});
