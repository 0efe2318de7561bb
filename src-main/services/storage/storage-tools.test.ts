/** The parts of the storage tools that need no cluster. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { NodeView } from '#contract/overview/overview.ts';
import type { RangeRequest } from '#proto/etcd/rpc.ts';
import type { Cluster } from '../clusters/cluster.ts';
import { TrailingDigest } from '../snapshots/checksum.ts';
import { compactionEffect, compareHashes, hashVerdict } from './storage-checks.ts';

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
