/** Finds the deletion of a container: a namespace or a custom resource definition, which takes its objects with it. */
import type { KeyRange } from '#base/bytes.ts';
import { fallbackOn } from '#base/errors.ts';
import { objectAt } from './clean-object.ts';
import type { Deletions, StoreReader } from './store-reader.ts';

export interface ContainerDeletion {
  key: Buffer;
  /** The last revision before the container was marked for deletion, or null if that has been compacted. */
  before: number | null;
  /** The revision at which the deletion was complete, or the current one if it is not. */
  end: number;
  isRecreated: boolean;
  /** False if the container may have been created and deleted again since. */
  isLast: boolean;
}

/** Returns the latest deletion, or null if the history has none. */
export async function containerDeletion(
  reader: StoreReader,
  key: Buffer,
  deletions: Deletions,
  now: number,
): Promise<ContainerDeletion | null> {
  const unmarked = await beforeMark(reader, key, now).catch(fallbackOn('Compacted', null));
  if (unmarked !== now)
    return { key, before: unmarked, end: now, isRecreated: false, isLast: true };
  const { revision: end, isExact: isLast } = await reader.findLastDeletion(key, deletions, now);
  if (end === null) return null;
  const before = await beforeMark(reader, key, end - 1).catch(fallbackOn('Compacted', null));
  return { key, before, end, isLast, isRecreated: (await reader.get(key, now)) !== null };
}

/**
 * Returns the containers in a range that are marked for deletion at a revision, or cannot be decoded. It omits those
 * that are unchanged since the last compaction, because a namespace can be stuck for months.
 */
export async function findMarked(
  reader: StoreReader,
  range: KeyRange,
  revision: number,
): Promise<Buffer[]> {
  const oldest = await reader.oldestRevision(range.key);
  const marked: Buffer[] = [];
  for await (const rows of reader.pages(range, revision, true)) {
    const changed = rows
      .filter(
        ({ modRevision, createRevision }) => modRevision >= oldest && modRevision > createRevision,
      )
      .map(({ key }) => key);
    for (const row of await reader.find(changed, revision)) {
      if (row === null) continue;
      const object = reader.readObject(row.key, row.value).decoded?.object;
      if (!object || objectAt(object, 'metadata').deletionTimestamp) marked.push(row.key);
    }
  }
  return marked;
}

/**
 * Returns the last revision up to `from` at which the key is not marked for deletion. It also stops at a version that
 * cannot be decoded, and records that in `reader.unchecked`. Throws Compacted.
 */
export async function beforeMark(reader: StoreReader, key: Buffer, from: number): Promise<number> {
  for (let revision = from; ;) {
    const version = await reader.get(key, revision);
    if (version?.object === null) reader.unchecked.add(key.toString());
    if (!version?.object || !objectAt(version.object, 'metadata').deletionTimestamp)
      return revision;
    revision = version.row.modRevision - 1;
  }
}
