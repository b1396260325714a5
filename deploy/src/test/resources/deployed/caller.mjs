// SPDX-License-Identifier: Apache-2.0
// Calls the service "web" 20 times a second, and writes the outcome of each call as a line to the file "calls" in its home.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { Client } from 'muster-client';

const web = new Client().view('web');
await web.choose();
createServer((request, response) => response.end()).listen(process.env.PORT);
for (;;) {
  let outcome;
  try {
    const response = await fetch((await web.choose()).endpoints.http.url, { signal: AbortSignal.timeout(20_000) });
    outcome = `${response.status} ${await response.text()}`;
  } catch (error) {
    outcome = `failed ${error} ${error.cause}`;
  }
  appendFileSync(`${process.env.HOME}/calls`, `${outcome}\n`);
  await setTimeout(50);
}
