import { assert, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { MaintenanceService } from '#proto/etcd/rpc.ts';
import { RpcStatus } from '../rpc/status.ts';
import { Guard } from './guard.ts';
import { TestBackend } from './testing/backend.ts';
import { TEST_SECRETS } from './testing/secrets.ts';

it('lets a learner serve only the streams that are marked for learners', async () => {
  const backend = new TestBackend();
  backend.currentStatus.isLearner = true;
  const guard = new Guard(backend, {
    clock: new FakeClock(),
    secrets: TEST_SECRETS,
    logger: silentLogger,
    watchProgressIntervalMs: 600_000,
  });
  const { signal } = new AbortController();
  const metadata = { get: () => undefined };
  const context = { metadata, signal, aborted: false, deadline: undefined, peer: 'test' };
  const sink = { write: () => true, onDrain: () => {} };
  const call = (forLearners?: boolean) => {
    const method = guard.serverStream(MaintenanceService.snapshot, async () => {}, forLearners);
    assert(method.kind === 'serverStream');
    return method.invoke(Buffer.alloc(0), sink, context);
  };
  await expect(call()).rejects.toMatchObject({ status: RpcStatus.UNAVAILABLE });
  await expect(call(true)).resolves.toBeUndefined();
});
