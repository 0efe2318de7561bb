/**
 * Decides which keys differ only in ignored fields, for Compare and `keys diff`. A field is given as a name or as the end
 * of a dotted path, such as `update_time` or `upstream.id`. It covers everything inside it, at any depth.
 */
import { setImmediate } from 'node:timers/promises';
import { SummarySearch } from '#common/changes/summary-search.ts';
import { plainTextOf } from '#common/values/encodings.ts';
import { findBrokenFormat } from '#common/values/syntax.ts';
import { listDifferences } from '#common/values/tree/differences.ts';
import { hasFieldNames, readTrees, type ValueTree } from '#common/values/tree/read.ts';
import {
  childFields,
  type Field,
  lineageOf,
  pathOf,
  rootField,
  type ValueNode,
} from '#common/values/tree/tree.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { StoredValue } from '#contract/values/decoded.ts';
import type { Difference, MergeBatch } from './merge.ts';

/** Other requests run after this many bytes have been parsed. */
const BYTES_PER_TICK = 64 * 1024;
/** More items would not fit into the menu. */
const MAX_OFFERED_FIELDS = 16;

interface Versions {
  texts: readonly [left: string, right: string];
  trees: readonly [left: ValueTree, right: ValueTree];
}

/** Moves the keys that differ only in `fields` from the differences to `same`, and counts them in `ignored`. */
export async function* withoutIgnored<R extends StoredValue>(
  batches: AsyncIterable<MergeBatch<R>> | Iterable<MergeBatch<R>>,
  fields: readonly string[],
): AsyncGenerator<MergeBatch<R> & { ignored: number }, undefined> {
  let [ignored, parsedBytes] = [0, 0];
  for await (const batch of batches) {
    const differences: Difference<R>[] = [];
    for (const difference of batch.differences) {
      const { left, right } = difference;
      const isCompared = fields.length > 0 && left !== null && right !== null;
      if (isCompared && differsOnlyIn(fields, left, right)) ignored += 1;
      else differences.push(difference);
      if (isCompared) parsedBytes += left.value.length + right.value.length;
      if (parsedBytes < BYTES_PER_TICK) continue;
      parsedBytes = 0;
      await setImmediate();
    }
    yield { ...batch, differences, same: batch.same + ignored, ignored };
  }
}

/**
 * Returns the fields that a row offers to ignore. A name can be a credential too, so a path keeps only the names that
 * the row's summary shows. A summary has room for few changes, so it need not show a plain name at the top level.
 */
export function listIgnorableFields(
  values: readonly [left: Uint8Array, right: Uint8Array],
  summary: CompareSummary,
): string[] {
  const versions = readVersions(values);
  if (versions === null || !hasFieldNames(versions.trees[0], versions.texts[0])) return [];
  const paths = listDifferences(...versions.trees).flatMap(({ from, to }) => {
    const names = namesOf((from ?? to) as Field);
    const lastHidden = names.findLastIndex((name) => !new SummarySearch(name).isInSummary(summary));
    const isPlainName = names.length === 1 && !summary.isMasked && /^[\p{L}_-]+$/u.test(`${names}`);
    return (isPlainName ? names : names.slice(lastHidden + 1)).join('.') || [];
  });
  return [...new Set(paths)].slice(0, MAX_OFFERED_FIELDS);
}

function differsOnlyIn(fields: readonly string[], left: StoredValue, right: StoredValue): boolean {
  const versions = readVersions([left.value, right.value]);
  if (versions === null) return false;
  const { texts, trees } = versions;
  const rest = (tree: ValueTree) => ({ ...tree, root: prune(rootField(tree.root), fields) });
  if (listDifferences(rest(trees[0]), rest(trees[1])).length > 0) return false;
  // Values that differ only in their layout stay different, as does JSON that one side has broken.
  return (
    listDifferences(...trees).length > 0 &&
    !findBrokenFormat(left.key, texts, trees[0].format) &&
    !findBrokenFormat(right.key, [texts[1], texts[0]], trees[0].format)
  );
}

/** Returns null unless both values are texts with fields. */
function readVersions(values: readonly [Uint8Array, Uint8Array]): Versions | null {
  const [left, right] = [plainTextOf(values[0]), plainTextOf(values[1])];
  if (left === null || right === null) return null;
  const trees = readTrees([left, right]);
  return trees[0].format === 'lines' ? null : { texts: [left, right], trees };
}

function prune(field: Field, ignored: readonly string[]): ValueNode {
  const kept = childFields(field).filter((child) => !isIgnored(child, ignored));
  return { ...field.node, children: kept.map((child) => prune(child, ignored)) };
}

/** A path may have the positions of list items, as a row shows them, or leave them out. */
function isIgnored(field: Field, ignored: readonly string[]): boolean {
  const { step } = field;
  if (typeof step !== 'string' || !ignored.some((path) => path.endsWith(step))) return false;
  return [namesOf(field), pathOf(field)].some((names) =>
    names.some((_, start) => ignored.includes(names.slice(start).join('.'))),
  );
}

function namesOf(field: Field): string[] {
  return lineageOf(field).flatMap(({ step }) => (typeof step === 'string' ? step : []));
}
