/** Tests the data of the storage view, and member maintenance, on a real etcd. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { systemClock } from '#base/clock.ts';
import { until } from '#base/testing/wait.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { RemoteMembers } from '../overview/member-list.ts';
import { ClusterAccess } from '../users/access.ts';
import { defragment } from './defragment.ts';
import { StorageInspector } from './storage.ts';
import { compareHashes } from './storage-checks.ts';
import { unreachableReason } from './unreachable-reason.ts';

it('unreachableReason explains why a member reports no size', () => {
  const why = (change: object) => {
    const node = { name: 'n1', memberId: 'ab', error: null, process: null, reach: 'silent' };
    return unreachableReason({ ...node, ...change } as NodeView).why;
  };
  expect(why({ reach: 'unseen' })).toBe('unseen');
  expect(why({ reach: 'unseen', name: 'ab' })).toBe('notStarted');
  expect(why({ reach: 'refuses' })).toBe('refuses');
  expect(why({ process: { pid: null } })).toBe('stopped');
  expect(why({ process: { pid: 7, state: 'paused' } })).toBe('paused');
  expect(why({ process: { pid: 7 } })).toBe('starting');
  expect(why({ error: 'connection refused' })).toBeUndefined();
});

describe.skipIf(!hasEtcd)('storage inspection of a real etcd', () => {
  let member: TestMember;
  let etcd: EtcdConnection;
  let monitor: ClusterMonitor;
  let storage: StorageInspector;

  beforeAll(async () => {
    member = await startMember('etcd', ['--quota-backend-bytes', '67108864']);
    const endpoints = [member.clientUrl];
    etcd = new EtcdConnection(endpoints);
    const [access, clock] = [new Access(), systemClock];
    monitor = new ClusterMonitor({
      id: 'far',
      kind: 'remote',
      access,
      clock,
      wallClockMs: Date.now,
      endpoints: () => endpoints,
      members: new RemoteMembers(etcd, () => endpoints),
      traits: () => ({
        name: 'far',
        engine: null,
        throwAway: false,
        readOnly: false,
        guarded: false,
        color: null,
        group: null,
      }),
    });
    storage = new StorageInspector({
      timeline: () => [],
      etcd,
      monitor,
      clock,
      wallClockMs: Date.now,
      access: new ClusterAccess({ etcd, clock, name: () => null }),
      supervisor: null,
    });
  });
  afterAll(async () => {
    storage?.dispose();
    monitor?.dispose();
    etcd?.dispose();
    await member?.dispose();
  });

  it('polls without adding Raft log entries while an alarm is active', inFull, async () => {
    const action = AlarmRequest_AlarmAction.ACTIVATE;
    await etcd.alarm({ action, memberID: 0n, alarm: AlarmType.CORRUPT });
    const views: StorageView[] = [];
    const following = storage.follow({ push: (view) => void views.push(view), end: () => {} });
    const alarms = [{ memberId: idToHex(0n), type: 'CORRUPT' }];
    const withAlarms = () => views.filter((view) => view.alarms.length > 0);
    await until('the alarm is reported', () => withAlarms()[0]);
    expect(withAlarms()[0]).toMatchObject({ alarms, quotaBytes: 67_108_864 });
    const { raftIndex } = await etcd.status(member.clientUrl);
    await until('it was looked at twice more', () => withAlarms()[2]);
    expect((await etcd.status(member.clientUrl)).raftIndex).toBe(raftIndex);
    following.dispose();
    await etcd.alarm({
      action: AlarmRequest_AlarmAction.DEACTIVATE,
      memberID: 0n,
      alarm: AlarmType.CORRUPT,
    });
  });

  it('refuses to defragment while the CORRUPT alarm is active, even with insist', async () => {
    const alarm = { memberID: 0n, alarm: AlarmType.CORRUPT };
    const { nodes } = await monitor.examine({ depth: 'progress' });
    const input = { clusterId: 'far', node: nodes[0]?.name ?? '', insist: false };
    await etcd.alarm({ ...alarm, action: AlarmRequest_AlarmAction.ACTIVATE });
    try {
      for (const insist of [false, true]) {
        await expect(
          storage.defragment({ ...input, insist, requiresEqualData: true }),
        ).rejects.toMatchObject({
          code: 'FailedPrecondition',
          message: expect.stringContaining('would delete the evidence'),
        });
      }
      // Callers from earlier releases do not set the option.
      expect((await storage.defragment({ ...input, insist: true })).afterBytes).toBeGreaterThan(0);
    } finally {
      await etcd.alarm({ ...alarm, action: AlarmRequest_AlarmAction.DEACTIVATE });
    }
    const checked = { ...input, requiresEqualData: true };
    expect((await storage.defragment(checked)).afterBytes).toBeGreaterThan(0);
  });

  it('returns a hash even if nothing was written since the compaction', async () => {
    const { header } = await etcd.put({ key: Buffer.from('a') });
    const revision = header?.revision ?? 0;
    await etcd.compact({ revision, physical: true });
    const interest = monitor.follow(() => {});
    const isSeen = () => monitor.overview().leader !== null || undefined;
    await until('the member is seen', isSeen);
    const { signal } = new AbortController();
    const compared = await compareHashes({ monitor, etcd }, { signal });
    interest.dispose();
    const member = { error: null, hash: expect.any(Number) };
    expect(compared).toMatchObject({ revision, members: [member] });
  });

  it('refuses to defragment a member that is behind', async () => {
    const { header, raftAppliedIndex } = await etcd.status(member.clientUrl);
    const memberId = idToHex(header?.memberId ?? 0n);
    const node = { name: 'm0', memberId, clientUrl: member.clientUrl } as NodeView;
    await expect(defragment(etcd, node, raftAppliedIndex + 9, systemClock)).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('m0 while it is 9 entries behind'),
    });
    const done = await defragment(etcd, node, raftAppliedIndex, systemClock);
    expect(done.afterBytes).toBeGreaterThan(0);
  });
});
