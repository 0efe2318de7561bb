/** Finds the notes by which scripts choose the flags of `kubectl apply`. The printed commands need none of them. */
import { LAST_APPLIED, RECOVERY_MANAGER } from '#common/kubernetes/manifest-notes.ts';
import type { ApplyNote } from '#contract/kubernetes/manifests.ts';
import { isObject, type Json, type JsonObject, toJson } from '../kubernetes-codec/json.ts';
import { labelsOf, objectAt, objectsAt } from './clean-object.ts';

/** kubectl copies the object into an annotation, and all annotations together are limited to 256 KiB. */
const MAX_COPY_BYTES = 255 * 1024;
/** A character takes at most six bytes in the copy, and three in an annotation of the object. */
const MAX_BYTES_PER_CHAR = 9;

/** Returns the notes on who has applied an object, which must not have been cleaned yet. */
export function findAppliers(object: JsonObject): ApplyNote[] {
  const notes: ApplyNote[] = isAppliedByHelm(object) ? ['managedByHelm'] : [];
  if (!(LAST_APPLIED in objectAt(object, 'metadata', 'annotations'))) return notes;
  const isOfChart = labelsOf(object)['app.kubernetes.io/managed-by'] === 'Helm';
  return [...notes, isOfChart ? 'chartAppliedByKubectl' : 'keptLastApplied'];
}

/**
 * Returns whether Helm has applied the object on the server, as Helm 4 does, or may have before an earlier recovery.
 * Helm 3 ignores who owns a field.
 */
function isAppliedByHelm(object: JsonObject): boolean {
  const metadata = objectAt(object, 'metadata');
  const isOfRelease = 'meta.helm.sh/release-name' in objectAt(metadata, 'annotations');
  return objectsAt(metadata, 'managedFields').some(({ manager, operation }) =>
    manager === RECOVERY_MANAGER ? isOfRelease : manager === 'helm' && operation === 'Apply',
  );
}

export function isTooLargeToApply(object: JsonObject, yaml: string): boolean {
  if (yaml.length * MAX_BYTES_PER_CHAR < MAX_COPY_BYTES) return false;
  // Go writes no indentation, and escapes these characters.
  const copy = toJson(object)
    .replace(/\n */g, '')
    .replace(/[<>&\u2028\u2029]/g, '\\u0000');
  const annotations = Object.entries(objectAt(object, 'metadata', 'annotations'))
    .flat()
    .join('');
  return Buffer.byteLength(copy + annotations) > MAX_COPY_BYTES;
}

/** kubectl drops null fields. In a custom resource they can be data, except the timestamp of an embedded template. */
export function hasNulls(value: Json): boolean {
  if (Array.isArray(value)) return value.some(hasNulls);
  if (!isObject(value)) return value === null;
  return Object.entries(value).some(
    ([name, item]) => name !== 'creationTimestamp' && hasNulls(item),
  );
}

/** The API server accepts a repeated variable or port in a container, except in a server-side apply. */
export function hasDuplicates(value: Json): boolean {
  if (Array.isArray(value)) return value.some(hasDuplicates);
  if (!isObject(value)) return false;
  const names = objectsAt(value, 'env').map(({ name }) => name);
  const ports = objectsAt(value, 'ports').flatMap(({ containerPort, protocol }) =>
    containerPort === undefined ? [] : `${containerPort}/${protocol}`,
  );
  const isRepeated = [names, ports].some((list) => new Set(list).size < list.length);
  return isRepeated || Object.values(value).some(hasDuplicates);
}
