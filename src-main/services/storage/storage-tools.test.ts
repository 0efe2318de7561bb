/** The parts of the storage tools that need no cluster. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { NodeView } from '#contract/overview/overview.ts';
import type { SpaceReport } from '#contract/storage/storage.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { RangeRequest } from '#proto/etcd/rpc.ts';
import { RemoteError } from '#remote/errors.ts';
import type { Cluster } from '../clusters/cluster.ts';
import type { RangeReader } from '../keys/paged-scan.ts';
import { TrailingDigest } from '../snapshots/checksum.ts';
import { MAX_GROUPS, scanSpace } from './space-scan.ts';
import { compactionEffect, compareHashes, hashVerdict } from './storage-checks.ts';

function row(key: string, valueBytes: number, version = 1): KeyValue {
  const value = Buffer.alloc(valueBytes);
  return { key: Buffer.from(key), value, version, createRevision: 2, modRevision: 2, lease: 0n };
}

/** A store that behaves like etcd's Range. `limitBytes` is the client's maximum message size. */
class Store implements RangeReader {
  readonly requests: Partial<RangeRequest>[] = [];
  readonly #rows: KeyValue[];
  readonly #limitBytes: number;
  compactAt = Number.POSITIVE_INFINITY;
  #revision = 7;

  constructor(rows: KeyValue[], limitBytes = Number.POSITIVE_INFINITY) {
    this.#rows = rows.sort((a, b) => Buffer.compare(a.key, b.key));
    this.#limitBytes = limitBytes;
  }

  async range(request: Partial<RangeRequest>, { signal }: { signal: AbortSignal }) {
    signal.throwIfAborted();
    this.requests.push(request);
    if (this.requests.length === this.compactAt) this.#revision = 9;
    if ((request.revision ?? 0) > 0 && request.revision !== this.#revision) {
      throw new RemoteError(refused('Compacted'), 'compacted');
    }
    const key = request.key as Buffer;
    const end = request.rangeEnd as Buffer;
    const isOpen = end.length === 1 && end[0] === 0;
    const all = this.#rows.filter(
      (r) => Buffer.compare(r.key, key) >= 0 && (isOpen || Buffer.compare(r.key, end) < 0),
    );
    const kvs = all.slice(0, request.limit);
    if (kvs.reduce((sum, r) => sum + r.value.length, 0) > this.#limitBytes) {
      throw new RemoteError(refused('TooLarge'), 'larger than max');
    }
    const header = { clusterId: 1n, memberId: 1n, revision: this.#revision, raftTerm: 1 };
    return { header, kvs, more: kvs.length < all.length, count: all.length };
  }
}

function refused(code: 'Compacted' | 'TooLarge') {
  return { code, outcome: 'refused', elsewhere: false, endpoint: 'e' } as const;
}

async function scan(store: Store, prefix = ''): Promise<SpaceReport[]> {
  const reports: SpaceReport[] = [];
  const { signal } = new AbortController();
  for await (const report of scanSpace(store, Buffer.from(prefix), signal)) reports.push(report);
  return reports;
}

const named = (report: SpaceReport | undefined) =>
  report?.groups.map((g) => [Buffer.from(g.key).toString(), g.keys, g.bytes, g.writes]);

describe('scanSpace', () => {
  const rows = [row('/a/x', 96, 3), row('/a/y/z', 94), row('/b/x', 6), row('lone', 1)];

  it('sums keys, bytes and writes by path segment, largest first', async () => {
    const last = (await scan(new Store(rows))).at(-1);
    expect(named(last)).toEqual([
      ['/a/', 2, 200, 4],
      ['/b/', 1, 10, 1],
      ['lone', 1, 5, 1],
    ]);
    expect(last).toMatchObject({ keys: 4, totalKeys: 4, bytes: 215, writes: 6, revision: 7 });
    expect(last).toMatchObject({ isDone: true, isMixed: false });
    expect(last?.groups.map((group) => group.isFolder)).toEqual([true, true, false]);
  });

  it('groups the keys below a prefix', async () => {
    const last = (await scan(new Store(rows), '/a/')).at(-1);
    expect(named(last)).toEqual([
      ['/a/x', 1, 100, 3],
      ['/a/y/', 1, 100, 1],
    ]);
  });

  it('reports zero keys for an empty prefix', async () => {
    expect(await scan(new Store(rows), '/none/')).toMatchObject([{ keys: 0, isDone: true }]);
  });

  it('reports progress, and uses large pages for small values', async () => {
    const many = Array.from({ length: 5_000 }, (_, i) => row(`/k/${i}`, 8));
    const store = new Store(many);
    const reports = await scan(store);
    expect(reports.length).toBeLessThan(20);
    expect(reports.every(({ totalKeys }) => totalKeys === 5_000)).toBe(true);
    expect(reports.at(-1)?.keys).toBe(5_000);
    expect(new Set(store.requests.slice(1).map(({ revision }) => revision))).toEqual(new Set([7]));
  });

  it('completes within the message size limit if large values follow small ones', async () => {
    const MIB = 1024 * 1024;
    const small = Array.from({ length: 2_000 }, (_, i) => row(`a${String(i).padStart(5, '0')}`, 8));
    const large = Array.from({ length: 12 }, (_, i) => row(`b${i}`, MIB));
    const last = (await scan(new Store([...small, ...large], 4 * MIB))).at(-1);
    expect(last).toMatchObject({ keys: 2_012, isDone: true });
  });

  it('continues at a newer revision after a compaction, and marks the result as mixed', async () => {
    const store = new Store(Array.from({ length: 100 }, (_, i) => row(`k${i}`, 1)));
    store.compactAt = 3;
    const last = (await scan(store)).at(-1);
    expect(last).toMatchObject({ keys: 100, totalKeys: 100, isMixed: true, revision: 9 });
  });

  it('keeps the largest of very many groups and sums up the rest', async () => {
    const many = Array.from({ length: 3_000 }, (_, i) => row(`g${i}/k`, i));
    const last = (await scan(new Store(many))).at(-1);
    expect(last?.groups).toHaveLength(MAX_GROUPS);
    expect(last?.groups.map(({ key }) => Buffer.from(key).toString()).slice(0, 2)).toEqual([
      'g2999/',
      'g2998/',
    ]);
    expect(last?.others).toMatchObject({ groups: 3_000 - MAX_GROUPS, keys: 3_000 - MAX_GROUPS });
    const listed = last?.groups.reduce((sum, group) => sum + group.bytes, 0) ?? 0;
    expect(listed + (last?.others.bytes ?? 0)).toBe(last?.bytes);
  });

  it('stops when it is cancelled', async () => {
    const controller = new AbortController();
    const store = new Store(Array.from({ length: 100 }, (_, i) => row(`k${i}`, 1)));
    const pages = scanSpace(store, Buffer.alloc(0), controller.signal);
    await pages.next();
    controller.abort();
    await expect(pages.next()).rejects.toMatchObject({ name: 'AbortError' });
    expect(store.requests).toHaveLength(1);
  });
});

describe('compactionEffect', () => {
  it('counts the versions since the last compaction, minus one for each kept key', async () => {
    // Revisions 2 to 11 wrote the same key, and revision 12 wrote another.
    const counts: Record<number, number> = { 5: 1, 12: 2 };
    const etcd = {
      range: async ({ revision }: Partial<RangeRequest>) => ({
        header: undefined,
        kvs: [],
        more: false,
        count: counts[revision ?? 0] ?? Number.NaN,
      }),
    };
    const context = { signal: new AbortController().signal };
    const at = (compactRevision: number | null) =>
      compactionEffect(etcd, { compactRevision }, { clusterId: 'c', revision: 12 }, context);
    expect(await at(null)).toEqual({ keysKept: 2, versionsRemovedAtLeast: 9 });
    expect(await at(5)).toEqual({ keysKept: 2, versionsRemovedAtLeast: 6 });
  });
});

describe('hashVerdict', () => {
  const sum = (hash: number | null, compactRevision: number | null) => ({ hash, compactRevision });

  it('compares hashes that have the same compact revision', () => {
    expect(hashVerdict([sum(1, 5), sum(1, 5), sum(null, null)])).toBe('equal');
    expect(hashVerdict([sum(1, 5), sum(2, 5), sum(1, 5)])).toBe('differ');
    expect(hashVerdict([sum(0, 0), sum(1, 0)])).toBe('differ');
  });

  it('returns unknown for different compact revisions or fewer than two hashes', () => {
    expect(hashVerdict([sum(1, 5), sum(2, 6)])).toBe('unknown');
    expect(hashVerdict([sum(1, 5), sum(null, null)])).toBe('unknown');
    expect(hashVerdict([])).toBe('unknown');
  });
});

describe('compareHashes', () => {
  const clusterOf = (members: { revision: number; applied: number }[]) => {
    const nodes = members.map((_, i) => ({ name: `n${i}`, clientUrl: `${i}`, memberId: null }));
    const answers = members.map(({ revision, applied }) => ({
      header: { revision },
      raftAppliedIndex: applied,
      hash: 1,
      compactRevision: 0,
    }));
    const openChannel = (url: string) => ({
      unary: async () => answers[Number(url)],
      dispose() {},
    });
    return {
      monitor: {
        overview: () => ({ nodes }),
        observations: () => ({ members: [] }),
        recordComparison: async () => {},
      },
      etcd: { openChannel },
    } as unknown as Cluster;
  };

  it.each([
    ['all are empty', [1, 1, 1], [5, 5, 5], 1, 'equal'],
    ['some are empty at the same applied index', [20_002, 1, 1], [9, 9, 9], 20_002, 'differ'],
    ['one has lost its newest keys', [101, 101, 91], [9, 9, 9], 91, 'differ'],
    ['one has only begun to catch up', [20_002, 20_000, 1], [9, 7, 2], 20_000, 'equal'],
  ] as const)('chooses the revision and the verdict if %s', async (...given) => {
    const [, revisions, applied, revision, verdict] = given;
    const members = revisions.map((one, i) => ({ revision: one, applied: applied[i] ?? 0 }));
    const { signal } = new AbortController();
    const found = await compareHashes(clusterOf(members), { signal });
    expect(found).toMatchObject({ revision, verdict });
    const isMissing = found.members.map(({ missing }) => missing === 'empty');
    expect(isMissing).toEqual(revisions.map((one) => one < revision && one === 1));
  });

  it('hashes one member at a time, the leader last', async () => {
    const roles = { n1: 'leader', n2: 'follower', n3: 'follower' } as const;
    const nodes = Object.entries(roles).map(([name, role]) => ({
      name,
      role,
      clientUrl: `http://${name}:1`,
      memberId: null,
    })) as NodeView[];
    const asked: string[] = [];
    let running = 0;
    const unary = async (url: string, { path }: { path: string }) => {
      if (path.endsWith('Status')) return { header: { revision: 7 } };
      asked.push(url);
      expect(++running).toBe(1);
      await new Promise((resolve) => setImmediate(resolve));
      running--;
      return { hash: 1, compactRevision: 2 };
    };
    const openChannel = (url: string) => ({ unary: unary.bind(null, url), dispose: () => {} });
    const cluster = {
      monitor: {
        overview: () => ({ nodes }),
        observations: () => ({ members: [] }),
        recordComparison: async () => {},
      },
      etcd: { openChannel },
    };
    const { signal } = new AbortController();
    const found = await compareHashes(cluster as unknown as Cluster, { signal });
    expect(asked).toEqual(['http://n2:1', 'http://n3:1', 'http://n1:1']);
    expect(found).toMatchObject({ revision: 7, verdict: 'equal' });
    expect(found.members.map(({ name }) => name)).toEqual(['n1', 'n2', 'n3']);
  });
});

describe('TrailingDigest', () => {
  const database = Buffer.alloc(1_024, 7);
  const digest = createHash('sha256').update(database).digest();
  const sumOf = (bytes: Buffer, step: number) => {
    const trailing = new TrailingDigest();
    for (let at = 0; at < bytes.length; at += step) trailing.push(bytes.subarray(at, at + step));
    return trailing.finish();
  };

  it('verifies the checksum for any chunk size', () => {
    for (const step of [1, 31, 32, 33, 512, 4_096]) {
      const sha256 = digest.toString('hex');
      expect(sumOf(Buffer.concat([database, digest]), step)).toEqual({ sha256, isVerified: true });
    }
  });

  it('detects a flipped byte, a truncation and a missing checksum', () => {
    const flipped = Buffer.concat([database, digest]);
    flipped[100] = 8;
    expect(sumOf(flipped, 512).isVerified).toBe(false);
    expect(sumOf(Buffer.concat([database, digest]).subarray(0, 1_040), 512).isVerified).toBe(false);
    expect(sumOf(database, 512).isVerified).toBe(false);
    expect(sumOf(Buffer.alloc(0), 512).isVerified).toBe(false);
  });
});
