// @module-tag full
/** Runs the experiments on a real etcd. Their verdicts must follow from its responses. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { until } from '#base/testing/wait.ts';
import type { ExperimentItem } from '#contract/store-comparison/experiments.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember } from '#test/support/cluster.ts';
import type { App } from '../../app/app.ts';
import { bytes, openApp, TestClient } from '../../testing/client.ts';
import { EXPERIMENT_PREFIX, ExperimentRun } from './experiment-run.ts';
import { election } from './keys.ts';
import { casLoses, lockFencing } from './rivals.ts';
import { MAX_EXPERIMENTS } from './service.ts';

let dir: string;
let app: App;
let client: TestClient;

const prefixed = () =>
  client.call('keys.list', { clusterId: 'dev', prefix: bytes(EXPERIMENT_PREFIX), limit: 100 });

async function run(experiment: string, clusterId = 'dev') {
  const stream = client.open('storeComparison.runExperiment', { clusterId, experiment });
  await until(`${experiment} ends`, () => stream.ends.length > 0, 40_000);
  return { items: stream.items, error: stream.ends[0] };
}

const checks = (items: readonly ExperimentItem[]) =>
  items.flatMap((item) => (item.kind === 'check' ? [[item.text.en, item.held]] : []));
const callsOf = (items: readonly ExperimentItem[]) =>
  items.flatMap((item) => (item.kind === 'sent' ? [item.method] : []));

describe.skipIf(!hasEtcd)('experiments on a local cluster', () => {
  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-experiments-'));
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
    await client.createDev();
    await client.overviewWhere('dev', (o) => o.cluster.health === 'healthy', 'dev is healthy');
  });
  afterAll(async () => {
    await app?.close();
    await rm(dir, { recursive: true, force: true });
  });

  it.each([
    ...['watch-history', 'cas-loses', 'lease-expiry', 'lock-fencing', 'prefix-range', 'past-read'],
    ...['txn-limits', 'election', 'lease-kept', 'compare-all', 'one-lease', 'lock-queue'],
    'one-stream',
  ])('%s confirms its claim, and leaves no keys or leases behind', async (experiment) => {
    const before = await client.call('leases.grant', { clusterId: 'dev', ttl: 600 });
    const { items, error } = await run(experiment);
    expect(error).toBeUndefined();
    expect(items[0]).toMatchObject({ kind: 'begin', cluster: 'dev' });
    expect(checks(items).filter(([, held]) => held !== true)).toEqual([]);
    expect(items.at(-2)).toMatchObject({ kind: 'cleanup', left: 0, cluster: null });
    expect(items.at(-1)).toEqual({ kind: 'verdict', held: true });
    const sent = items.filter((item) => item.kind === 'sent').map((item) => item.call);
    const answered = items.filter((item) => item.kind === 'answer').map((item) => item.call);
    expect([...answered].sort((a, b) => a - b)).toEqual(sent);
    expect((await prefixed()).count).toBe(0);
    // The user's lease remains, and the experiment's leases are gone.
    const stream = client.open('leases.follow', { clusterId: 'dev' });
    const leases = await until('leases', () => stream.items[0]?.added);
    stream.close();
    expect(leases).toBe(before.id);
    await client.call('leases.revoke', { clusterId: 'dev', ids: [before.id] });
  });

  it('report each request and its response in order', async () => {
    const { items } = await run('cas-loses');
    expect(callsOf(items)).toEqual(['Put', 'Range', 'Range', 'Txn', 'Txn', 'Range']);
    expect(items).toContainEqual({ kind: 'server', etcd: expect.stringMatching(/^3\.\d+\.\d+$/) });
    const texts = items.flatMap((item) => {
      if (item.kind === 'sent') return [`> ${item.request}`];
      return item.kind === 'answer' ? [`< ${item.response}`] : [];
    });
    expect(texts[0]).toBe('> key=stock value="10"');
    expect(texts[1]).toMatch(/^< revision=\d+$/);
    expect(texts[8]).toMatch(/^> if mod_revision\(stock\)=\d+ then put .* by B" else get stock$/);
    expect(texts[9]).toMatch(/^< succeeded=false stock="9, taken by A" mod_revision=\d+$/);
  });

  it('do not delete a key whose name resembles their prefix', async () => {
    const key = bytes('raftdeck-notes');
    await client.call('keys.put', { clusterId: 'dev', key, value: bytes('mine') });
    await run('cas-loses');
    expect(await client.call('keys.get', { clusterId: 'dev', key })).not.toBeNull();
    await client.call('keys.delete', { clusterId: 'dev', keys: [key] });
  });

  it('clean up when they are stopped halfway', async () => {
    const stream = client.open('storeComparison.runExperiment', {
      clusterId: 'dev',
      experiment: 'lease-expiry',
    });
    await until('it waits for the expiry', () => stream.items.some((item) => item.kind === 'say'));
    expect((await prefixed()).count).toBeGreaterThan(0);
    stream.close();
    // Revoking the lease deletes its keys, but the key without a lease needs a separate cleanup.
    await until('it is clean', async () => (await prefixed()).count === 0);
  });

  it('are limited in number, and can run again after others finish', async () => {
    const streams = Array.from({ length: MAX_EXPERIMENTS + 1 }, () =>
      client.open('storeComparison.runExperiment', {
        clusterId: 'dev',
        experiment: 'lease-expiry',
      }),
    );
    const last = streams.at(-1);
    await until('the last one is refused', () => last?.ends.length || undefined);
    expect(last?.ends[0]).toMatchObject({ code: 'FailedPrecondition' });
    for (const stream of streams) stream.close();
    await until('all are clean', async () => (await prefixed()).count === 0);
    // The last experiment may still be revoking its lease.
    const items = await until('there is room for another', async () => {
      const { items, error } = await run('cas-loses');
      return error === undefined ? items : undefined;
    });
    expect(items.at(-1)).toEqual({ kind: 'verdict', held: true });
  });

  it('reject a remote or unknown cluster', async () => {
    const remote = await startMember('etcd');
    try {
      const endpoints = [remote.clientUrl];
      const { id } = await client.call('clusters.addRemote', { name: 'far', endpoints });
      const { items, error } = await run('cas-loses', id);
      expect(items).toEqual([]);
      const hint = expect.stringContaining('local');
      expect(error).toMatchObject({ code: 'Unsupported', hint });
      const keys = await client.call('keys.count', {
        clusterId: id,
        key: bytes('\0'),
        rangeEnd: bytes('\0'),
      });
      expect(keys.count).toBe(0);
      await client.call('clusters.remove', { clusterId: id, deleteData: false });
    } finally {
      await remote.dispose();
    }
    expect((await run('cas-loses', 'none')).error).toMatchObject({ code: 'NotFound' });
  });

  it('reject an unknown experiment ID and a missing cluster ID', async () => {
    expect((await run('no-such')).error).toMatchObject({ code: 'NotFound' });
    const stream = client.open('storeComparison.runExperiment', { experiment: 'cas-loses' });
    await until('it is refused', () => stream.ends.length > 0);
    expect(stream.ends[0]).toMatchObject({ code: 'InvalidArgument' });
  });

  it('report an error instead of a verdict if the cluster has no quorum', async () => {
    for (const node of ['n1', 'n2']) await client.call('nodes.kill', { clusterId: 'dev', node });
    const { items, error } = await run('cas-loses');
    expect(error).toBeDefined();
    expect(items.at(-1)).toMatchObject({ kind: 'cleanup', left: null, error: expect.any(String) });
    expect(items.some((item) => item.kind === 'verdict')).toBe(false);
  });
});

/** Drops all comparisons, to simulate a store without compare-and-swap. */
class Careless extends EtcdConnection {
  override txn(...[request, options]: Parameters<EtcdConnection['txn']>) {
    return super.txn({ ...request, compare: [] }, options);
  }
}

describe.skipIf(!hasEtcd)('the verdict of an experiment', () => {
  it.each([
    ['cas-loses', casLoses, [/^The second write/, /^The same transaction/, /^The key holds/]],
    ['lock-fencing', lockFencing, [/^A’s write with its old/, /^The key that the token protects/]],
  ] as const)(
    'is negative for %s on a store that ignores comparisons',
    async (_, experiment, broken) => {
      const etcd = await startMember('etcd');
      const connection = new Careless([etcd.clientUrl]);
      try {
        const items: ExperimentItem[] = [];
        const push = (item: ExperimentItem) => void items.push(item);
        const { signal } = new AbortController();
        const run = new ExperimentRun({ etcd: connection, push, signal, clock: systemClock });
        await experiment(run);
        expect(run.held).toBe(false);
        const failed = checks(items).flatMap(([check, held]) => (held === false ? [check] : []));
        expect(failed).toEqual(broken.map((text) => expect.stringMatching(text)));
        expect(await run.cleanUp()).toMatchObject({ left: 0 });
      } finally {
        connection.dispose();
        await etcd.dispose();
      }
    },
  );

  it('is not positive if no check has run', () => {
    const etcd = new EtcdConnection(['127.0.0.1:1']);
    const { signal } = new AbortController();
    expect(new ExperimentRun({ etcd, push: () => {}, signal, clock: systemClock }).held).toBe(
      false,
    );
    etcd.dispose();
  });
});

describe.skipIf(!hasEtcd)('an experiment that is denied access', () => {
  it('reports that keys may remain only if it wrote some', async () => {
    const member = await startMember('etcd');
    const etcd = new EtcdConnection([member.clientUrl]);
    const { signal } = new AbortController();
    const begin = () => new ExperimentRun({ etcd, push: () => {}, signal, clock: systemClock });
    try {
      const interrupted = begin();
      await interrupted.put('a', 'seat', 'taken');
      for (const [path, body] of [
        ['user/add', { name: 'root', password: 'secret' }],
        ['user/grant', { user: 'root', role: 'root' }],
        ['enable', {}],
      ] as const) {
        const url = `${member.clientUrl}/v3/auth/${path}`;
        expect((await fetch(url, { method: 'POST', body: JSON.stringify(body) })).status).toBe(200);
      }
      await expect(interrupted.put('a', 'seat', 'free')).rejects.toThrow();
      expect(await interrupted.cleanUp()).toMatchObject({ left: null });

      for (const experiment of [casLoses, lockFencing, election]) {
        const denied = begin();
        await expect(experiment(denied)).rejects.toThrow(/user name is empty/);
        expect(await denied.cleanUp()).toMatchObject({ keys: 0, left: 0 });
      }
    } finally {
      etcd.dispose();
      await member.dispose();
    }
  });
});
