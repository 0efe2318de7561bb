/** Detects the objects that `kubectl apply` rejects or changes unless it runs with --server-side, or only if it does. */
import { isObject, type Json, type JsonObject, toJson } from '../kubernetes-codec/json.ts';
import { objectAt, objectsAt } from './clean-object.ts';

/** kubectl copies the object into an annotation, and all annotations together are limited to 256 KiB. */
const MAX_COPY_BYTES = 255 * 1024;
/** A character takes at most six bytes in the copy, and three in an annotation of the object. */
const MAX_BYTES_PER_CHAR = 9;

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
