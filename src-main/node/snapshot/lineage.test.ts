// @module-tag integration
import type { FileHandle } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFile } from '#base/fs/temporary-file.ts';
import type { Lineage } from '#base/snapshot-reports.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { etcdRevision } from '../bolt/etcd-rows.ts';
import { type BoltRow, writeBoltFile } from '../bolt/writer.ts';
import { lineageOf } from './lineage.ts';

/** Writes the database after these steps: `k=v` puts, `k=v=7` puts with a lease, `k` deletes, `compact`, `restore`. */
async function database(steps: string): Promise<FileHandle> {
  const live = new Map<string, BoltRow>();
  let rows: BoltRow[] = [];
  let [revision, compacted, index] = [1, 0, 1];
  for (const step of steps.split(' ')) {
    index = step === 'restore' ? 1 : index + 1;
    if (step === 'compact') {
      compacted = revision;
      rows = rows.filter((row) => [...live.values()].includes(row));
    } else if (step !== 'restore') rows.push(write(live, step, ++revision));
  }
  const row = (key: string, value: Buffer): BoltRow => ({ key: Buffer.from(key), value });
  const meta = [
    row('consistent_index', etcdRevision(index, 0).subarray(0, 8)),
    row('scheduledCompactRev', etcdRevision(compacted, 0)),
  ];
  const file = await temporaryFile();
  onTestFinished(() => file.close());
  await writeBoltFile(file, [
    { name: 'key', rows },
    { name: 'members', rows: [row('1', Buffer.from('{}'))] },
    { name: 'meta', rows: meta },
  ]);
  return file;
}

function write(live: Map<string, BoltRow>, step: string, revision: number): BoltRow {
  const [name = '', value, lease = '0'] = step.split('=');
  const encode = (fields: Partial<KeyValue>): Buffer =>
    Buffer.from(KeyValue.encode(KeyValue.create({ ...fields, key: Buffer.from(name) })).finish());
  const key = etcdRevision(revision, 0);
  const old = KeyValue.decode(live.get(name)?.value ?? Buffer.alloc(0));
  live.delete(name);
  if (value === undefined)
    return { key: Buffer.concat([key, Buffer.from('t')]), value: encode({}) };
  const row = {
    key,
    value: encode({
      value: Buffer.from(value),
      lease: BigInt(lease),
      createRevision: old.createRevision || revision,
      modRevision: revision,
      version: old.version + 1,
    }),
  };
  live.set(name, row);
  return row;
}

const OLD = 'a=1 b=1 c=1';

test.each<[string, Lineage, string, string]>([
  ['no change', 'contains', OLD, OLD],
  ['deleting every key', 'contains', OLD, `${OLD} a b c`],
  ['a compaction at the old revision', 'contains', `${OLD} c`, `${OLD} c compact a=2`],
  ['a later compaction', 'continues', OLD, `${OLD} b d=1 compact`],
  ['rewriting every key and compacting', 'continues', OLD, `${OLD} a=2 b=2 c=2 compact`],
  [
    'expired leases and a compaction',
    'continues',
    'a=1 b=1=7 c=1=7',
    'a=1 b=1=7 c=1=7 b c compact',
  ],
  ['filling an empty cluster', 'continues', 'compact', `compact ${OLD} compact`],
  ['a wipe', 'diverged', OLD, 'a=1'],
  ['a wipe and other values', 'diverged', OLD, 'a=1 b=2 c=1 d=1'],
  ['a wipe and other deleted keys', 'diverged', 'a=1 a', 'b=1 b c=1'],
  ['a wipe that is compacted at the old revision', 'diverged', OLD, 'a=1 x=1 x compact'],
  ['a wipe, other keys and a compaction', 'diverged', OLD, 'x=1 x=2 x=3 x=4 compact'],
  ['a wipe and the same keys in another order', 'diverged', OLD, `c=1 b=1 a=1 ${OLD} compact`],
  ['a wipe and too many versions', 'diverged', 'a=1 b=1', 'a=1 a=2 a=3 compact'],
  ['a restore that has overtaken it', 'diverged', OLD, 'a=1 b=1 restore x=1 x y=1 compact'],
  ['a wipe that left no trace', 'unknown', OLD, 'x=1 x=2 x y=1 compact'],
  ['a wipe and a script that writes most keys', 'unknown', OLD, 'a=1 b=1 x=1 x y=1 compact'],
  ['a wipe and the same setup script', 'unknown', OLD, 'a=1 x=1 x y=1 compact'],
])('the lineage after %s is "%s"', async (_, expected, older, newer) => {
  expect(await lineageOf((await database(older)).fd, (await database(newer)).fd)).toBe(expected);
});
