import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import { fileName } from '#lib/save-file.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { ExportRun } from './export-run.svelte.ts';
import { ImportRun } from './import-run.svelte.ts';

describe('an export', () => {
  function setup() {
    const saved: { name: string; text: Promise<string> }[] = [];
    const { client, streams } = new FakeClient();
    const run = new ExportRun(client, 'c1', (name, blob) =>
      saved.push({ name, text: blob.text() }),
    );
    const scope = { kind: 'prefix' as const, prefix: new Uint8Array() };
    return { run, start: () => run.start(scope, null, ['dev', '/a/'], 0), saved, streams };
  }

  it('saves the file once it is complete', async () => {
    const { run, start, saved, streams } = setup();
    start();
    start();
    expect(streams).toHaveLength(1);
    streams[0]?.push({ kind: 'opened', total: 2, revision: 7 });
    streams[0]?.push({ kind: 'chunk', text: 'é\n', keys: 1 });
    expect([run.state, run.keys, run.total, run.bytes]).toEqual(['running', 1, 2, 3]);
    streams[0]?.push({ kind: 'chunk', text: 'b\n', keys: 2 });
    streams[0]?.push({ kind: 'done', keys: 2 });
    streams[0]?.end(null);
    expect(run.state).toBe('done');
    expect(saved[0]?.name).toBe('dev-a-1970-01-01T00-00-00.jsonl');
    expect(await saved[0]?.text).toBe('é\nb\n');
  });

  it('that fails or is cancelled saves nothing', () => {
    const { run, start, saved, streams } = setup();
    const compacted = new ContractCallError('Compacted', 'compacted');
    start();
    streams[0]?.push({ kind: 'chunk', text: 'a', keys: 1 });
    streams[0]?.end(compacted);
    expect([run.state, run.error]).toEqual(['failed', compacted]);
    start();
    streams[1]?.end(null);
    expect(run.state).toBe('failed');
    start();
    run.cancel();
    expect([run.state, streams[2]?.closed, saved.length]).toEqual(['cancelled', true, 0]);
  });

  it('has a file name without unsafe characters', () => {
    expect(fileName(['a/b:c', '', '键'], 'yaml', 0)).toBe('a-b-c-1970-01-01T00-00-00.yaml');
  });
});

const CHECK: ImportCheck = {
  file: {
    format: 'jsonl',
    choices: [],
    encoding: 'utf-8',
    isPacked: false,
    omitted: [],
    warnings: [],
    leased: 0,
  },
  read: 1,
  scanned: 3,
  total: 3,
  revision: 7,
  ...NO_COUNTS,
  writes: 2,
  withoutRevision: 0,
  kept: 1,
  conflicts: 1,
  sample: [],
  faults: [],
  faultCount: 0,
  isDone: true,
};

const PROGRESS: BulkProgress = {
  id: 'b1',
  changed: 0,
  conflicts: 0,
  conflictSample: [],
  transactions: 1,
  revision: 9,
  ended: 'done',
  uncertain: 0,
  canUndo: true,
  leaseEnded: 0,
};

function setup() {
  const fake = new FakeClient();
  fake.answer('keys.importOpen', () => ({ id: 'i1' }));
  fake.answer('keys.importChunk', () => ({}));
  fake.answer('keys.importClose', () => ({}));
  const checked = (change: Partial<ImportCheck> = {}) => {
    fake.lastStream('keys.importCheck').push({ ...CHECK, ...change });
    fake.lastStream('keys.importCheck').end(null);
  };
  const wrote = (change: Partial<BulkProgress>) => {
    fake.streams.at(-1)?.push({ ...PROGRESS, ...change });
    fake.streams.at(-1)?.end(null);
  };
  return { fake, run: new ImportRun(fake.client, 'c1'), checked, wrote };
}
const file = (name: string, size: number) =>
  Object.assign(new Blob([new Uint8Array(size)]), { name });

describe('an import', () => {
  it("passes the file's name to the detection of its format", async () => {
    const { fake, run } = setup();
    await run.uploadFile(file('keys.ewkv', 6));
    expect(fake.calls[0]).toMatchObject({
      name: 'keys.importOpen',
      input: { fileName: 'keys.ewkv' },
    });
    expect(fake.streams).toMatchObject([{ input: { format: undefined } }]);
  });

  it('is uploaded in chunks, checked, written and undone', async () => {
    const { fake, run, checked, wrote } = setup();
    await run.uploadFile(file('keys.YAML', 1_048_577));
    expect(fake.calls).toMatchObject([
      { name: 'keys.importOpen', input: { clusterId: 'c1' } },
      { name: 'keys.importChunk', input: { id: 'i1', bytes: { length: 1_048_576 } } },
      { name: 'keys.importChunk', input: { id: 'i1', bytes: { length: 1 } } },
    ]);
    checked();
    expect([run.phase, run.canRun]).toEqual(['checked', true]);
    run.setRules({ overwrite: true });
    expect(run.canRun).toBe(false);
    checked({ writes: 3, replaces: 1, kept: 0 });
    run.run();
    wrote({ changed: 3 });
    expect([run.phase, run.hasWritten, run.share]).toEqual(['ended', true, 1]);
    run.undo();
    wrote({ id: 'b2', changed: 1, left: 2, ended: 'cancelled' });
    expect(run.undoAction).toBe('undoRest');
    run.undo();
    wrote({ id: 'b3', changed: 2, left: 0 });
    expect([run.phase, run.undoAction]).toEqual(['undone', null]);
    run.dispose();
    expect(fake.streams).toMatchObject([
      { name: 'keys.importCheck', input: { id: 'i1', rules: {} } },
      { name: 'keys.importCheck', input: { id: 'i1', rules: { overwrite: true } } },
      {
        name: 'keys.importRun',
        input: { id: 'i1', rules: { overwrite: true, except: [] }, revision: 7 },
      },
      { name: 'keys.bulkUndo', input: { id: 'b1' } },
      { name: 'keys.bulkUndo', input: { id: 'b1' } },
    ]);
    expect(fake.calls.at(-1)).toMatchObject({ name: 'keys.importClose', input: { id: 'i1' } });
  });

  const [a, b, c] = [Uint8Array.of(97), Uint8Array.of(98), Uint8Array.of(99)];
  const listed = (verdict: 'kept' | 'change', ...keys: Uint8Array[]) =>
    keys.map((key) => ({ key, verdict }));
  const folder = Uint8Array.of(47);
  const extraOf = (...sample: Uint8Array[]) => ({
    folder,
    extra: { count: sample.length, leased: 0, sample },
  });

  it('allows per-key overwrite choices, which the overwrite option does not reset', async () => {
    const { fake, run, checked } = setup();
    await run.uploadFile(file('a.jsonl', 1));
    checked({ writes: 0, kept: 2, sample: listed('kept', a, b) });
    expect([run.changes, run.skipped, run.canRun]).toEqual([0, 2, false]);
    run.overwrites.set(a, true);
    run.overwrites.set(b, false);
    expect([run.changes, run.skipped, run.plan.rules.except]).toEqual([1, 1, [a]]);
    run.setRules({ overwrite: true });
    checked({ writes: 2, replaces: 2, kept: 0, sample: listed('change', a, b) });
    expect([run.changes, run.skipped]).toEqual([1, 1]);
    run.run();
    const input = { rules: { overwrite: true, except: [b] }, folder: undefined };
    expect(fake.lastStream('keys.importRun').input).toMatchObject(input);
  });

  it('keeps its deletion ticks when an option changes, and adds none', async () => {
    const { run, checked } = setup();
    await run.uploadFile(file('a.jsonl', 1));
    checked(extraOf(a, b));
    run.deletions.set(a, true);
    run.setRules({ overwrite: true });
    checked(extraOf(a, b));
    expect([run.deletes, run.plan]).toMatchObject([1, { folder, rules: { except: [a] } }]);
    const deleteChosenAt = run.check?.revision;
    run.chooseAllDeleted(true);
    checked({ ...extraOf(a, b), deletes: 2 });
    run.setRules({ overwrite: false });
    checked({ ...extraOf(a, b), deletes: 2, revision: 99 });
    expect([run.deletes, run.plan.rules]).toMatchObject([2, { delete: true, deleteChosenAt }]);
    run.typedFolder = '/wider';
    run.reread();
    checked(extraOf(a, b, c, folder));
    expect(run.plan.rules).toMatchObject({ delete: false, except: [a, b] });
  });

  it('cannot run until the user keeps the keys that the role forbids', async () => {
    const { run, checked } = setup();
    run.rules = { overwrite: true };
    await run.uploadFile(file('a.jsonl', 1));
    checked({ replaces: 1, sample: listed('change', a), forbidden: { count: 1, keys: [a] } });
    expect([run.canRun, run.forbidden.keys]).toEqual([false, [a]]);
    run.overwrites.set(a, false);
    expect([run.canRun, run.forbidden.count]).toEqual([true, 0]);
  });

  it('with errors or without changes is not written', async () => {
    const { fake, run, checked } = setup();
    await run.uploadFile(file('a.jsonl', 1));
    checked({ faultCount: 1 });
    run.run();
    await run.uploadFile(file('b.jsonl', 1));
    checked({ writes: 0 });
    run.run();
    expect(fake.streams.map(({ name }) => name)).toEqual(['keys.importCheck', 'keys.importCheck']);
  });

  it('whose upload fails reports the error, and accepts another file', async () => {
    const { fake, run } = setup();
    const tooLarge = new Error('too large');
    fake.answer('keys.importChunk', () => Promise.reject(tooLarge));
    await run.uploadFile(file('a.jsonl', 5));
    expect([run.phase, run.error]).toEqual(['form', tooLarge]);
    fake.answer('keys.importChunk', () => ({}));
    await run.uploadFile(file('a.jsonl', 5));
    expect([run.phase, run.error]).toEqual(['checking', null]);
    run.cancel();
    expect(run.phase).toBe('form');
  });
});
