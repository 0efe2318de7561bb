/** Stores changes that were planned in advance, so that their operation can be resumed without its source. */
import { RecordFile } from '../../shared/record-file.ts';
import { type BulkChange, type BulkStep, StepBatcher } from '../bulk-change.ts';
import { fromStoredChange, type StoredChange, toStoredChange } from './journal-format.ts';

/** Writes the changes to a new RecordFile, one transaction's worth per record. Returns their number. */
export async function stageChanges(
  path: string,
  changes: AsyncIterable<BulkChange>,
): Promise<number> {
  await using file = await RecordFile.create<StoredChange[]>(path);
  const batcher = new StepBatcher();
  const write = async (steps: readonly BulkStep[] | null) => {
    if (steps !== null) await file.add(steps.flatMap((step) => step.changes).map(toStoredChange));
  };
  let count = 0;
  for await (const change of changes)
    await write(batcher.add({ changes: [change], cursor: ++count }));
  await write(batcher.take());
  return count;
}

/** Returns the key of the first staged change, of which there must be one. */
export async function firstChangedKey(path: string): Promise<Buffer> {
  await using file = await RecordFile.open<StoredChange[]>(path);
  const [first] = await file.at(0);
  return fromStoredChange(first as StoredChange).key;
}

/** Yields the staged changes that follow the first `done` of `count`. */
export async function* stagedSteps(
  path: string,
  { count, done }: { count: number; done: number },
): AsyncGenerator<BulkStep, undefined> {
  await using file = await RecordFile.open<StoredChange[]>(path);
  let at = 0;
  for (let record = 0; record < file.length; record++) {
    for (const change of (await file.at(record)).map(fromStoredChange)) {
      if (++at > done) yield { changes: [change], cursor: at, unread: count - at };
    }
  }
  if (at !== count) throw new Error(`${path} has ${at} of ${count} changes`);
}
