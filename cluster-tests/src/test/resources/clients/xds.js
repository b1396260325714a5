// SPDX-License-Identifier: Apache-2.0
// Calls a service without a pause, four calls at a time. Prints which instances have answered in the last tenth of a second,
// and each failed call. Usage: node xds.js xds:///SERVICE
const grpc = require('@grpc/grpc-js');
require('@grpc/grpc-js-xds').register();

const bytes = (value) => value;
const client = new grpc.Client(process.argv[2], grpc.credentials.createInsecure());
const answered = new Set();
function call() {
  const options = { deadline: Date.now() + 30000 };
  client.makeUnaryRequest('/test.Instance/Who', bytes, bytes, Buffer.alloc(0), options, (error, answer) => {
    if (error) {
      console.log(`failed ${error.code}: ${error.details}`);
    } else {
      answered.add(answer.toString());
    }
    setTimeout(call, error ? 100 : 0);
  });
}
for (let calls = 0; calls < 4; calls++) {
  call();
}
setInterval(() => {
  console.log(`knows ${[...answered].join(' ')}`);
  answered.clear();
}, 100);
