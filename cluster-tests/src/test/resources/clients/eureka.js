// SPDX-License-Identifier: Apache-2.0
// Registers "js-app" with the client of Eureka for JavaScript, and prints twice a second which instances it knows.
// Usage: node eureka.js PORT PORT..., the HTTP ports of the nodes.
const { Eureka } = require('eureka-js-client');

const port = { $: 3000, '@enabled': true };
const dataCenterInfo = { '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo', name: 'MyOwn' };
const serviceUrls = process.argv.slice(2).map((node) => `http://127.0.0.1:${node}/eureka/apps/`);
const client = new Eureka({
  instance: {
    app: 'js-app', instanceId: 'js-1', hostName: '10.0.0.3', ipAddr: '10.0.0.3', vipAddress: 'js-app', port, dataCenterInfo,
  },
  eureka: { serviceUrls: { default: serviceUrls }, heartbeatInterval: 1000, registryFetchInterval: 1000, maxRetries: 10 },
});
client.logger.level('warn');
client.start();

setInterval(() => {
  const known = Object.entries(client.cache.app).flatMap(([name, instances]) =>
    instances.map((instance) => `${name.toLowerCase()}/${instance.hostName}:${instance.port.$}`));
  console.log(`knows ${known.sort().join(' ')}`);
}, 500);
