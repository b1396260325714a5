// SPDX-License-Identifier: Apache-2.0
// Answers with the name of its folder, which is its version. Only with LINGER does it handle SIGTERM.
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename } from 'node:path';
import process, { cwd, env } from 'node:process';
import { setTimeout } from 'node:timers';

createServer((request, response) => {
  response.statusCode = existsSync('unready') ? 503 : 200;
  setTimeout(() => response.end(basename(cwd())), request.url === '/slow' ? 5000 : 0);
}).listen(Number(env.PORT), env.HOST);

if (env.LINGER) {
  process.on('SIGTERM', () => setTimeout(() => process.exit(), Number(env.LINGER)));
}
