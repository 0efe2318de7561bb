/** Selects listed keys. A deleted key is read as it was before its deletion. */
import { compareBytes, nameOf, successor } from '#base/bytes.ts';
import { storePrefixOf } from '#common/kubernetes/store.ts';
import { pathIn } from './object-keys.ts';
import { Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

export async function selectKeys(
  reader: StoreReader,
  prefixes: readonly string[],
  listed: readonly { key: Uint8Array; revision?: number | undefined }[],
  revision: number,
): Promise<Selection> {
  const revisions = new Map(listed.map((one) => [nameOf(one.key), one.revision || revision]));
  const keys = [...revisions.keys()].map((name) => Buffer.from(name, 'latin1')).sort(compareBytes);
  await skipCompacted(reader, keys, revisions);
  const undated = keys.filter((key) => revisions.get(nameOf(key)) === 0);
  const now = undated[0] === undefined ? 0 : await reader.currentRevision(undated[0]);
  const present = await reader.find(undated, now, true);
  const absent = undated.filter((_, i) => present[i] === null);
  const [first, last] = [absent[0], absent.at(-1)];
  const ranges = first && last ? await reader.readable({ key: first, end: successor(last) }) : [];
  const deletions = await reader.deletions(ranges, now);
  const deleted = absent.flatMap((key) => deletions.get(nameOf(key)) ?? []);
  for (const one of deleted) revisions.set(nameOf(one.key), one.revision - 1);
  const selection = new Selection(revision);
  selection.isBeforeDeletion = deleted.length === keys.length;
  for (const key of keys) {
    const store = storePrefixOf({ kubernetes: { prefixes: [...prefixes] } }, key);
    const path = store === null ? null : pathIn(store, key);
    if (store === null || path === null) selection.notes.add('skippedUndecoded', key.toString());
    else
      selection.addKey(
        { store, resource: path.resource, revision: revisions.get(nameOf(key)) || now },
        key,
      );
  }
  return selection;
}

/** A version that survived a compaction can be read only at the compact revision or later, not at its own. */
async function skipCompacted(
  reader: StoreReader,
  keys: readonly Buffer[],
  revisions: Map<string, number>,
): Promise<void> {
  const revisionOf = (key: Buffer): number => revisions.get(nameOf(key)) ?? 0;
  const dated = keys.filter((key) => revisionOf(key) > 0);
  if (dated[0] === undefined) return;
  const oldest = await reader.oldestRevision(dated[0]);
  const compacted = dated.filter((key) => revisionOf(key) < oldest);
  for (const row of await reader.find(compacted, oldest, true)) {
    if (row !== null && row.modRevision <= revisionOf(row.key))
      revisions.set(nameOf(row.key), oldest);
  }
}
