// SPDX-License-Identifier: Apache-2.0
// A service that answers with the content of its file "version". The version "picky" does not start on the host epsilon,
// and the version "broken" answers with 500.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';

const version = readFileSync('version', 'utf8');
if (version === 'picky' && hostname() === 'epsilon') {
  console.log('no database on this host');
  process.exit(3);
}
const status = version === 'broken' ? 500 : 200;
createServer((request, response) => response.writeHead(status, { connection: 'close' }).end(version)).listen(process.env.PORT);
