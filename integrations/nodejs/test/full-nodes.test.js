// SPDX-License-Identifier: Apache-2.0
// Calls at nodes that have no memory. Needs no registry.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { test } from 'node:test';
import { Node } from '../src/node.js';
import { Transport } from '../src/transport.js';

const LIMIT = { code: 'LIMIT', message: 'no memory', hint: 'wait' };
const FULL = { ...LIMIT, tryAnotherNode: true };
const ANSWER = { epochId: 'e', epochOrdinal: 1, revision: 1 };
const ignore = () => {};

/** Calls two nodes, which give these answers in turn. Returns the outcome, and how many nodes were asked. */
async function call(...answers) {
  const asked = new Set();
  const server = http.createServer((request, response) => {
    asked.add(request.url);
    const body = answers.shift();
    response.writeHead(body.code ? 429 : 200, { 'retry-after': '60' }).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const nodes = ['a', 'b'].map((name) => new Node(`http://127.0.0.1:${server.address().port}/${name}`));
  const transport = new Transport({ nodes, token: ignore, timeout: 30_000, logger: { debug: ignore } });
  try {
    return [(await transport.call('GET', '/', { patience: 30_000 })).body, asked.size];
  } catch (error) {
    return [error.code, asked.size];
  } finally {
    server.close().closeAllConnections();
  }
}

test('a call goes on at another node', async () => {
  assert.deepEqual(await call(FULL, ANSWER), [ANSWER, 2]);
});

test('a call waits if all nodes are full', async () => {
  assert.deepEqual(await call(FULL, FULL, ANSWER), ['LIMIT', 2]);
});

test('a call waits after any other limit', async () => {
  assert.deepEqual(await call(LIMIT, ANSWER), ['LIMIT', 1]);
});
