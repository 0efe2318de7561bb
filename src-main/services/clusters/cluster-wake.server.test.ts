import { expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { until } from '#base/testing/wait.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { WatchSubscription } from '#remote/watch/watch.ts';
import type { WatchReport } from '#remote/watch/watch-types.ts';
import { startMember } from '#test/support/cluster.ts';
import { Cable } from '../testing/cable.ts';
import { Cluster } from './cluster.ts';

const TRAITS = {
  name: 'far',
  engine: null,
  throwAway: false,
  readOnly: false,
  guarded: false,
  color: null,
  group: null,
};

it('a watch resumes without a gap when the machine wakes from sleep', async () => {
  const etcd = await startMember(ANY_ENGINE);
  const cable = new Cable(etcd.clientUrl);
  // A keepalive ping would only detect the failure after an hour.
  const access = new Access({ keepAliveMs: 3_600_000 });
  const profile = { id: 'far', endpoints: [await cable.open()], access };
  const times = { clock: systemClock, wallClockMs: Date.now };
  const cluster = Cluster.remote(profile, () => TRAITS, etcd.dir, times);
  const reports: WatchReport[] = [];
  const of = (kind: WatchReport['kind']) => reports.filter((report) => report.kind === kind);
  const key = Buffer.from('k');
  const watch = new WatchSubscription(
    cluster.etcd,
    { key, rangeEnd: Buffer.alloc(0), startRevision: 0, prevKv: false },
    (report) => reports.push(report),
  );
  try {
    await until('the watch is open', () => of('opened').length === 1);
    cable.forget();
    const meanwhile = new EtcdConnection([etcd.clientUrl]);
    await meanwhile.put({ key, value: key });
    meanwhile.dispose();
    cluster.wake();
    await until('what happened meanwhile came', () => of('events').length === 1);
  } finally {
    watch.dispose();
    cluster.dispose();
    cable.close();
    await etcd.dispose();
  }
});

it('reconnecting with new credentials is not reported as a leader change', async () => {
  const etcd = await startMember(ANY_ENGINE);
  const profile = { id: 'far', endpoints: [etcd.clientUrl], access: new Access() };
  const times = { clock: systemClock, wallClockMs: Date.now };
  const cluster = Cluster.remote(profile, () => TRAITS, etcd.dir, times);
  const following = cluster.follow(() => {});
  // Until the members report their names, the leader is identified by its address.
  const led = () => cluster.monitor.until(({ leader }) => leader === etcd.name, 60_000);
  try {
    const before = await led();
    cluster.replaceCredentials({});
    await cluster.monitor.freshOverview();
    const { leader, leaderSinceMs, events } = await led();
    expect({ leader, leaderSinceMs, events }).toEqual({
      leader: etcd.name,
      leaderSinceMs: before.leaderSinceMs,
      events: before.events,
    });
  } finally {
    following.dispose();
    cluster.dispose();
    await etcd.dispose();
  }
});
