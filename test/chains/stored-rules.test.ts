// @module-tag integration
/** Resumes operations from their stored headers, which decide the rules and the keys that may be written. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { deleteKeys } from '#hosts/cli/keys/bulk/bulk-commands.ts';
import { resumeOperation, undoOperation } from '#hosts/cli/keys/bulk/operations.ts';
import { OperationFolder } from '#services/keys/bulk/operation-folder.ts';
import type { ImportWork, Work } from '#services/keys/bulk/operation-header.ts';
import { stageChanges } from '#services/keys/bulk/staged-changes.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { Scene } from './plans/scene.ts';

const LOCK = { value: 'newer', lease: 1n };

function setUp() {
  const scene = new Scene(1);
  onTestFinished(() => scene.terminal.dispose());
  scene.write('a/lock', LOCK);
  const file = join(scene.terminal.scratch, 'file');
  const resume = async (work: Work) => {
    const header = { startedAtMs: 1, etcdId: 1n, firstKey: Buffer.from('a/'), work };
    const folder = new OperationFolder(join(scene.terminal.scratch, 'operations'));
    const { id, journal } = await folder.create(header, work.kind === 'bulk' ? undefined : file);
    await journal.close();
    scene.terminal.restart();
    return scene.run((output) => resumeOperation(id, {}, output));
  };
  const resumeImport = (entries: object[], stored: Partial<ImportWork>) => {
    writeFileSync(file, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
    const staged = { count: entries.length, isNew: Uint8Array.of(0), except: [] };
    const { revision } = scene.cluster;
    const work = { kind: 'import', format: 'jsonl', overwrite: true, revision } as const;
    return resume({ ...work, ...staged, ...stored });
  };
  return { scene, file, resume, resumeImport };
}

it.each([
  ['0.12.0 restored on its lease', { keepsLeases: true }, { value: 'old', lease: 1n }],
  [
    '0.12.0 restored from its past',
    { keepsLeases: false, isOwnPast: true },
    { ...LOCK, value: 'old' },
  ],
  ['0.12.0 copied without a lease', { keepsLeases: false }, { value: 'old', lease: 0n }],
  ['0.13.0 left out', {}, LOCK],
])('resumes the import of a leased key that %s', async (_, stored, expected) => {
  const { scene, resumeImport } = setUp();
  await resumeImport([{ key: 'a/lock', value: 'old', lease: true }], stored);
  expect(scene.rows().get('a/lock')).toEqual(expected);
});

it('creates a leased key that the preview of 0.12.0 had planned', async () => {
  const { scene, resumeImport } = setUp();
  await resumeImport([{ key: 'a/new', value: 'old', lease: true }], { isNew: Uint8Array.of(1) });
  expect(scene.rows().get('a/new')).toEqual({ value: 'old', lease: 0n });
});

it.each([
  [{ keepsLeases: true }, true],
  [{ keepsLeases: true, skipLeased: true }, false],
])('resumes a copy of 0.12.0 with the options %j', async (options, isCopied) => {
  const { scene, resume } = setUp();
  const [from, to] = [Buffer.from('a/'), Buffer.from('b/')];
  const action = { kind: 'copy', from, to, replace: false, ...options } as const;
  const { revision } = scene.cluster;
  await resume({ kind: 'bulk', scope: { kind: 'prefix', prefix: from }, action, revision });
  expect(scene.rows().has('b/lock')).toBe(isCopied);
});

it.each([
  [undefined, true],
  [true as const, false],
])('resumes a deleting import whose confinement is %s', async (isConfined, isWritten) => {
  const { scene, resumeImport } = setUp();
  const deletion = { prefix: Buffer.from('a/'), isAll: true, except: [] };
  const entries = ['a/1', 'b/1'].map((key) => ({ key, value: 'v' }));
  await resumeImport(entries, { deletion, isConfined });
  expect([scene.rows().has('a/1'), scene.rows().has('b/1')]).toEqual([true, isWritten]);
});

it('resumes an undo with the consent that it was started with', async () => {
  const { scene } = setUp();
  const { cluster, terminal } = scene;
  await scene.run((output) => deleteKeys([], { prefix: ['a/'], yes: true }, output));
  cluster.endLease(LOCK.lease);
  cluster.onWrite = () => Promise.reject(remoteError('NoSpace'));
  await scene.run((output) => undoOperation('b1', { includeLeased: true }, output));
  cluster.onWrite = async (apply) => apply();
  terminal.restart();
  expect((await scene.run((output) => resumeOperation('b2', {}, output))).code).toBe(0);
  expect(scene.rows().get('a/lock')).toEqual({ ...LOCK, lease: 0n });
});

it('writes nothing of a transaction that has a key outside the named ones', async () => {
  const { scene, file, resume } = setUp();
  async function* changes() {
    const put = { value: Buffer.from('v'), lease: 0n };
    for (const key of ['a/1', 'b/1'])
      yield { key: Buffer.from(key), expectModRevision: 0, put, old: null };
  }
  const count = await stageChanges(file, changes());
  const named = { prefix: Buffer.from('a/'), revision: scene.cluster.revision };
  const { error } = await resume({
    kind: 'apply',
    count,
    ...named,
    source: { ...named, name: 'c' },
  });
  expect(error?.message).toContain('b/1, which is not among the keys that you chose');
  expect([...scene.rows().keys()]).toEqual(['a/lock']);
});
