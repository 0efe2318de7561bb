/**
 * Prepares a value for structured cloning. A Buffer is a view of a larger pool, and cloning it would copy the entire
 * pool, including unrelated data, so each Buffer is copied to an array of its exact size.
 */
export function toCloneable(value: unknown): unknown {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (Array.isArray(value)) return value.map(toCloneable);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, toCloneable(part)]));
}
