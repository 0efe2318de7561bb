/** Counts the keys that an undo restores, deletes and skips. */

import { MAX_BULK_SAMPLE, type UndoCheck } from '#contract/keys/bulk.ts';
import { type BulkChange, type BulkStep, leaseOf, StepBatcher } from '../bulk-change.ts';
import { blockedBy } from '../edit-undo.ts';
import { KeyLookup } from '../key-lookup.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import { LeaseCheck, withoutEndedLeases, withoutExpiredValues } from './lease-check.ts';
import type { OperationFile } from './operation-file.ts';
import { overlapReads } from './overlap-reads.ts';
import { SampleLimit } from './sample-limit.ts';

interface UndoCheckOptions {
  signal: AbortSignal;
  rejectsConflicts: boolean;
  listsAll?: boolean | undefined;
  includesLeased?: boolean | undefined;
}

/** Evaluates the conditions of the steps with reads. With `rejectsConflicts`, it throws instead of skipping a step. */
export async function checkUndo(
  etcd: PlanEtcd,
  steps: AsyncIterable<BulkStep>,
  uncertain: number,
  { signal, rejectsConflicts, listsAll, includesLeased }: UndoCheckOptions,
): Promise<UndoCheck> {
  const check: UndoCheck = { restores: 0, deletes: 0, skipped: 0, uncertain, sample: [] };
  const lookup = new KeyLookup(etcd, { keysOnly: true });
  const limit = new SampleLimit(MAX_BULK_SAMPLE, listsAll);
  const leases = new LeaseCheck(etcd);
  const adaptLeases = includesLeased ? withoutEndedLeases : withoutExpiredValues;
  const read = async (batch: BulkStep[]) => {
    const keys = batch.flatMap(({ changes }) => changes.map(({ key }) => key));
    return { batch, found: await lookup.find(keys, 0, { signal }) };
  };
  const pages = overlapReads(etcd, batchesOf(steps), read, ({ found }) => found);
  for await (const { batch, found } of pages) {
    const ids = batch.flatMap(({ changes }) => changes.map(({ put }) => leaseOf(put)));
    const ended = await leases.findExpired(ids);
    for (const step of batch.map((one) => adaptLeases(one, ended))) {
      let isSkipped = false;
      for (const change of step.changes) {
        const isModified = (found.shift()?.modRevision ?? 0) !== change.expectModRevision;
        isSkipped ||= isModified || ended.has(leaseOf(change.put));
        if (isSkipped && rejectsConflicts) throw blockedBy(change.key);
      }
      const isDeleted = isDeletion(step);
      check[isSkipped ? 'skipped' : isDeleted ? 'deletes' : 'restores'] += 1;
      if (isSkipped) continue;
      const named = namesOf(step);
      const bytes = named.key.length + (named.movedFrom?.key.length ?? 0);
      if (limit.admits(check.sample.length, bytes)) check.sample.push(named);
    }
  }
  return check;
}

/** The undo of a move writes two keys, of which the last that gets a value stands for the step. */
function namesOf({ changes }: BulkStep): UndoCheck['sample'][number] {
  const main = (changes.findLast(({ put }) => put !== null) ?? changes.at(-1)) as BulkChange;
  const other = changes.find((change) => change !== main);
  const nameOf = ({ key, put }: BulkChange) => ({ key, isDeleted: put === null });
  return { ...nameOf(main), ...(other && { movedFrom: nameOf(other) }) };
}

async function* batchesOf(steps: AsyncIterable<BulkStep>): AsyncGenerator<BulkStep[]> {
  const batcher = new StepBatcher();
  for await (const step of steps) {
    const batch = batcher.add(step);
    if (batch !== null) yield batch;
  }
  const last = batcher.take();
  if (last !== null) yield last;
}

/** Counts the keys that an operation has deleted without moving them. */
export async function countDeleted(journal: OperationFile): Promise<number> {
  let deleted = 0;
  for await (const { steps } of journal.done()) deleted += steps.filter(isDeletion).length;
  return deleted;
}

function isDeletion({ changes }: BulkStep): boolean {
  return changes.every(({ put }) => put === null);
}
