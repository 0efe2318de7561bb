import { randomUUID } from 'node:crypto';
import { type Applied, type Asked, applyAll } from './applying.ts';
import { statementOf } from './batch-statement.ts';
import type { Statement } from './connections.ts';
import { batchName, type Head } from './head.ts';
import { hintRequest } from './hints.ts';
import type { KnownKeys } from './known-keys.ts';
import { LoadedState } from './loading.ts';
import type { SettingTables } from './settings.ts';

/** A batch that has been run in memory, and only has to be sent. */
export interface Ready {
  id: string;
  batch: readonly Asked[];
  state: LoadedState;
  applied: Applied;
  /** Undefined if it changes nothing. */
  statement: Statement | undefined;
}

export function readyOf(batch: readonly Asked[], state: LoadedState, applied: Applied): Ready {
  const id = randomUUID();
  const statement = statementOf(state.head, applied, state.present, id);
  return { id, batch, state, applied, statement };
}

export function headAfter({ id, state: { head }, applied: { revision, compacted } }: Ready): Head {
  const turn = head.turn + 1;
  return { ...head, turn, revision, compacted, lastBatch: batchName(revision, turn, id) };
}

/**
 * Runs a batch as if the one before it were written, which the database is still doing: otherwise each would wait for the other
 * half of the time. It counts only once that one is written as it was sent. Undefined if the database would have to be asked.
 */
export function readyAfter(
  before: Ready,
  batch: readonly Asked[],
  known: KnownKeys,
  settings: SettingTables,
): Ready | undefined {
  const state = new LoadedState();
  for (const { request } of batch) hintRequest(state, request);
  const head = headAfter(before);
  const keys = known.after(before.state.head.revision, head.revision, before.state.present.events);
  state.recall(keys, head);
  try {
    const applied = state.isWanting ? undefined : applyAll(state, settings, batch);
    return applied && readyOf(batch, state, applied);
  } catch {
    // It fails again in its turn, where the one who is at fault is found and told.
    return undefined;
  }
}
