// SPDX-License-Identifier: Apache-2.0
// GET /N answers with a row for SQL: the next number from N on, and its source. usage: invoices.mjs PORT
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { Client } from '../../../../../../integrations/nodejs/src/index.js';

const client = new Client();
createServer(async (request, response) => {
  await setTimeout(50);
  let number;
  do number = await client.nextNumber('invoice');
  while (number < BigInt(request.url.slice(1)));
  response.end(`${number}, 'node'`);
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log('Listening'));
