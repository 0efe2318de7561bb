import { status as GrpcStatus, Server, ServerCredentials } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { KVService, MaintenanceService, StatusResponse } from '#proto/etcd/rpc.ts';
import { testEndpoints } from './endpoint-test.ts';

type Answer = (call: unknown, callback: (error: object | null, value?: unknown) => void) => void;

const refuses: Answer = (_call, callback) =>
  callback({ code: GrpcStatus.PERMISSION_DENIED, details: 'etcdserver: permission denied' });

/** Tests an endpoint with this Status handler, as a user who may not read "\0". */
async function found(status: Answer) {
  const server = new Server();
  server.addService({ status: MaintenanceService.status }, { status });
  server.addService({ range: KVService.range }, { range: refuses });
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    ),
  );
  try {
    return (await testEndpoints([`127.0.0.1:${port}`]))[0];
  } finally {
    server.forceShutdown();
  }
}

test('treats a Status call that is denied permission as a reachable etcd', async () => {
  expect(await found(refuses)).toMatchObject({ ok: true, version: null, error: null });
});

test('reports a version problem for an etcd that is too old', async () => {
  const old: Answer = (_call, callback) =>
    callback(null, { ...StatusResponse.create(), version: '3.3.27' });
  expect(await found(old)).toMatchObject({ ok: false, problem: 'version' });
});
