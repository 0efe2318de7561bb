import { isObject, type JsonObject } from './json.ts';

/** Returns the object as kubectl prints it without `--show-managed-fields`. */
export function withoutManagedFields(object: JsonObject): JsonObject {
  if (!isObject(object.metadata)) return object;
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
