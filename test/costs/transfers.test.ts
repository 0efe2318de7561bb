/**
 * Compares the bytes that etcd sends for each large job with and without TLS. An error in flow control makes a job
 * fetch its data again, but only in some runs. COSTS_RUNS=N sets their number, and COSTS_ETCD=PATH chooses the etcd.
 */
import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { inParallel } from '#services/shared/parallel.ts';
import { raftdeck, tempDir } from '../app/raftdeck.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { MutualTls } from '../support/mutual-tls.ts';
import { readCounters } from './store.ts';

const ETCD = process.env.COSTS_ETCD ?? builtEtcd('3.7.4');
const RUNS = Number(process.env.COSTS_RUNS ?? 3);
const KEYS = Array.from({ length: 2_000 }, (_, i) => `/large/${i}`);
const VALUE = 'x'.repeat(50_000);
const MAX_RATIO = 1.2;
const JOBS = [
  'keys usage',
  'keys search --values xx --prefix /large/',
  'keys export --all --output keys.jsonl',
  'backup --to backups',
];

describe.skipIf(ETCD === undefined)(
  'over mutual TLS',
  { ...inFull, timeout: RUNS * 120_000 },
  () => {
    let member: TestMember;
    let secureRoute: string[];

    beforeAll(async () => {
      member = (await TestCluster.prepare({ engine: 'etcd', command: [ETCD as string] })).at(0);
      const tls = new MutualTls(member.dir);
      secureRoute = ['--endpoints', await tls.addListener(member), ...tls.client('costs').flags];
      await member.start();
      await inParallel(KEYS, 16, async (key) => void (await member.client.put(key, VALUE)));
    });
    afterAll(() => member?.dispose());

    async function measureBytes(line: string, route: readonly string[]): Promise<number> {
      const folder = await tempDir();
      const before = await readCounters(member.clientUrl);
      const args = [...line.split(' '), ...route, '--data-dir', folder];
      const { code, stderr } = await raftdeck(args, {}, '', folder).exit;
      expect(code, stderr).toBe(0);
      await rm(folder, { recursive: true });
      return (await readCounters(member.clientUrl)).receivedBytes - before.receivedBytes;
    }

    it.each(JOBS)('raftdeck %s transfers no more than without TLS', async (line) => {
      const plainBytes = await measureBytes(line, ['--endpoints', member.clientUrl]);
      expect(plainBytes).toBeGreaterThan(KEYS.length * VALUE.length);
      const ratios: number[] = [];
      while (ratios.length < RUNS)
        ratios.push((await measureBytes(line, secureRoute)) / plainBytes);
      console.log(
        `${line}: ${plainBytes} bytes; with TLS ${ratios.map((one) => one.toFixed(2)).join(' ')}`,
      );
      expect(Math.max(...ratios)).toBeLessThan(MAX_RATIO);
    });
  },
);
