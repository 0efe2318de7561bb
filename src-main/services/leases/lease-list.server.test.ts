import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import type { ListedLease } from '#contract/leases/leases.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inParallel } from '../shared/parallel.ts';
import { Cable } from '../testing/cable.ts';
import { listLeases } from './lease-list.ts';

const IDS = Array.from({ length: 200 }, (_, i) => BigInt(i + 1));
const ALL = IDS.map((id) => `${id.toString(16)} /pods/${id}`).sort();

describe.skipIf(!hasEtcd)('listing all leases', () => {
  let member: TestMember;

  beforeAll(async () => {
    member = await startMember('etcd');
    const etcd = new EtcdConnection([member.clientUrl]);
    await inParallel(IDS, 50, async (ID) => {
      await etcd.leaseGrant({ ID, TTL: 600 });
      await etcd.put({ key: Buffer.from(`/pods/${ID}`), lease: ID });
    });
    etcd.dispose();
    const ctl = (...args: string[]) => etcdctl('--endpoints', member.clientUrl, ...args);
    ctl('user', 'add', 'guest:secret');
    enableAuth(ctl);
  });
  afterAll(() => member.dispose());

  async function connect(name = 'root') {
    const cable = new Cable(member.clientUrl);
    const access = new Access({ user: { name, password: 'secret' } });
    const etcd = new EtcdConnection([await cable.open()], { access });
    onTestFinished(() => {
      etcd.dispose();
      cable.close();
    });
    const list = async (prefix = '') => {
      const leases: ListedLease[] = [];
      const { signal } = new AbortController();
      for await (const lease of listLeases(etcd, Buffer.from(prefix), signal)) leases.push(lease);
      return leases.map(({ id, keys }) => `${id} ${keys}`).sort();
    };
    return { cable, etcd, list, ordinaryCalls: vi.spyOn(etcd, 'leaseTimeToLive') };
  }

  it('needs no ordinary call on a healthy connection', async () => {
    expectToCross('leases: burst of queries');
    const { list, ordinaryCalls } = await connect();
    expect(await list()).toEqual(ALL);
    expect(ordinaryCalls).not.toHaveBeenCalled();
  });

  it.each<[string, (cable: Cable) => void]>([
    ['is cut', (cable) => cable.cut()],
    ['goes silent', (cable) => cable.forget()],
  ])('is complete if the connection %s during the burst', async (_name, interrupt) => {
    const { cable, etcd, list, ordinaryCalls } = await connect();
    const burst = etcd.leaseBurst.bind(etcd);
    etcd.leaseBurst = (...args) => {
      const sent = burst(...args);
      interrupt(cable);
      return sent;
    };
    expect(await list()).toEqual(ALL);
    expect(ordinaryCalls).toHaveBeenCalled();
  });

  it('repeats a query that timed out, as during the election after a hung leader', async () => {
    const { list, ordinaryCalls } = await connect();
    const rule = { code: 'Timeout', outcome: 'unknown', elsewhere: true, endpoint: '' } as const;
    const timeout = new RemoteError(rule, 'timed out');
    ordinaryCalls.mockRejectedValueOnce(timeout);
    expect(await list('/pods/200')).toEqual(['c8 /pods/200']);
    ordinaryCalls.mockRejectedValue(timeout);
    await expect(list('/pods/200')).rejects.toBe(timeout);
  });

  it('falls back to all leases if the user may not read the prefix', async () => {
    const { list } = await connect('guest');
    expect(await list('/pods/1')).toHaveLength(IDS.length);
  });
});
