/** Passes a selection of keys and ranges to Compare, as route parameters. */
import type { BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { displayBytes, fromHex } from './bytes.ts';

const SLASH = 0x2f;

/** `prefix` is the folder that contains the selection. `within` lists KEY, PREFIX- and START-END, in hex. */
export function scopeParams(scope: BulkScope): { prefix: string; within: string } {
  const keys = scope.kind === 'prefix' ? [] : scope.keys;
  const ranges = scope.kind === 'several' ? scope.ranges : scope.kind === 'prefix' ? [scope] : [];
  const bounds = ranges.flatMap(({ prefix, rangeEnd }) => [prefix, rangeEnd ?? prefix]);
  const [first = new Uint8Array(), ...others] = [...keys, ...bounds];
  const differsAt = first.findIndex((byte, at) => others.some((other) => other[at] !== byte));
  const shared = differsAt < 0 ? first : first.subarray(0, differsAt);
  const items = ranges.map(
    ({ prefix, rangeEnd }) => `${prefix.toHex()}-${rangeEnd ? rangeEnd.toHex() : ''}`,
  );
  return {
    prefix: displayBytes(shared.subarray(0, shared.lastIndexOf(SLASH) + 1)),
    within: [...keys.map((key) => key.toHex()), ...items].join('.'),
  };
}

/** Returns undefined for an empty parameter. An invalid item becomes an empty key, which the main process rejects. */
export function parseScope(within: string): BulkScope | undefined {
  if (within === '') return undefined;
  const keys: Uint8Array[] = [];
  const ranges: BulkRange[] = [];
  for (const item of within.split('.')) {
    const [start, end] = item.split('-').map((hex) => fromHex(hex));
    if (!start || end === null) keys.push(new Uint8Array());
    else if (end === undefined) keys.push(start);
    else ranges.push(end.length === 0 ? { prefix: start } : { prefix: start, rangeEnd: end });
  }
  return ranges.length === 0 ? { kind: 'keys', keys } : { kind: 'several', ranges, keys };
}
