import { expect, it } from 'vitest';
import type { BulkAction } from '#contract/keys/bulk.ts';
import {
  MAX_EDIT_BYTES_KEPT,
  MAX_EDITS_KEPT,
  MAX_OPERATIONS_KEPT,
} from '#contract/keys/operations.ts';
import { NOTHING_DONE } from './bulk-progress.ts';
import type { Work } from './operation-header.ts';
import { expiredOf } from './operation-retention.ts';
import { Operation } from './operation-state.ts';

type Done = [work: Work, changed: number];

const key = Buffer.from('a');
const renaming = { from: key, to: Buffer.from('b'), replace: true };
const onKey = (action: BulkAction): Work => ({
  kind: 'bulk',
  scope: { kind: 'keys', keys: [key] },
  action,
  revision: 1,
});
const applied = (count: number, reverts?: number): Done => {
  const source = { name: 'dev', prefix: key, revision: 0 };
  return [{ kind: 'apply', prefix: key, revision: 1, source, count, reverts }, count];
};
const folder = (changed: number): Done => [
  { kind: 'bulk', scope: { kind: 'prefix', prefix: key }, action: { kind: 'delete' }, revision: 1 },
  changed,
];
const save = (bytes = 10): Done => [
  { kind: 'edit', revision: 1, edit: { verb: 'save', bytes, isReverted: false } },
  1,
];
const undoOfRename = (of: string): Done => [{ kind: 'undo', of, writesPerKey: 2 }, 2];
const RENAME: Done = [onKey({ kind: 'move', ...renaming }), 2];
const ON_ONE_KEY: Record<string, Done> = {
  rename: RENAME,
  duplicate: [onKey({ kind: 'copy', ...renaming }), 1],
  TTL: [onKey({ kind: 'lease', lease: null }), 1],
  deletion: [onKey({ kind: 'delete' }), 1],
  revert: applied(1, 5),
  'applied difference': applied(1),
  import: [
    { kind: 'import', format: 'jsonl', overwrite: true, except: [], revision: 1, count: 1 },
    1,
  ],
};

const times = (count: number, done: Done): Done[] => Array.from({ length: count }, () => done);

/** Takes finished operations, oldest first and numbered from b1, and returns the ids of the expired ones. */
function expiredAfter(...all: Done[]): string[] {
  const stored = all.map(([work, changed], index) => ({
    id: `b${index + 1}`,
    header: { startedAtMs: index, etcdId: 1n, firstKey: key, work },
    progress: { ...NOTHING_DONE, changed, processed: changed, ended: 'done' as const },
  }));
  return expiredOf(Operation.link(stored.reverse())).map(({ id }) => id);
}

it.each(Object.entries(ON_ONE_KEY))('gives the %s of one key its own count', (_, done) => {
  const older = [folder(40), folder(1), applied(40, 5), save()];
  expect(expiredAfter(...older, ...times(MAX_EDITS_KEPT, done))).toEqual([]);
  expect(expiredAfter(...older, ...times(MAX_EDITS_KEPT + 1, done))).toEqual(['b5']);
  expect(expiredAfter(done, ...times(MAX_EDITS_KEPT + 1, save()))).toEqual(['b2']);
});

it('keeps the revert of one key after many renames', () => {
  expect(expiredAfter(applied(1, 5), ...times(MAX_EDITS_KEPT, RENAME))).toEqual([]);
});

it('does not count the undo of a revert as a revert', () => {
  const reverts = times(MAX_OPERATIONS_KEPT, applied(2, 5));
  const undo: Done = [{ kind: 'undo', of: `b${reverts.length}`, writesPerKey: 1 }, 2];
  expect(expiredAfter(...reverts, undo)).toEqual([]);
});

it('keeps every operation while they are undone, newest first', () => {
  const folders = times(MAX_OPERATIONS_KEPT, folder(2));
  const undos = folders.map(
    (_, i): Done => [{ kind: 'undo', of: `b${folders.length - i}`, writesPerKey: 1 }, 2],
  );
  expect(expiredAfter(...folders, ...undos)).toEqual([]);
});

it('counts a rename with its undos and redos as one', () => {
  const chain = Array.from({ length: 2 * MAX_EDITS_KEPT }, (_, i) => undoOfRename(`b${i + 2}`));
  expect(expiredAfter(folder(1), RENAME, ...chain)).toEqual([]);
});

it('lets no redo displace an operation, and expires it together with its undos', () => {
  const undoOf = (n: number): Done => [{ kind: 'undo', of: `b${n}`, writesPerKey: 1 }, 2];
  const redone = [folder(2), undoOf(1), undoOf(2)];
  const others = times(MAX_OPERATIONS_KEPT - 1, folder(2));
  expect(expiredAfter(...redone, ...others)).toEqual([]);
  expect(expiredAfter(...redone, ...others, folder(2))).toEqual(['b3', 'b2', 'b1']);
});

it.each([
  ['folders with one key', folder(1)],
  ['undos of renames that are no longer stored', undoOfRename('b0')],
])('limits %s without displacing a larger folder', (_, done) => {
  expect(expiredAfter(folder(2), ...times(MAX_OPERATIONS_KEPT + 1, done))).toEqual(['b2']);
});

it('limits folders and reverts separately', () => {
  const folders = times(MAX_OPERATIONS_KEPT + 1, folder(2));
  expect(expiredAfter(applied(2, 5), ...folders)).toEqual(['b2']);
});

it('keeps a rename after large saves, and the newest large save after a rename', () => {
  const large = save(MAX_EDIT_BYTES_KEPT + 1);
  expect(expiredAfter(RENAME, large, large, RENAME)).toEqual(['b2']);
});
