/** Stores changes that were planned in advance, so that their operation can be resumed without its source. */
import { RecordFile } from '../../shared/record-file.ts';
import { type BulkChange, type BulkStep, StepBatcher } from '../bulk-change.ts';
import { fromStoredChange, type StoredChange, toStoredChange } from './journal-format.ts';

/** Writes the changes to a new RecordFile, one transaction's worth per record. Returns their number. */
export async function stageChanges(
  path: string,
  changes: AsyncIterable<BulkChange>,
): Promise<number> {
  const file = await RecordFile.create<StoredChange[]>(path);
  const batcher = new StepBatcher();
  const write = async (steps: readonly BulkStep[] | null) => {
    if (steps !== null) await file.add(steps.flatMap((step) => step.changes).map(toStoredChange));
  };
  let count = 0;
  try {
    for await (const change of changes)
      await write(batcher.add({ changes: [change], cursor: ++count }));
    await write(batcher.take());
    return count;
  } finally {
    await file.close();
  }
}

/** Returns the key of the first staged change, of which there must be one. */
export async function firstChangedKey(path: string): Promise<Buffer> {
  const file = await RecordFile.open<StoredChange[]>(path);
  try {
    const [first] = await file.at(0);
    return fromStoredChange(first as StoredChange).key;
  } finally {
    await file.close();
  }
}

/** Yields the staged changes that follow the first `done` of `count`. */
export async function* stagedSteps(
  path: string,
  { count, done }: { count: number; done: number },
): AsyncGenerator<BulkStep, undefined> {
  const file = await RecordFile.open<StoredChange[]>(path);
  try {
    let at = 0;
    for (let record = 0; record < file.length; record++) {
      for (const change of (await file.at(record)).map(fromStoredChange)) {
        if (++at > done) yield { changes: [change], cursor: at, unread: count - at };
      }
    }
    if (at !== count) throw new Error(`${path} has ${at} of ${count} changes`);
  } finally {
    await file.close();
  }
}
