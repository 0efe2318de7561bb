import { randomUUID } from 'node:crypto';
import { batchName, type Head } from '../head.ts';
import { hintRequest } from '../load/hints.ts';
import { LoadedState } from '../load/loading.ts';
import type { KeyCache } from '../read/key-cache.ts';
import type { Statement } from '../session.ts';
import type { SettingTables } from '../settings.ts';
import { shardedStatements } from '../sharded/batch.ts';
import { type Applied, applyAll, type BatchRequest } from './applying.ts';
import { type Batch, changesNothing, statementOf } from './batch-statement.ts';

/** A batch that has been applied in memory and is ready to send. */
export interface PreparedBatch {
  id: string;
  batch: readonly BatchRequest[];
  state: LoadedState;
  applied: Applied;
  statements: Statement[];
}

/** Returns no statement if the batch changes nothing, and several only for shards. The first returns a row on success. */
export function statementsOf(batch: Batch, isSharded: boolean): Statement[] {
  if (changesNothing(batch)) return [];
  return isSharded ? shardedStatements(batch) : [statementOf(batch)];
}

export function readyOf(
  batch: readonly BatchRequest[],
  state: LoadedState,
  applied: Applied,
): PreparedBatch {
  const id = randomUUID();
  const { head, present: rows, shards } = state;
  const { revision, compacted } = applied;
  const statements = statementsOf({ id, head, rows, revision, compacted }, shards !== undefined);
  return { id, batch, state, applied, statements };
}

export function headAfter({
  id,
  state: { head },
  applied: { revision, compacted },
}: PreparedBatch): Head {
  const sequence = head.sequence + 1;
  return {
    ...head,
    sequence,
    revision,
    compacted,
    lastBatch: batchName(revision, sequence, id),
  };
}

/**
 * Speculatively applies a batch while the previous one is still being written, so that the node and the database work
 * in parallel. The result is valid only if the previous batch commits as sent. Returns undefined if the batch needs
 * rows that are not cached.
 */
export function readyAfter(
  before: PreparedBatch,
  batch: readonly BatchRequest[],
  cache: KeyCache,
  settings: SettingTables,
): PreparedBatch | undefined {
  const state = new LoadedState();
  for (const { request } of batch) hintRequest(state, request);
  const head = headAfter(before);
  const keys = cache.after(before.state.head.revision, head.revision, before.state.present.events);
  state.recall(keys, head);
  try {
    const applied = state.hasMissing ? undefined : applyAll(state, settings, batch);
    return applied && readyOf(batch, state, applied);
  } catch {
    // The batch will fail again on the normal path, which isolates and rejects the failing request.
    return undefined;
  }
}
