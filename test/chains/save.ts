/** Builds the request of a save, and compares its result with the model. */
import assert from 'node:assert/strict';
import type { KeyChange, SaveResult } from '#contract/keys/save.ts';
import { reach } from './branches.ts';
import type { Row } from './cluster.ts';
import type { Model, Operation } from './model.ts';

const STOPS = { refusal: 'failed', conflict: 'conflict' } as const;

export function changesOf(rows: ReadonlyMap<string, Row>, model: Model): KeyChange[] {
  return [...rows].map(([key, row]) => {
    const present = model.row(key);
    const keepsLease = row === null || row.lease === (present?.lease ?? 0n);
    return {
      key: Buffer.from(key),
      value: row && Buffer.from(row.value),
      ...(!keepsLease && { lease: row.lease.toString(16) }),
      expectModRevision: present === null ? 0 : (model.commitsOf(key).at(-1)?.revision ?? 0),
    };
  });
}

/** `fault` is the one that has struck. */
export function checkSave(
  { units, written }: Operation,
  { revisions, transactions, undoId, stop }: SaveResult,
  { maySplit, fault }: { maySplit: boolean; fault: keyof typeof STOPS | null },
): void {
  const actual = [...written.keys()].map(({ revision }) => revision);
  assert.deepEqual(revisions, actual, 'the revisions of a save are wrong');
  assert.equal(transactions, new Set(actual).size, 'the transactions of a save are miscounted');
  assert(maySplit || transactions <= 1, 'a save was split without consent');
  assert.equal(undoId !== undefined, written.size > 0, 'a save and its undo do not match');
  assert.equal(stop === null, written.size === units.length, 'a save hides how it ended');
  const expected = fault === null ? undefined : STOPS[fault];
  if (stop?.kind === 'overLimit') assert(!maySplit, 'a save was not split');
  else assert.equal(stop?.kind, expected, 'a save stopped for the wrong reason');
  if (written.size > 0) reach('run: save');
  if (transactions > 1) reach('save: split');
  if (stop !== null) reach('save: stopped');
}
