// @module-tag full
/** Tests what a watch reports after its connection was cut, against real servers. */
import { cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { until } from '#base/testing/wait.ts';
import { Cable } from '#services/testing/cable.ts';
import { etcdctlAlone } from '#test/compat/support/etcdctl.ts';
import { type ClusterOptions, TestCluster } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { builtSqliteKine } from '#test/support/kine.ts';
import { TestKine } from '#test/support/kine-server.ts';
import type { EndpointChannel } from '../channel.ts';
import { EtcdConnection } from '../connection.ts';
import { hasEtcd, hasOldEtcd } from '../testing/etcd.ts';
import { WatchSubscription } from './watch.ts';
import type { WatchOptions, WatchReport } from './watch-types.ts';

const PREFIX = Buffer.from('/a/');
const RANGE = { key: PREFIX, rangeEnd: prefixEnd(PREFIX), startRevision: 0, prevKv: false };
const newest = builtEtcd('3.7.4');

function watchOn(
  connection: EtcdConnection,
  more: Partial<WatchOptions> = {},
  onReport?: (report: WatchReport) => void,
) {
  const reports: WatchReport[] = [];
  let reached = 0;
  const onProgress = (revision: number): void => {
    reached = revision;
  };
  const subscription = new WatchSubscription(
    connection,
    { ...RANGE, onProgress, ...more },
    (report) => {
      reports.push(report);
      onReport?.(report);
    },
  );
  onTestFinished(() => subscription.dispose());
  /** Returns the keys of the events, and the gaps and failures between them. */
  const seen = (): string[] =>
    reports.flatMap((report) => {
      if (report.kind === 'events') return report.events.map(({ kv }) => String(kv?.key));
      return report.kind === 'opened' || report.kind === 'reconnecting' ? [] : [report.kind];
    });
  return {
    subscription,
    reports,
    seen,
    opens: () => until('the watch is open', () => reports.at(-1)?.kind === 'opened'),
    hasBaseline: () => until('it has read its keys', () => subscription.checkpoint !== undefined),
    sees: (text: string) => until(`it reports ${text}`, () => seen().includes(text)),
    reaches: (revision: number) => until('it has advanced', () => reached >= revision),
  };
}

async function scene(options: ClusterOptions) {
  const cluster = await TestCluster.start(options);
  const member = cluster.at(0);
  const cable = new Cable(member.clientUrl);
  const connection = new EtcdConnection([await cable.open()]);
  onTestFinished(async () => {
    connection.dispose();
    cable.close();
    await cluster.dispose();
  });
  const put = async (key: string, value = 'v'): Promise<number> =>
    (await member.client.put(key, value)).header?.revision ?? 0;

  const watch = (more?: Partial<WatchOptions>) => watchOn(connection, more);

  /** Copies the data, and returns a function that cuts the connections and restores the copy. */
  async function backUp(): Promise<() => Promise<void>> {
    const copy = join(member.dir, 'copy');
    await member.kill();
    await cp(member.dataDir, copy, { recursive: true });
    await member.start();
    return async () => {
      cable.cut(true);
      await member.kill();
      await rm(member.dataDir, { recursive: true });
      await rename(copy, member.dataDir);
      await member.start();
      // The term must not reveal the restore.
      await member.kill();
      await member.start();
    };
  }

  /** Writes more watched keys than may be sorted with their values in a large database, and makes it large. */
  async function fill(): Promise<void> {
    for (let i = 0; i < 40; i++) await put(`/ballast/${i}`, 'x'.repeat(1024 * 1024));
    for (let i = 0; i < 30; i++) await put(`/a/${i}`);
  }
  return { member, cable, connection, put, watch, backUp, fill };
}

describe.each<[string, ClusterOptions | undefined]>([
  ['Raftdeck', {}],
  ['the installed etcd', hasEtcd ? { engine: 'etcd' } : undefined],
  ['etcd 3.7', newest === undefined ? undefined : { engine: 'etcd', command: [newest] }],
])('a watch on %s', (_, options) => {
  const test = it.skipIf(options === undefined);
  const start = () => scene(options ?? {});

  test('reports no gap if only other keys changed before a compaction', async () => {
    const { member, cable, put, watch } = await start();
    await put('/a/old');
    const quiet = watch();
    await quiet.opens();
    await put('/a/new');
    await member.client.delete('/a/old');
    await put('/other');
    const last = await put('/other');
    await quiet.reaches(last);
    await member.client.compact(last);
    cable.cut();
    await put('/a/flag');
    await quiet.sees('/a/flag');
    expect(quiet.seen()).toEqual(['/a/new', '/a/old', '/a/flag']);
    expect(quiet.reports.filter((report) => 'isUnchecked' in report)).toEqual([]);
  });

  test.for([0, 1])(
    'delivers a deletion at the compact revision or reports its loss, after %i other writes',
    async (otherWrites) => {
      const { member, cable, connection, put, watch } = await start();
      const one = watch();
      await one.opens();
      await put('/a/job');
      await one.sees('/a/job');
      cable.cut(true);
      if (otherWrites > 0) await put('/other');
      await member.client.delete('/a/job');
      const revision = (await put('/a/flag')) - 1;
      await member.client.compact(revision);
      cable.heal();
      await one.sees('/a/flag');
      const gap = { kind: 'compacted', compactRevision: revision };
      const gaps = one.reports.filter(({ kind }) => kind === 'compacted');
      if (await connection.mayBe('compactionDropsDeletions')) {
        expect(gaps).toEqual([{ ...gap, mayLackDeletions: true }]);
      } else {
        expect(gaps).toEqual(otherWrites > 0 ? [gap] : []);
        expect(one.seen().filter((key) => key === '/a/job')).toHaveLength(2);
      }
    },
  );

  test('reports a restore whose revision has caught up, before any of its events', async () => {
    const { cable, put, watch, backUp } = await start();
    const restore = await backUp();
    const running = [watch(), watch({ only: 'put' }), watch({ skipsBaseline: true })];
    const stopped = watch();
    for (const one of [...running, stopped]) await one.opens();
    const revision = await put('/a/flag', 'old');
    for (const one of [...running, stopped]) await one.sees('/a/flag');
    const late = watch();
    await late.hasBaseline();
    stopped.subscription.dispose();
    await restore();
    for (let i = 0; i < 6; i++) await put('/a/flag', 'new');
    cable.heal();
    const restarted = watch({
      startRevision: revision + 1,
      checkpoint: stopped.subscription.checkpoint,
    });
    const all = [...running, late, restarted];
    for (const one of all) await one.sees('replaced');
    await put('/a/next');
    for (const one of all) await one.sees('/a/next');
    for (const one of running) expect(one.seen()).toEqual(['/a/flag', 'replaced', '/a/next']);
    for (const one of [late, restarted]) expect(one.seen()).toEqual(['replaced', '/a/next']);
  });

  test('reports a restore that lost a key which was created and deleted', async () => {
    const { member, cable, put, watch, backUp } = await start();
    const restore = await backUp();
    const one = watch();
    await one.hasBaseline();
    await put('/a/job');
    await member.client.delete('/a/job');
    await until('it has both events', () => one.seen().length === 2);
    await restore();
    for (let i = 0; i < 6; i++) await put('/other');
    cable.heal();
    await one.sees('replaced');
  });

  test('reports a restore during an outage that directly follows a gap', async () => {
    const { member, cable, connection, put, backUp } = await start();
    const restore = await backUp();
    const cutAtGap = ({ kind }: WatchReport) => kind === 'compacted' && cable.cut(true);
    const one = watchOn(connection, {}, cutAtGap);
    await one.opens();
    await put('/a/flag', 'old');
    await one.sees('/a/flag');
    cable.cut(true);
    await put('/a/missed');
    await member.client.compact(await put('/other'));
    cable.heal();
    await one.sees('compacted');
    await restore();
    for (let i = 0; i < 6; i++) await put('/other');
    cable.heal();
    await one.sees('replaced');
  });

  test('reports a restore that changed its keys in revisions that were quiet', async () => {
    const { member, cable, put, watch, backUp } = await start();
    await put('/a/1');
    await put('/a/2');
    const restore = await backUp();
    const quiet = watch();
    await quiet.hasBaseline();
    await quiet.reaches(await put('/other'));
    await restore();
    await member.client.delete('/a/1');
    cable.heal();
    await quiet.sees('replaced');
  });

  test('distinguishes a restart from the restore of an unseen update in a large database', {
    skip: !hasOldEtcd,
  }, async () => {
    expectToCross('watch: keys in a large database');
    const { member, cable, put, watch, fill } = await start();
    await fill();
    const snapshot = join(member.dir, 'snapshot.db');
    await etcdctlAlone(['--endpoints', member.address, 'snapshot', 'save', snapshot]);
    await put('/a/29', 'changed');
    await put('/other');
    const quiet = watch();
    await quiet.hasBaseline();
    await member.kill();
    await member.start();
    const position = await put('/other');
    await quiet.reaches(position);
    expect(quiet.seen()).toEqual([]);
    expect(quiet.reports.filter((report) => 'isUnchecked' in report)).toEqual([]);

    cable.cut(true);
    await member.kill();
    await rm(member.dataDir, { recursive: true });
    await etcdctlAlone([
      ...['snapshot', 'restore', snapshot, '--name', member.name, '--data-dir', member.dataDir],
      ...['--initial-cluster', `${member.name}=${member.peerUrl}`],
      ...['--initial-advertise-peer-urls', member.peerUrl],
    ]);
    await member.start();
    // Neither the term nor the revision must reveal the restore.
    await member.kill();
    await member.start();
    for (let i = 0; i < 5; i++) await put('/other');
    // This leaves no evidence from the revision at which the watch opened.
    await member.client.compact(position);
    cable.heal();
    await quiet.sees('replaced');
  });

  test('reports a copied data folder that lacks an unseen update in a large database', async () => {
    const { cable, put, watch, fill, backUp } = await start();
    await fill();
    const restore = await backUp();
    await put('/a/29', 'changed');
    await put('/other', 'old');
    const quiet = watch();
    await until('it has its evidence', () => {
      const { last, marker } = quiet.subscription.checkpoint?.witness ?? {};
      return Boolean(last ?? marker);
    });
    await restore();
    for (let i = 0; i < 3; i++) await put('/other', 'new');
    cable.heal();
    await quiet.sees('replaced');
  });

  test('keeps a stream active although the cluster is idle', async () => {
    const { connection, put, watch } = await start();
    const duplex = vi.spyOn(connection.candidates()[0] as EndpointChannel, 'duplex');
    const idle = watch({ startRevision: (await put('/other')) + 1 });
    await idle.opens();
    let responses = 0;
    duplex.mock.results[0]?.value.on('data', () => responses++);
    await until('the server has responded repeatedly', () => responses >= 4);
    expect(idle.reports.map(({ kind }) => kind)).toEqual(['opened']);
  });
});

it.skipIf(!builtSqliteKine())(
  'advances on kine, and reconnects without a false alarm',
  async () => {
    const kine = await TestKine.start();
    const cable = new Cable(kine.url);
    const connection = new EtcdConnection([await cable.open()]);
    onTestFinished(async () => {
      connection.dispose();
      cable.close();
      await kine.dispose();
    });
    const revisionNow = async () => (await connection.range({ key: PREFIX })).header?.revision ?? 0;
    await revisionNow();
    const quiet = watchOn(connection);
    await quiet.opens();
    await kine.create([['/a/1', 'v']]);
    for (const value of ['changed', null]) {
      await kine.change('/a/1', value);
      await kine.create([[`/other/${value}`, 'v']]);
      await quiet.reaches(await revisionNow());
      cable.cut();
      await until('it has noticed', () => quiet.reports.at(-1)?.kind !== 'events');
      await quiet.opens();
    }
    await kine.create([['/a/flag', 'v']]);
    await quiet.sees('/a/flag');
    expect(quiet.seen()).toEqual(['/a/1', '/a/1', '/a/1', '/a/flag']);
  },
);

it.skipIf(!hasEtcd)('leaves no stream on the server if it is closed as it opens', async () => {
  const { member, connection, watch } = await scene({ engine: 'etcd' });
  const streams = async (): Promise<number> => {
    const metrics = await (await fetch(`${member.clientUrl}/metrics`)).text();
    return Number(/^etcd_debugging_mvcc_watch_stream_total (\d+)/m.exec(metrics)?.[1]);
  };
  for (let i = 0; i < 60; i++) {
    const subscription = new WatchSubscription(connection, RANGE, () => {});
    for (let ticks = 0; ticks < i % 4; ticks++) await new Promise(setImmediate);
    subscription.dispose();
    // This closes the next watch while the connection is handling a response.
    if (i % 3 === 0) await connection.range({ key: PREFIX });
  }
  await watch().opens();
  await expect.poll(streams).toBe(1);
});
