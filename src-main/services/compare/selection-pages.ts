/** Reads a selection of keys and ranges on either side of a comparison, without the keys between them. */
import { compareBytes, prefixEnd, startsWith } from '#base/bytes.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { type PlanEtcd, type PlanOptions, scopeRows, scopeTest } from '../keys/bulk/bulk-plan.ts';
import { NO_END } from '../keys/range-cursor.ts';

/** The selection names its keys below `from`, and they are read below `to`. */
interface Renaming {
  from: Uint8Array;
  to: Uint8Array;
}

/** Yields the selected keys in key order. `remaining` is an estimate. */
export async function* selectionPages(
  etcd: PlanEtcd,
  selection: BulkScope,
  { from, to, ...options }: Renaming & PlanOptions,
  signal: AbortSignal,
): AsyncGenerator<{ rows: KeyValue[]; remaining: number }, undefined> {
  const covers = scopeTest(selection);
  const parts = partsOf(selection, { from, to });
  let last: Uint8Array = new Uint8Array();
  for (const [i, part] of parts.entries()) {
    for await (const page of scopeRows(etcd, part, options, signal)) {
      // Parts can overlap.
      const rows = page.rows.filter(
        ({ key }) =>
          compareBytes(key, last) > 0 && covers(Buffer.concat([from, key.subarray(to.length)])),
      );
      last = rows.at(-1)?.key ?? last;
      yield { rows, remaining: page.remaining + parts.length - i - 1 };
    }
  }
}

/** Returns the renamed selection, ordered by first key. Consecutive keys form one part, which is read concurrently. */
function partsOf(selection: BulkScope, { from, to }: Renaming): BulkScope[] {
  const renamed = (key: Uint8Array) =>
    startsWith(key, from) ? new Uint8Array(Buffer.concat([to, key.subarray(from.length)])) : null;
  const keys = selection.kind === 'prefix' ? [] : selection.keys;
  const ranges =
    selection.kind === 'keys' ? [] : selection.kind === 'prefix' ? [selection] : selection.ranges;
  const items = [
    ...keys.map((key) => ({ start: renamed(key) ?? new Uint8Array(), end: null })),
    // A bound outside the prefix is widened to the prefix's own bound.
    ...ranges.map(({ prefix, rangeEnd = prefixEnd(prefix) }) => ({
      start: renamed(prefix) ?? new Uint8Array(to),
      end: (NO_END.equals(rangeEnd) ? null : renamed(rangeEnd)) ?? new Uint8Array(prefixEnd(to)),
    })),
  ];
  const parts: BulkScope[] = [];
  for (const { start, end } of items.sort((a, b) => compareBytes(a.start, b.start))) {
    const previous = parts.at(-1);
    if ((end ?? start).length === 0) continue;
    if (end !== null) parts.push({ kind: 'prefix', prefix: start, rangeEnd: end });
    else if (previous?.kind === 'keys') previous.keys.push(start);
    else parts.push({ kind: 'keys', keys: [start] });
  }
  return parts;
}
