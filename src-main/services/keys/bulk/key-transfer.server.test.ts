import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { ExportFormat } from '#contract/keys/file-formats.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { newBulk, newFolder } from '../../testing/bulk.ts';
import { lastItem } from '../../testing/last-item.ts';
import { keyWriter } from '../files/write-keys.ts';
import { BulkOperations } from './bulk-operations.ts';
import { ImportStaging } from './import-staging.ts';
import { exportKeys } from './key-export.ts';
import { OperationFolder } from './operation-folder.ts';

const FORMATS: readonly ExportFormat[] = ['jsonl', 'yaml', 'csv'];
const kv = (key: string | Buffer, value: string | Buffer) => ({
  key: Buffer.from(key as string),
  value: Buffer.from(value as string),
  createRevision: 2,
  modRevision: 3,
  version: 2,
  lease: 0n,
});
const NASTY = [
  kv('/plain', 'text'),
  kv('/empty', ''),
  kv('/lines', 'a\n  b\n\n- c: "d"\n# e\n'),
  kv('/windows', 'a\r\nb\r\n'),
  kv('/quotes "\'\\', '{"json": [1, 2]}'),
  kv('/number', '0123'),
  kv('/bool', 'true'),
  kv('1:30', 'on'),
  kv('=\u0085', '\u007f\tx'),
  kv('/tabs\t', '\t \u0000 \u2028 \ufeff'),
  kv('/unicode é 键', '🙂'),
  kv(Buffer.from([0xff, 0x00, 0x2f]), Buffer.from([0xde, 0xad, 0xbe, 0xef])),
  kv('/long', 'word '.repeat(2_000)),
];

/** Encodes an entry as JSON Lines. */
const lineOf = (one: (typeof NASTY)[number]) => keyWriter('jsonl', Buffer.alloc(0)).write([one]);

it('ImportStaging discards a file when the next one is opened', async () => {
  const staging = new ImportStaging(newFolder());
  const first = staging.open();
  staging.open();
  await expect(staging.add(first, Buffer.from('x'))).rejects.toThrow(/no longer available/);
  await expect(staging.read(first)).rejects.toThrow(/no longer available/);
});

it('ImportStaging reports a file that it cannot store, and accepts the next one', async () => {
  const folder = join(newFolder(), 'operations');
  const staging = new ImportStaging(folder);
  // A file occupies the folder's path.
  writeFileSync(folder, '');
  const id = staging.open();
  await setImmediate();
  await expect(staging.add(id, Buffer.from('x'))).rejects.toThrow(/EEXIST|ENOTDIR/);
  rmSync(folder);
  const next = staging.open();
  await staging.add(next, Buffer.from('x=y'));
  expect(readFileSync((await staging.read(next)).path, 'utf8')).toBe('{"key":"x","value":"y"}\n');
});

describe('key export and import', () => {
  let server: TestMember;
  let etcd: EtcdConnection;
  let bulk: BulkOperations;
  const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
  const contents = async () =>
    Object.fromEntries(
      (await etcd.range(ALL)).kvs.map((one) => [one.key.toString('latin1'), one.value.toString()]),
    );
  async function exported(prefix: string, format: ExportFormat, revision?: number) {
    const scope = { kind: 'prefix' as const, prefix: Buffer.from(prefix) };
    const input = { scope, format, revision };
    const items = [];
    for await (const item of exportKeys(etcd, input, new AbortController().signal))
      items.push(item);
    const text = items.map((item) => (item.kind === 'chunk' ? item.text : '')).join('');
    return { items, text };
  }
  const stage = async (text: string) => {
    const id = bulk.imports.open();
    await bulk.imports.add(id, Buffer.from(text));
    return id;
  };
  const check = (id: string, overwrite: boolean) =>
    lastItem<ImportCheck>((sink) => bulk.checkImport({ id, rules: { overwrite } }, sink));
  const run = (id: string, overwrite: boolean, revision: number, except: Buffer[] = []) =>
    lastItem<BulkProgress>((sink) =>
      bulk.runImport({ id, rules: { overwrite, except }, revision }, sink),
    );

  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    bulk = newBulk(etcd);
    await etcd.deleteRange(ALL);
  });

  it('keeps the values of a deferred summary as the preview has read them', async () => {
    const large = 'x'.repeat(70_000);
    for (const key of ['/a', '/large'])
      await etcd.put({ key: Buffer.from(key), value: Buffer.from('n: 1') });
    const entries = Object.entries({ '/a': 'n: 2', '/large': large, '/new': '' });
    const id = await stage(
      entries.map(([key, value]) => JSON.stringify({ key, value })).join('\n'),
    );
    const { sample } = await check(id, true);
    expect(sample.map(({ summary }) => summary?.sizesBytes)).toEqual([undefined, [4, 70_000], [0]]);
    await etcd.deleteRange(ALL);
    const kept = await bulk.imports.readDeferred(
      id,
      sample.map(({ key }) => key),
    );
    expect(kept.map((one) => one && `${one.before} > ${one.after}`)).toEqual([
      'n: 1 > n: 2',
      undefined,
      undefined,
    ]);
  });

  it.each(FORMATS)('round-trip keys as %s, and the import can be undone', async (format) => {
    for (const { key, value } of NASTY) await etcd.put({ key, value });
    const before = await contents();
    const { items, text } = await exported('', format);
    expect(items[0]).toMatchObject({ kind: 'opened', total: NASTY.length });
    expect(items.at(-1)).toEqual({ kind: 'done', keys: NASTY.length });
    await etcd.deleteRange(ALL);
    const id = await stage(text);
    const checked = await check(id, false);
    expect(checked).toMatchObject({
      writes: NASTY.length,
      replaces: 0,
      faultCount: 0,
      isDone: true,
    });
    const done = await run(id, false, checked.revision);
    expect(done).toMatchObject({ changed: NASTY.length, conflicts: 0, ended: 'done' });
    expect(await contents()).toEqual(before);
    await lastItem<BulkProgress>((sink) => bulk.undo(done, sink));
    expect(await contents()).toEqual({});
  });

  it('delete no key that was created after the user chose to delete all others', async () => {
    const put = (key: string) => etcd.put({ key: Buffer.from(key), value: Buffer.from('v') });
    await put('/g/old');
    const id = await stage('{"key":"/g/kept","value":"v"}');
    const rules = { delete: true, deleteChosenAt: (await check(id, false)).revision };
    await put('/g/later');
    const input = { id, rules, folder: Buffer.from('/g/') };
    const { deletes, revision } = await lastItem<ImportCheck>((sink) =>
      bulk.checkImport(input, sink),
    );
    expect(deletes).toBe(1);
    await lastItem<BulkProgress>((sink) => bulk.runImport({ ...input, revision }, sink));
    expect(await contents()).toEqual({ '/g/kept': 'v', '/g/later': 'v' });
  });

  it('distinguish an edit in the file from a conflict with a later write', async () => {
    await etcd.put({ key: Buffer.from('c/edited'), value: Buffer.from('1') });
    await etcd.put({ key: Buffer.from('c/both'), value: Buffer.from('1') });
    const { text } = await exported('c/', 'jsonl');
    await etcd.put({ key: Buffer.from('c/both'), value: Buffer.from('2') });
    const id = await stage(text.replaceAll('"value":"1"', '"value":"3"'));
    for (const overwrite of [false, true]) {
      const checked = await check(id, overwrite);
      expect(checked).toMatchObject({ conflicts: 1, replaces: overwrite ? 2 : 0 });
      const [first] = checked.sample;
      expect(first).toMatchObject({ isConflict: true });
      expect(String(first?.key)).toBe('c/both');
      const [values] = await bulk.imports.readDeferred(id, [Buffer.from('c/both')]);
      expect([values?.before, values?.after].map(String)).toEqual(['2', '3']);
    }
  });

  it('overwrite or keep each key according to the list of exceptions', async () => {
    const lines = ['x', 'y'].map((key) => lineOf(kv(key, 'file'))).join('');
    for (const overwrite of [false, true]) {
      for (const key of ['x', 'y'])
        await etcd.put({ key: Buffer.from(key), value: Buffer.from('1') });
      const id = await stage(lines);
      const { revision, sample } = await check(id, overwrite);
      expect(sample.map(({ key }) => String(key))).toEqual(['x', 'y']);
      const done = await run(id, overwrite, revision, [Buffer.from('y')]);
      expect(done).toMatchObject({ changed: 1 });
      const taken = overwrite ? 'x' : 'y';
      const values = (await etcd.range(ALL)).kvs.map((one) => `${one.key}=${one.value}`);
      expect(values).toEqual(['x', 'y'].map((key) => `${key}=${key === taken ? 'file' : '1'}`));
    }
  });

  it('count new, changed and identical keys, and skip keys written after the check', async () => {
    const lines = ['a', 'b', 'c', 'd'].map((key) => lineOf(kv(key, 'file'))).join('');
    const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 600 });
    await etcd.put({ key: Buffer.from('b'), value: Buffer.from('other'), lease: ID });
    await etcd.put({ key: Buffer.from('c'), value: Buffer.from('file') });
    const id = await stage(lines);
    expect(await check(id, false)).toMatchObject({ writes: 2, replaces: 0, same: 1, kept: 1 });
    const checked = await check(id, true);
    expect(checked).toMatchObject({ writes: 3, replaces: 1, same: 1, kept: 0 });
    // The file does not record the value that it was based on.
    expect(checked.sample.map(({ verdict }) => verdict)).toEqual(['change', 'add', 'add']);
    await etcd.put({ key: Buffer.from('d'), value: Buffer.from('meanwhile') });
    const done = await run(id, true, checked.revision);
    expect(done).toMatchObject({ changed: 2, conflicts: 1 });
    expect(await contents()).toEqual({ a: 'file', b: 'file', c: 'file', d: 'meanwhile' });
    expect((await etcd.range({ key: Buffer.from('b') })).kvs[0]?.lease).toBe(ID);
  });

  it('handle values that total 8 MB', inFull, async () => {
    const large = 'x'.repeat(400_000);
    const lines: string[] = [];
    for (let i = 0; i < 20; i++) {
      await etcd.put({ key: Buffer.from(`large/${i}`), value: Buffer.from(large) });
      lines.push(lineOf(kv(`large/${i}`, i % 2 === 0 ? large : `${large}!`)));
    }
    const { items } = await exported('large/', 'jsonl');
    expect(items.at(-1)).toEqual({ kind: 'done', keys: 20 });
    const checked = await check(await stage(lines.join('')), true);
    expect(checked).toMatchObject({ same: 10, replaces: 10 });
  });

  it('reject a file with errors, name the line and write nothing', async () => {
    const id = await stage('{"key":"a","value":"1"}\n{"key":"b"}\n');
    const checked = await check(id, true);
    expect(checked).toMatchObject({ faultCount: 1, faults: [{ line: 2 }], writes: 1 });
    await expect(run(id, true, checked.revision)).rejects.toMatchObject({
      code: 'InvalidArgument',
    });
    expect(await contents()).toEqual({});
  });

  it.each([
    ['yaml', '- key: a\n  value: "1"\n- key: b\n  value: "2"\n'],
    ['jsonl', '\ufeff{"key":"a","value":"1"}\r\n\r\n{"key":"b","value":"2"}'],
  ] as const)('resume an import whose file was staged unconverted as %s', async (format, text) => {
    const path = newFolder();
    const file = join(path, 'file');
    writeFileSync(file, text);
    const { header } = await etcd.put({ key: Buffer.from('b'), value: Buffer.from('1') });
    const operation = {
      startedAtMs: 0,
      etcdId: header?.clusterId ?? 0n,
      firstKey: Buffer.from('a'),
      work: {
        kind: 'import' as const,
        format,
        count: 2,
        overwrite: true,
        except: [],
        revision: header?.revision ?? 0,
      },
    };
    const { id, journal } = await new OperationFolder(path).create(operation, file);
    await journal.close();
    bulk = new BulkOperations(etcd, path);
    const done = await lastItem<BulkProgress>((sink) => bulk.resume({ id }, sink));
    expect(done).toMatchObject({ changed: 2, ended: 'done' });
    expect(await contents()).toEqual({ a: '1', b: '2' });
  });

  it('export an old revision, but not a compacted one', async () => {
    const put = (value: string) => etcd.put({ key: Buffer.from('k'), value: Buffer.from(value) });
    const old = (await put('old')).header?.revision ?? 0;
    const newest = (await put('new')).header?.revision ?? 0;
    expect((await exported('k', 'jsonl', old)).text).toContain('"old"');
    await etcd.compact({ revision: newest, physical: false });
    await expect(exported('k', 'jsonl', old)).rejects.toMatchObject({ code: 'Compacted' });
  });

  it('overwrite nothing if the format of the file is ambiguous', async () => {
    const { header } = await etcd.put({ key: Buffer.from('host'), value: Buffer.from('kept') });
    const id = await stage('host="a b"\nport=1\n');
    await expect(run(id, true, header?.revision ?? 0)).rejects.toThrow('format is ambiguous');
    expect(await contents()).toEqual({ host: 'kept' });
  });
});
