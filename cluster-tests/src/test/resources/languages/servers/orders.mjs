// SPDX-License-Identifier: Apache-2.0
// A server that answers with its pid. usage: orders.mjs alone|cluster|managed
// The primary of "managed" knows nothing of the registry, like a process manager.
import cluster from 'node:cluster';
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
    await client.serve(cluster, instance, options);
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
    console.log('application loaded');
    server.listen(Number(port), host);
  }, 300);
  await client.serve(server, mode === 'cluster' ? undefined : instance, options);
}
await client.close();
