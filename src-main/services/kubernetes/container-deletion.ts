/** Finds the deletion of a container: a namespace or a custom resource definition, which takes its objects with it. */
import { nameOf } from '../keys/key-lookup.ts';
import { objectAt } from './clean-object.ts';
import { type Deletions, nullIfCompacted, type StoreReader } from './store-reader.ts';

export interface ContainerDeletion {
  key: Buffer;
  /** The last revision before the container was marked for deletion, or null if that has been compacted. */
  before: number | null;
  /** The revision at which the deletion was complete, or the current one if it is not. */
  end: number;
  isRecreated: boolean;
}

/** Returns the latest deletion, or null if the history has none. */
export async function containerDeletion(
  reader: StoreReader,
  key: Buffer,
  deletions: Deletions,
  now: number,
): Promise<ContainerDeletion | null> {
  const unmarked = await beforeMark(reader, key, now).catch(nullIfCompacted);
  if (unmarked !== now) return { key, before: unmarked, end: now, isRecreated: false };
  const replayed = deletions.get(nameOf(key))?.revision;
  const end =
    replayed ?? (reader.isHistoryPartial ? await reader.findLastDeletion(key, now) : null);
  if (end === null) return null;
  const before = await beforeMark(reader, key, end - 1).catch(nullIfCompacted);
  return { key, before, end, isRecreated: (await reader.get(key, now)) !== null };
}

/** Returns the last revision up to `from` at which the key is not marked for deletion. Throws Compacted. */
export async function beforeMark(reader: StoreReader, key: Buffer, from: number): Promise<number> {
  for (let revision = from; ; ) {
    const version = await reader.get(key, revision);
    if (!version?.object || !objectAt(version.object, 'metadata').deletionTimestamp)
      return revision;
    revision = version.row.modRevision - 1;
  }
}
