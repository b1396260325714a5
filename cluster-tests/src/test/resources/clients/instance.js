// SPDX-License-Identifier: Apache-2.0
// Instances of a service that answer after 20 ms with their port. Usage: node instance.js PORT...
const grpc = require('@grpc/grpc-js');

const bytes = (value) => value;
const path = '/test.Instance/Who';
const who = {
  path,
  requestStream: false,
  responseStream: false,
  requestSerialize: bytes,
  requestDeserialize: bytes,
  responseSerialize: bytes,
  responseDeserialize: bytes,
};
for (const port of process.argv.slice(2)) {
  const server = new grpc.Server();
  server.addService({ who }, { who: (call, answer) => setTimeout(() => answer(null, Buffer.from(port)), 20) });
  server.bindAsync(`127.0.0.1:${port}`, grpc.ServerCredentials.createInsecure(), () => {});
}
