import { setImmediate as settle } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { Scrape } from '../diagnosis/rules/observations.ts';
import { CompactionProbe } from '../keys/revisions/compaction-probe.ts';
import { type SignalSources, SizeSignals } from './size-signals.ts';

function rejection(code: 'Compacted' | 'PermissionDenied' | 'Timeout'): RemoteError {
  return new RemoteError({ code, outcome: 'unsent', elsewhere: false, endpoint: '' }, code);
}

/** A cluster of one member, whose metrics are unavailable unless `scrapes` is given. */
function cluster(scrapes?: Partial<Scrape>[], user: string | null = null) {
  const store = { compactRevision: 0, reads: 0, isDown: false, isCopied: false };
  const range = async ({ key, revision }: { key: Buffer; revision: number }) => {
    store.reads += 1;
    if (store.isDown) throw rejection('Timeout');
    if (user !== null && !key.toString().startsWith('/app/')) throw rejection('PermissionDenied');
    if (revision < store.compactRevision) throw rejection('Compacted');
  };
  const clock = new FakeClock();
  const member = { status: {}, scrapes: scrapes ?? [], metricsError: scrapes ? null : 'HTTP 404' };
  const etcd = { range, probeKey: Buffer.of(0) };
  const probe = new CompactionProbe(etcd as unknown as EtcdConnection);
  const signals = new SizeSignals({
    probe: () => probe,
    clock,
    members: () => [member] as ReturnType<SignalSources['members']>,
    requestedAtMs: () => 0,
    isCopied: () => store.isCopied,
    hasReadableKey: async () => {
      if (user === 'app') etcd.probeKey = Buffer.from('/app/');
      return user === 'app';
    },
  });
  /** Returns the signals once the probe that is due has finished. */
  const read = async (afterMs: number, revision: number, quotaBytes: number | null = 100) => {
    clock.advance(afterMs);
    const overview = { revision, nodes: [{ dbSizeBytes: 1, quotaBytes } as NodeView] };
    signals.read(overview);
    await settle();
    return signals.read(overview);
  };
  return { store, read };
}

test('takes the compact revision, downloads and the bytes put from the metrics, without a request', async () => {
  const { store, read } = cluster([
    { atMs: 0, putBytes: 1 },
    { atMs: 10_000, putBytes: 1_000 },
    { atMs: 70_000, putBytes: 121_000, compactRevision: -1, downloads: 1 },
  ]);
  expect(await read(0, 9)).toMatchObject({
    compactRevision: 0,
    isDownloading: true,
    putBytesPerMs: 2,
  });
  expect(store.reads).toBe(0);
});

test('knows its own download, and no put rate, on a server that counts neither', async () => {
  const scrape = { putBytes: 0, compactRevision: 4, downloads: 0 };
  const { store, read } = cluster([
    { ...scrape, atMs: 0 },
    { ...scrape, atMs: 5_000 },
  ]);
  expect(await read(0, 9)).toMatchObject({ isDownloading: false, putBytesPerMs: null });
  store.isCopied = true;
  expect((await read(0, 9)).isDownloading).toBe(true);
});

test('does not probe without a quota, or before the first scrape', async () => {
  const [unlimited, unscraped] = [cluster(), cluster([])];
  expect((await unlimited.read(0, 9, null)).compactRevision).toBeNull();
  expect((await unscraped.read(0, 9)).compactRevision).toBeNull();
  expect([unlimited.store.reads, unscraped.store.reads]).toEqual([0, 0]);
});

test('probes once in ten seconds, and only after new writes', async () => {
  const { store, read } = cluster();
  expect((await read(0, 50)).compactRevision).toBe(0);
  await read(9_999, 60);
  await read(1, 50);
  expect(store.reads).toBe(1);
  store.compactRevision = 42;
  expect((await read(0, 70)).compactRevision).toBe(42);
});

test('reports an unknown compact revision while the probes fail', async () => {
  const { store, read } = cluster();
  await read(0, 50);
  store.isDown = true;
  expect((await read(10_000, 60)).compactRevision).toBeNull();
  store.isDown = false;
  expect((await read(10_000, 60)).compactRevision).toBe(0);
});

test('probes a key that a restricted user may read', async () => {
  const { store, read } = cluster(undefined, 'app');
  store.compactRevision = 42;
  expect((await read(0, 50)).compactRevision).toBe(42);
});

test('waits five minutes if the user may read nothing', async () => {
  const { store, read } = cluster(undefined, 'guest');
  expect((await read(0, 50)).compactRevision).toBeNull();
  await read(299_999, 60);
  expect(store.reads).toBe(1);
  await read(1, 60);
  expect(store.reads).toBe(2);
});
