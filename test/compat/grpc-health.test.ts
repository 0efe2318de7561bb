import { credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { expect } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { HealthCheckResponse } from '#proto/grpc/health.ts';
import { HealthClient } from '#remote/clients.ts';
import type { TestMember } from '../support/cluster.ts';
import { compatSuite } from './support/compat.ts';
import { call, failure } from './support/grpc.ts';

const SERVING = { status: 1 };
const SERVICE_UNKNOWN = { status: 3 };

async function withHealth<T>(target: TestMember, run: (health: HealthClient) => Promise<T>) {
  const health = new HealthClient(target.address, credentials.createInsecure());
  try {
    return await run(health);
  } finally {
    health.close();
  }
}

function check(health: HealthClient, service: string): Promise<HealthCheckResponse> {
  return call((...rest) => health.check({ service }, ...rest));
}

/** Returns the first response of a Watch, and its status after cancellation. */
async function watchOnce(health: HealthClient, service: string) {
  const received: HealthCheckResponse[] = [];
  let ended: number | undefined;
  const stream = health.watch({ service }, new Metadata());
  stream.on('data', (response: HealthCheckResponse) => received.push(response));
  stream.on('error', (error: ServiceError) => {
    ended = error.code;
  });
  await until(`the health of "${service}"`, () => received.length > 0 || undefined);
  // Makes a round trip on the same connection. If the server closed the stream, it would be closed by now.
  await check(health, '');
  const statusBeforeCancel = ended;
  stream.cancel();
  const code = await until('the end of the stream', () => ended);
  return { received, endedByItself: statusBeforeCancel, code };
}

compatSuite('Health over gRPC', [], (compat) => {
  compat('health: reports SERVING for the server', (target) =>
    withHealth(target, async (health) => {
      const response = await check(health, '');
      expect(response).toEqual(SERVING);
      return response;
    }),
  );

  compat('health: returns NOT_FOUND for any named service', (target) =>
    withHealth(target, async (health) => {
      const errors = [
        await failure(check(health, 'etcdserverpb.KV')),
        await failure(check(health, 'none')),
      ];
      expect(errors[0]).toEqual({ code: status.NOT_FOUND, message: 'unknown service' });
      return errors;
    }),
  );

  compat('health: a watch sends the current status and stays open', (target) =>
    withHealth(target, async (health) => {
      const watches = [await watchOnce(health, ''), await watchOnce(health, 'none')];
      expect(watches.map(({ received }) => received)).toEqual([[SERVING], [SERVICE_UNKNOWN]]);
      expect(watches.map(({ endedByItself }) => endedByItself)).toEqual([undefined, undefined]);
      return watches;
    }),
  );
});
