// SPDX-License-Identifier: Apache-2.0
// A server that answers with its pid. usage: orders.mjs alone|cluster|managed|forgotten
// The primary of "managed" knows nothing of the registry, like a process manager. In "forgotten", its workers pass no instance either.
// A worker does not listen while the file SERVICE exists.
import cluster from 'node:cluster';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { Client } from '../../../../../../integrations/nodejs/src/index.js';

const mode = process.argv[2];
const { SERVICE: service, ADDRESS: address } = process.env;
const instance = { service, id: 'a', endpoints: [`http://${address}`] };
const options = { drain: 1000 };
const client = new Client();

if (cluster.isPrimary && mode !== 'alone') {
  let stopping = false;
  for (let i = 0; i < 2; i++) cluster.fork();
  cluster.on('exit', (worker) => stopping || worker.exitedAfterDisconnect || cluster.fork());
  if (mode === 'cluster') {
    await client.serve(cluster, instance, { drain: 2000 }); // Longer than the workers would wait by themselves.
  } else {
    process.on('SIGTERM', () => {
      stopping = true;
      for (const worker of Object.values(cluster.workers)) worker.process.kill('SIGINT');
    });
  }
} else {
  const view = client.view(service);
  const server = createServer(async (request, response) => {
    await view.instances();
    response.end(String(process.pid));
  });
  const [host, port] = address.split(':');
  setTimeout(() => {
    if (existsSync(service)) process.exit(1);
    console.log('application loaded');
    server.listen(Number(port), host);
  }, 300);
  if (mode === 'cluster' || mode === 'forgotten') await client.serve(server, undefined, { drain: 0 });
  else await client.serve(server, instance, options);
}
await client.close();
