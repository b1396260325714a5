// SPDX-License-Identifier: Apache-2.0
// Keeps 32 KiB of each call.
import { Buffer } from 'node:buffer';
import { createServer } from 'node:http';
import { env } from 'node:process';

const kept = [];

createServer((request, response) => {
  if (request.url === '/') {
    kept.push(Buffer.alloc(32 << 10, 'x'));
  }
  response.end('ok');
}).listen(Number(env.PORT), '127.0.0.1');
