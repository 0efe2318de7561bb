/** Starts Raftdeck nodes from snapshots taken by etcd and by Raftdeck. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, type TestOptions } from 'vitest';
import {
  type Engine,
  removeDir,
  startMember,
  type TestMember,
  tempDir,
} from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { hasPostgres } from '../support/postgres.ts';
import { has } from '../support/programs/find.ts';
import { etcdctlAlone } from './support/etcdctl.ts';
import { saveSnapshot } from './support/restored.ts';

let dir: string;
const running: TestMember[] = [];
beforeAll(() => {
  dir = tempDir();
});
afterEach(async () => {
  for (const target of running.splice(0)) await target.dispose();
});
afterAll(() => removeDir(dir));

async function start(engine: Engine, flags: string[] = []): Promise<TestMember> {
  const target = await startMember(engine, flags);
  running.push(target);
  return target;
}

const ctl = (target: TestMember, ...args: string[]) =>
  etcdctlAlone(['--endpoints', target.address, ...args]);

async function hash(target: TestMember, revision: number): Promise<number> {
  const text = await ctl(target, 'endpoint', 'hashkv', `--rev=${revision}`, '-w', 'json');
  return JSON.parse(text)[0].HashKV.hash;
}

describe.skipIf(!has('etcd') || !has('etcdctl'))('a node restored from a snapshot', () => {
  const directions: [Engine, Engine, TestOptions][] = [
    ['etcd', 'raftdeck', {}],
    ['raftdeck', 'raftdeck', inFull],
    ['etcd', 'database', inFull],
    ['database', 'raftdeck', inFull],
  ];
  for (const [from, to, options] of directions) {
    const title = `on ${to} keeps the keys, history, leases and hashes from ${from}, and accepts writes`;
    const isPossible = hasPostgres || ![from, to].includes('database');
    it.runIf(isPossible)(title, options, async () => {
      const source = await start(from);
      const lease = /lease ([0-9a-f]+) granted/.exec(
        await ctl(source, 'lease', 'grant', '900'),
      )?.[1];
      for (let i = 0; i < 5; i++) await ctl(source, 'put', '/k', `v${i}`);
      await ctl(source, 'put', '/leased', 'x', `--lease=${lease}`);
      await ctl(source, 'put', '/dead', 'x');
      await ctl(source, 'del', '/dead');
      await ctl(source, 'compact', '4', '--physical');
      const file = await saveSnapshot(source, dir);

      const restored = await start(to, ['--experimental-restore-from', file]);
      const all = ['get', '', '--prefix', '-w', 'fields'];
      const kvs = (text: string) =>
        text.split('\n').filter((line) => /^"(Key|Value|Mod|Create|Vers|Lease)/.test(line));
      expect(kvs(await ctl(restored, ...all))).toEqual(kvs(await ctl(source, ...all)));
      expect((await ctl(restored, 'get', '/k', '--rev=5', '--print-value-only')).trim()).toBe('v3');
      await expect(ctl(restored, 'get', '/k', '--rev=3')).rejects.toThrow(/compacted/);
      expect(await hash(restored, 9)).toBe(await hash(source, 9));
      expect(await ctl(restored, 'lease', 'timetolive', '--keys', String(lease))).toContain(
        '/leased',
      );
      await ctl(restored, 'lease', 'revoke', String(lease));
      expect(await ctl(restored, 'get', '/leased')).toBe('');
      const put = JSON.parse(await ctl(restored, 'put', '/new', 'v', '-w', 'json'));
      // The revocation deleted a key at revision 10.
      expect(put.header.revision).toBe(11);
    });
  }

  it('fails to start with a clear error if the file is corrupt', async () => {
    const file = join(dir, 'damaged.db');
    writeFileSync(file, Buffer.alloc(65_536, 7));
    await expect(start('raftdeck', ['--experimental-restore-from', file])).rejects.toThrow(
      /not a bbolt database/,
    );
    expect(existsSync(file)).toBe(true);
  });
});
