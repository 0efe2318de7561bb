/** Marks an export as incomplete if it is read amid the deletion of a namespace or a definition. */
import type { KeyRange } from '#base/bytes.ts';
import { fallbackOn } from '#base/errors.ts';
import { beforeMark, findMarked } from './container-deletion.ts';
import {
  DEFINITIONS,
  definitionKey,
  folderOfDefinition,
  isCustom,
  keyOf,
  NAMESPACES,
  namespaceKey,
  pathIn,
} from './object-keys.ts';
import { below, intersect, only } from './readable-ranges.ts';
import type { Folder, Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

interface Scope {
  store: string;
  /** Undefined for all namespaces. */
  namespace: string | undefined;
  /** Null for all resources. */
  resources: readonly string[] | null;
  /** Also checks the containers that the scope does not name. */
  checksAll: boolean;
  /** Returns the ranges that the scope selects at a revision. */
  rangesAt(revision: number): Promise<(Folder & { range: KeyRange })[]>;
}

/** Notes each container whose deletion has removed objects that the selection lacks. */
export async function noteTerminating(
  reader: StoreReader,
  selection: Selection,
  scope: Scope,
  revision: number,
): Promise<void> {
  const { store, namespace, resources, checksAll } = scope;
  const readable = async (range: KeyRange): Promise<KeyRange[]> => {
    const ranges = await reader.readableOutside(range);
    if (checksAll && ranges.length === 0) selection.notes.add('uncheckedDeletion');
    return ranges;
  };
  const named = [
    ...(namespace === undefined ? [] : [namespaceKey(store, namespace)]),
    ...(resources ?? []).filter(isCustom).map((resource) => definitionKey(store, resource)),
  ];
  for (const key of named) {
    if ((await readable(only(key))).length === 0) continue;
    const before = await beforeMark(reader, key, revision).catch(fallbackOn('Compacted', null));
    if (before === null || (await hasLost(key, before))) selection.noteTerminating(key, before);
  }
  if (!checksAll) return;
  const unnamed = [
    ...(namespace === undefined ? await readable(below(namespaceKey(store, ''))) : []),
    ...(resources === null ? await readable(below(`${store}${DEFINITIONS}/`)) : []),
  ];
  for (const range of unnamed) {
    for (const key of await findMarked(reader, range, revision)) {
      const before = await beforeMark(reader, key, revision).catch(fallbackOn('Compacted', null));
      if (await hasLost(key, before ?? (await reader.oldestRevision(key))))
        selection.noteTerminating(key, before);
    }
  }

  async function hasLost(container: Buffer, before: number): Promise<boolean> {
    const path = pathIn(store, container);
    if (before === revision || path === null) return false;
    for (const part of await scope.rangesAt(before)) {
      const contents =
        path.resource === NAMESPACES
          ? keyOf(part.store, { resource: part.resource, namespace: path.name, name: '' })
          : `${store}${folderOfDefinition(path.name)}/`;
      for (const range of intersect(part.range, below(contents))) {
        for await (const key of reader.lostKeys(range, before, revision))
          if (!selection.lists(key)) return true;
      }
    }
    return false;
  }
}
