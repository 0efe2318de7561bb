/**
 * Finds the version of a Helm release's record from before an uninstall. Helm marks the record before it deletes the
 * release's objects, and refuses to upgrade a release with a marked record.
 */

import { fallbackOn } from '#base/errors.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { labelsOf, objectAt } from './clean-object.ts';
import { keyOf, pathIn } from './object-keys.ts';
import { below } from './readable-ranges.ts';
import type { Folder, Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

/** Helm's storage drivers keep records in these resources. */
const RESOURCES = ['secrets', 'configmaps'];
const NAME_PREFIX = 'sh.helm.release.v1.';

interface RecordVersion {
  row: KeyValue;
  object: JsonObject;
}

export function isRecord(object: JsonObject): boolean {
  return labelsOf(object).owner === 'helm';
}

export function isMarkedRecord(object: JsonObject): boolean {
  const { status } = labelsOf(object);
  return isRecord(object) && (status === 'uninstalling' || status === 'uninstalled');
}

/** Returns the command that deploys the release of a marked record again. */
export function rollbackOf(record: JsonObject): string {
  const { name, version } = labelsOf(record);
  return `helm rollback ${name} ${version} --namespace ${objectAt(record, 'metadata').namespace}`;
}

/** Returns whether the release has been installed again since this record was marked. The record would then replace it. */
export async function isReinstalled(
  reader: StoreReader,
  { store, resource }: Folder,
  { row, object }: RecordVersion,
): Promise<boolean> {
  const { name: release } = labelsOf(object);
  const namespace = String(objectAt(object, 'metadata').namespace);
  const records = below(keyOf(store, { resource, namespace, name: `${NAME_PREFIX}${release}.v` }));
  const revision = await reader.currentRevision(row.key);
  for (const range of await reader.readableOutside(records)) {
    for await (const rows of reader.pages(range, revision, true)) {
      for (const { key } of rows.filter(({ createRevision }) => createRevision > row.modRevision)) {
        const newer = await reader.intact(key, revision);
        if (newer !== null && labelsOf(newer).name === release && !isMarkedRecord(newer))
          return true;
      }
    }
  }
  return false;
}

/**
 * Returns the version from before the mark, with a revision at which it can be read. Returns null if it has been
 * compacted, or if the uninstall is complete and the selection has none of the objects that it deleted.
 */
export async function findUnmarked(
  reader: StoreReader,
  selection: Selection,
  marked: RecordVersion,
): Promise<{ row: KeyValue; revision: number } | null> {
  for (let { row } = marked; ;) {
    const revision = row.modRevision - 1;
    const earlier = await reader.get(row.key, revision).catch(fallbackOn('Compacted', null));
    if (!earlier?.object) return null;
    row = earlier.row;
    if (isMarkedRecord(earlier.object)) continue;
    const isWanted =
      labelsOf(marked.object).status === 'uninstalling' ||
      (await hasUninstalledObject(reader, selection, marked, revision));
    return isWanted ? { row, revision } : null;
  }
}

/** Yields the unselected records that `helm uninstall --keep-history` has left of the releases of deleted objects. */
export async function* keptRecords(
  reader: StoreReader,
  selection: Selection,
): AsyncGenerator<Folder & RecordVersion> {
  let revision = 0;
  for (const { store, namespace, key, revision: oldest } of oldestPerNamespace(selection)) {
    revision ||= await reader.currentRevision(key);
    for (const resource of RESOURCES) {
      const records = below(keyOf(store, { resource, namespace, name: NAME_PREFIX }));
      for (const range of await reader.readableOutside(records)) {
        for await (const rows of reader.pages(range, revision, true)) {
          for (const row of rows.filter(({ modRevision }) => modRevision > oldest)) {
            if (selection.revisionOf(row.key) !== undefined) continue;
            const object = await reader.intact(row.key, revision);
            if (object === null || !isMarkedRecord(object)) continue;
            if ((await findUnmarked(reader, selection, { row, object })) !== null)
              yield { store, resource, revision, row, object };
          }
        }
      }
    }
  }
}

/** Returns whether the selection has an object of the release from the time of its uninstall. */
async function hasUninstalledObject(
  reader: StoreReader,
  selection: Selection,
  { row, object: record }: RecordVersion,
  unmarkedAt: number,
): Promise<boolean> {
  for (const { key, revision } of selection.listedKeys) {
    if (revision < unmarkedAt || revision >= row.modRevision) continue;
    const object = await reader.intact(key, revision);
    const annotations = objectAt(object ?? {}, 'metadata', 'annotations');
    if (
      annotations['meta.helm.sh/release-name'] === labelsOf(record).name &&
      annotations['meta.helm.sh/release-namespace'] === objectAt(record, 'metadata').namespace
    )
      return true;
  }
  return false;
}

/** Returns the listed key with the lowest revision in each namespace. */
function oldestPerNamespace(selection: Selection): (Folder & { key: Buffer; namespace: string })[] {
  const newestFirst = selection.listedKeys.toSorted((a, b) => b.revision - a.revision);
  const namespaced = newestFirst.flatMap((one) => {
    const namespace = pathIn(one.store, one.key)?.namespace;
    return namespace ? [{ ...one, namespace }] : [];
  });
  return [...new Map(namespaced.map((one) => [one.store + one.namespace, one])).values()];
}
