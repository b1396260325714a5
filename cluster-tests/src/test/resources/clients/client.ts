// SPDX-License-Identifier: Apache-2.0
/** Uses the types that openapi-typescript has made. Arguments: URL and token. */
import createClient from 'openapi-fetch';
import type { paths } from './muster.js';

declare const process: { argv: string[] };

const [url, token] = process.argv.slice(2);
const muster = createClient<paths, 'application/json'>({ baseUrl: url, headers: { authorization: `Bearer ${token}` } });

/** Returns the data of a successful response. */
function dataOf<T>({ data, error }: { data?: T; error?: unknown }): T {
  if (data === undefined) {
    throw new Error(JSON.stringify(error));
  }
  return data;
}

function check(actual: unknown, expected: unknown) {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) {
    throw new Error(`${JSON.stringify(actual)} (expected: ${JSON.stringify(expected)})`);
  }
}

const service = 'typescript';
const endpoints = [{ name: 'http', protocol: 'http', host: '10.0.0.1', port: 8080 }];
const register = async (id: string, lease: number) =>
  dataOf(
    await muster.PUT('/v1/services/{service}/{id}', { params: { path: { service, id } }, body: { lease, endpoints } }),
  );

const { lease } = dataOf(await muster.POST('/v1/leases', { body: { ttlMillis: 30_000 } }));
await register('a', lease);
const renewal = await muster.POST('/v1/leases/{leases}/keep-alive', { params: { path: { leases: [lease] } } });
check(dataOf(renewal).unknown, []);

const found = await muster.GET('/v1/services/{service}', { params: { path: { service } } });
check(dataOf(found).instances.map(({ endpoints }) => endpoints?.[0]?.host), ['10.0.0.1']);
await register('b', lease);
const index = found.response.headers.get('x-muster-index') ?? '';
const changed = await muster.GET('/v1/services/{service}', { params: { path: { service }, query: { index } } });
check(dataOf(changed).instances.map(({ id }) => id), ['a', 'b']);

const keyspace = 'typescript';
dataOf(await muster.PUT('/v1/keyspaces/{keyspace}', { params: { path: { keyspace } } }));
const numbers = await muster.POST('/v1/keyspaces/{keyspace}/next', { params: { path: { keyspace } }, body: { size: 3 } });
check(Number(dataOf(numbers).last) - Number(dataOf(numbers).first), 2);

const { events } = dataOf(await muster.GET('/v1/events', { params: { query: { service } } }));
check(events.map(({ type }) => type), ['instance-registered', 'instance-registered']);

dataOf(await muster.DELETE('/v1/leases/{lease}', { params: { path: { lease } } }));
check(dataOf(await muster.GET('/v1/services/{service}', { params: { path: { service } } })).instances, []);
