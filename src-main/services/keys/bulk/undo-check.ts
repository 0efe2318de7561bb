/** Counts the keys that an undo restores, deletes and skips. */

import type { PlannedKey, PlanPreview } from '#contract/keys/plan.ts';
import { type BulkChange, type BulkStep, leaseOf, StepBatcher, writeOf } from '../bulk-change.ts';
import { blockedBy } from '../edit-undo.ts';
import { KeyLookup } from '../key-lookup.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import { LeaseCheck, leaseAdapterOf } from './lease-check.ts';
import type { OperationFile } from './operation-file.ts';
import { overlapReads } from './overlap-reads.ts';
import { PlanTally, type TallyOptions } from './plan-tally.ts';

interface UndoCheckOptions extends TallyOptions {
  signal: AbortSignal;
  rejectsConflicts: boolean;
}

/** Evaluates the conditions of the steps with reads. With `rejectsConflicts`, it throws instead of skipping a step. */
export async function checkUndo(
  etcd: PlanEtcd,
  steps: AsyncIterable<BulkStep>,
  { signal, rejectsConflicts, rules = {}, listsAll }: UndoCheckOptions,
): Promise<PlanPreview> {
  const tally = new PlanTally({ rules, listsAll });
  const lookup = new KeyLookup(etcd, { keysOnly: true });
  const leases = new LeaseCheck(etcd);
  const adaptLeases = leaseAdapterOf(rules);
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
      const planned = plannedKeyOf(step);
      if (isSkipped) tally.totals.skipped += 1;
      else {
        tally.count(planned.key, planned);
        tally.list(planned);
      }
    }
  }
  return tally.report(true);
}

/** The undo of a move writes two keys, of which the last that gets a value stands for the step. */
function plannedKeyOf({ changes }: BulkStep): PlannedKey {
  const main = (changes.findLast(({ put }) => put !== null) ?? changes.at(-1)) as BulkChange;
  const other = changes.find((change) => change !== main);
  const plan = (change: BulkChange) => ({ key: change.key, verdict: writeOf(change) });
  return { ...plan(main), movedFrom: other && plan(other) };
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
