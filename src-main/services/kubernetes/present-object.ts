/** Compares an exported version of an object with the one that the live cluster has, which a recovery does not replace. */
import type { KeyValue } from '#proto/etcd/kv.ts';
import { type JsonObject, toJson } from '../kubernetes-codec/json.ts';
import { cleanObject, objectAt } from './clean-object.ts';
import { hasOnlyName, isDefaultAccount } from './generated.ts';
import { isMarkedRecord, isRecord, rollbackOf } from './helm-records.ts';
import type { ReadObject } from './read-object.ts';

export interface Versions {
  row: KeyValue;
  /** Null if the key is gone, or if the source cannot show the live cluster. */
  present: KeyValue | null;
}

/** Returns the note on a present version that differs, with the note's text for it. */
export function compareWithPresent(
  readObject: ReadObject,
  { row, present }: Versions,
  label: string,
): [id: 'changedSince' | 'stillUninstalled', label: string] | null {
  if (present === null || present.modRevision === row.modRevision) return null;
  const [before, now] = [row, present].map(
    ({ key, value }) => readObject(key, value).decoded?.object,
  );
  if (before === undefined || now === undefined) return ['changedSince', label];
  // Helm changes its older records with each upgrade, and only Helm should change them back.
  if (isRecord(now)) return isMarkedRecord(now) ? ['stillUninstalled', rollbackOf(now)] : null;
  // A recovery can create this object again once it is gone.
  if (objectAt(now, 'metadata').deletionTimestamp) return null;
  const getsSettingsBack =
    isDefaultAccount(now) && hasOnlyName(now) && present.createRevision !== row.createRevision;
  return getsSettingsBack || contentOf(before) === contentOf(now) ? null : ['changedSince', label];
}

/** Omits the status and the bookkeeping, which change all the time. */
function contentOf(object: JsonObject): string {
  cleanObject(object, { liveOwners: new Set(), keepAssigned: true });
  return toJson(object);
}
