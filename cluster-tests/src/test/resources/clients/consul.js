// SPDX-License-Identifier: Apache-2.0
// Watches services with the client of Consul for Node.js, and prints which instances it knows.
// Usage: node consul.js PORT SERVICE SERVICE..., the HTTP port of a node.
const Consul = require('consul');

const [port, ...services] = process.argv.slice(2);
const client = new Consul({ host: '127.0.0.1', port });
const known = {};
for (const service of services) {
  const watch = client.watch({ method: client.health.service, options: { service, passing: true } });
  watch.on('change', (entries) => {
    known[service] = entries.map(({ Service }) => `${Service.Service}/${Service.Address}:${Service.Port}`);
    console.log(`knows ${Object.values(known).flat().sort().join(' ')}`);
  });
  watch.on('error', (error) => console.log(`${service}: ${error.message}`));
}
