import { once } from 'node:events';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { WatchRequest } from '#proto/etcd/rpc.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { folder } from '../incidents.ts';
import { canDelaySyncs, ETCD_3_7, Scene } from '../scene.ts';
import { Operator } from './operator.ts';

const [UNSAFE, PATCHED] = [builtEtcd('3.5.4'), builtEtcd('3.5.37')];

describe.runIf(ETCD_3_7)('the plan repairs', inFull, () => {
  test.runIf(UNSAFE && PATCHED)('an unsafe version whose upgrade was left unfinished', async () => {
    const program = join(folder(), 'etcd');
    symlinkSync(UNSAFE as string, program);
    const scene = await Scene.start({ command: [program] });
    const operator = new Operator(scene.cluster.members);
    rmSync(program);
    symlinkSync(PATCHED as string, program);
    await operator.restart([scene.followers[0]], () => {});
    const taken = await operator.follow({
      hands: { upgrade: (members) => operator.restart(members, () => {}) },
    });
    expect(taken).toEqual(['save-backup', 'upgrade']);
    expect(operator.reports[0]?.steps[1]?.findings).toEqual(['unsafe-version', 'version-skew']);
  });

  test.runIf(canDelaySyncs)("a leader's slow disk", async () => {
    const scene = await Scene.start();
    const operator = new Operator(scene.cluster.members);
    const release = await scene.delaySyncs(scene.leader, '300ms');
    const relieve = async () => {
      await release();
      expect(await scene.leader.leads()).toBe(false);
    };
    const taken = await operator.follow({ hands: { 'relieve-disk': relieve } });
    expect(taken).toEqual(['move-leader', 'relieve-disk']);
  });

  test('a leader that keeps pausing', async () => {
    const scene = await Scene.start();
    const operator = new Operator(scene.cluster.members);
    let [pauses, isOver] = [0, false];
    let pausing = Promise.resolve();
    scene.repeat(async () => {
      if (isOver) return;
      const leader = await scene.cluster.leader();
      if (!isOver) pausing = scene.pause(leader, 2_500);
      await pausing;
      pauses += 1;
    }, 3_000);
    await until('five leaders were paused', () => pauses >= 5, 120_000);
    // Raising a container's CPU limit restarts it.
    const end = async () => {
      isOver = true;
      await pausing;
      await operator.restart(scene.cluster.members, () => {});
    };
    const incident = { name: 'a leader that keeps pausing', scene, causes: ['leader-flapping'] };
    expect(await operator.follow({ incident, hands: { 'find-pauses': end } })).toEqual([
      'find-pauses',
    ]);
  });

  test('clients that leak leases and watches, read no events, and list too much', async () => {
    const scene = await Scene.start({ count: 1 });
    const operator = new Operator(scene.cluster.members);
    const count = (name: string) => scene.metric(scene.leader, `etcd_debugging_mvcc_${name}_total`);
    const watcher = scene.etcdctl('watch', '/w');
    await until('the watch exists', async () => (await count('watcher')) > 0);
    watcher.kill('SIGSTOP');
    await scene.times(1_000, () => scene.put('/w', 10_000), 1);
    await scene.times(10_100, (i) => scene.etcd.leaseGrant({ TTL: 3_600, ID: BigInt(i + 1) }));
    const stream = scene.leader.client.watch({ key: '/leak' }, () => {});
    const leak = async (watches: number) => {
      const requestUnion = {
        $case: 'createRequest',
        value: { key: Buffer.from('/leak') },
      } as const;
      for (let i = 0; i < watches; i++) stream.write(WatchRequest.fromPartial({ requestUnion }));
    };
    await leak(10_100);
    let isLeaking = true;
    scene.repeat(async () => isLeaking && leak(20), 100);
    await until('the watches exist', async () => (await count('watcher')) > 10_100);
    await scene.times(100, (i) => scene.put(`/big/${i}`, 100_000), 10);
    let isListing = true;
    const args = ['get', '/big/', '--prefix', '-w', 'protobuf'];
    // On a busy machine, one client would stay below the rate that raises the finding.
    for (let clients = 0; clients < 3; clients++) {
      scene.repeat(async () => isListing && once(scene.etcdctl(...args), 'exit'), 400);
    }
    const taken = await operator.follow({
      hands: {
        'limit-reads': () => {
          isListing = false;
        },
        'cancel-watches': () => {
          isLeaking = false;
          stream.cancel();
        },
        'read-events': () => watcher.kill('SIGKILL'),
        'revoke-leases': () => scene.times(1_000, (i) => scene.etcd.leaseRevoke(BigInt(i + 1))),
      },
    });
    expect(taken).toEqual(['limit-reads', 'cancel-watches', 'read-events', 'revoke-leases']);
  });
});
