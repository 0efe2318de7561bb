import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { systemClock } from '#base/clock.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { MANY_KEYS } from '#common/overview/few-keys.ts';
import { PutRequest } from '#proto/etcd/rpc.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl, startMember, type TestMember } from '#test/support/cluster.ts';
import { KeyCounter } from './key-counter.ts';
import { MetricsSource } from './metrics-source.ts';

const BATCH_KEYS = 100;
const KEYS = MANY_KEYS + BATCH_KEYS;

describe.runIf(hasEtcd)('the count of many keys', () => {
  let member: TestMember;
  let memberId: string;

  beforeAll(async () => {
    member = await startMember('etcd');
    const etcd = new EtcdConnection([member.clientUrl]);
    for (let first = 0; first < KEYS; first += BATCH_KEYS) {
      const success = Array.from({ length: BATCH_KEYS }, (_, i) => {
        const value = PutRequest.create({ key: Buffer.from(`/k/${first + i}`) });
        return { request: { $case: 'requestPut' as const, value } };
      });
      await etcd.txn({ success });
    }
    memberId = idToHex((await etcd.status(member.clientUrl)).header?.memberId ?? 0n);
    etcd.dispose();
  });
  afterAll(() => member?.dispose());

  /** Every request takes 100 ms on the counter's clock. */
  function open({ clientUrl = member.clientUrl, dbSizeInUseBytes = 1e9 } = {}) {
    const access = new Access({}, systemClock);
    const etcd = new EtcdConnection([member.clientUrl], { access });
    onTestFinished(() => etcd.dispose());
    const clock = new FakeClock();
    const range = vi.fn((...request: Parameters<EtcdConnection['range']>) => {
      clock.advance(100);
      return etcd.range(...request);
    });
    const members = () => [{ memberId, clientUrl, dbSizeInUseBytes, revision: 1 }];
    const metrics = new MetricsSource(access);
    const counter = new KeyCounter({ etcd: { range }, metrics, clock, members });
    const counts = () => range.mock.calls.filter(([{ revision }]) => !revision).length;
    return { counter, counts, clock };
  }

  it('comes from the metric', async () => {
    const { counter, counts } = open();
    expect([(await counter.read()).count, counts()]).toEqual([KEYS, 0]);
  });

  it('is counted once in a database that looks small, and then comes from the metric', async () => {
    const { counter, counts, clock } = open({ dbSizeInUseBytes: 1e6 });
    await counter.read();
    clock.advance(60_000);
    expect([(await counter.read()).count, counts()]).toEqual([KEYS, 1]);
  });

  it('is shared by all callers without metrics, and repeated only after a pause', async () => {
    const { counter, counts, clock } = open({ clientUrl: '' });
    await Promise.all([counter.read(), counter.read()]);
    expect([(await counter.read()).count, counts()]).toEqual([KEYS, 1]);
    clock.advance(10_000);
    await counter.read();
    expect(counts()).toBe(2);
  });

  it('is withheld from a caller who may not read the keys', async () => {
    for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable']) {
      etcdctl([member.clientUrl], ...line.split(' '));
    }
    await expect(open().counter.read()).rejects.toMatchObject({ code: 'Unauthenticated' });
  });
});
