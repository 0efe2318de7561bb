/**
 * Finds the keys of an operation that the user has changed again, and has then returned by undoing those changes.
 *
 * Every write gives its key a new state, except that an undo or a redo returns it to the state before the write that it
 * inverts. States are linked by the revisions in the journals and never by values, so the write of another client is
 * always a new state, even if it has the same value.
 */

import { nameOf } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import type { OperationFolder } from './operation-folder.ts';
import type { Operation } from './operation-state.ts';

interface Write {
  operation: Operation;
  revision: number;
  /** The key's mod revision before the write, or 0 if it did not exist. */
  replaced: number;
  isDeletion: boolean;
}

/** A state is named by the revision that first produced it. */
interface Transition extends Write {
  before: number;
  after: number;
}

export class OwnWrites {
  readonly #target: Operation;
  /** The writes of each key, oldest first. */
  readonly #keys = new Map<string, Transition[]>();

  /** Reads the journals of later operations, unless none of them is an undo. */
  static async read(folder: OperationFolder, target: Operation): Promise<OwnWrites> {
    const own = new OwnWrites(target);
    const all = (await folder.all()).filter(({ header }) => header.etcdId === target.header.etcdId);
    const isOtherUndo = ({ id, header }: Operation): boolean =>
      header.work.kind === 'undo' && !target.tree.some((one) => one.id === id);
    if (!all.some(isOtherUndo)) return own;
    const first = await folder.withJournal(target.id, (journal) => journal.done().next());
    if (first.done) return own;
    const since = all.filter(({ progress }) => progress.revision >= first.value.revision);
    const undos = since.filter(isOtherUndo);
    // A key matters only if both sides have written it, so the smaller side bounds the memory.
    const undone = undos.reduce((sum, { progress }) => sum + progress.changed, 0);
    const keys = new Map<string, Write[]>();
    for (const one of undone < target.progress.changed ? undos : [target]) {
      await readWrites(folder, one, (name) => keys.set(name, []));
    }
    for (const one of keys.size === 0 ? [] : since) {
      await readWrites(folder, one, (name, write) => keys.get(name)?.push(write));
    }
    for (const [name, writes] of keys) own.#keys.set(name, transitionsOf(writes));
    return own;
  }

  private constructor(target: Operation) {
    this.#target = target;
  }

  /** Returns the last revision at which a key was returned to its state at `revision`, or else that revision. */
  lastReturnTo(key: Buffer, revision: number): number {
    const writes = this.#keys.get(nameOf(key)) ?? [];
    const state = stateAt(writes, revision);
    return writes.findLast(({ after }) => after === state)?.revision ?? revision;
  }

  /** Returns whether a write is among the user's steps that have led the key back to what the operation wrote. */
  isUndoneStep(key: Buffer, revision: number): boolean {
    const writes = this.#keys.get(nameOf(key)) ?? [];
    const start = writes.find(({ operation }) => operation.id === this.#target.id);
    const isOwn = writes.some((write) => write.revision === revision);
    return start !== undefined && isOwn && revision <= this.lastReturnTo(key, start.revision);
  }
}

/** The writes of a journal that is unreadable or has just been removed count as those of another client. */
async function readWrites(
  folder: OperationFolder,
  operation: Operation,
  onWrite: (name: string, write: Write) => void,
): Promise<void> {
  try {
    await folder.withJournal(operation.id, async (journal) => {
      for await (const { steps, revision } of journal.done()) {
        for (const { key, put, expectModRevision } of steps.flatMap(({ changes }) => changes)) {
          if (put === 'stays') continue;
          const isDeletion = put === null;
          onWrite(nameOf(key), { operation, revision, replaced: expectModRevision, isDeletion });
        }
      }
    });
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
  }
}

function transitionsOf(writes: readonly Write[]): Transition[] {
  const earlier: Transition[] = [];
  for (const write of writes.toSorted((a, b) => a.revision - b.revision)) {
    const inverted = earlier.findLast(({ operation }) => operation === write.operation.parent);
    // An undo deletes a key instead of restoring a value whose lease has ended, which is a new state.
    const isReturn = inverted !== undefined && write.isDeletion === (inverted.replaced === 0);
    const after = isReturn ? inverted.before : write.revision;
    earlier.push({ ...write, before: stateBefore(write, earlier), after });
  }
  return earlier;
}

/** A missing key has no revision. Only the history shows whether another client has deleted it again (deleted-since.ts). */
function stateBefore({ replaced, revision }: Write, earlier: readonly Transition[]): number {
  if (replaced > 0) return stateAt(earlier, replaced);
  const last = earlier.at(-1);
  return last?.isDeletion ? last.after : -revision;
}

function stateAt(writes: readonly Transition[], revision: number): number {
  return writes.find((write) => write.revision === revision)?.after ?? revision;
}
