// SPDX-License-Identifier: Apache-2.0
// Prints the numbers a second after a warm-up. usage: take.mjs ENDPOINT RESERVE_SECONDS SECONDS
import { Client } from '../../integrations/nodejs/src/index.js';

const [endpoints, reserve, seconds] = process.argv.slice(2);
const client = new Client({ endpoints, reserve: 1000 * Number(reserve) });

/** @param {number} millis */
async function measure(millis) {
  let count = 0;
  const start = performance.now();
  for (; performance.now() - start < millis; count += 20) {
    for (let i = 0; i < 20; i++) await client.nextNumber('invoice');
  }
  return (1000 * count) / (performance.now() - start);
}

await measure(500 * Number(seconds));
console.log(`tps = ${await measure(1000 * Number(seconds))}`);
await client.close();
