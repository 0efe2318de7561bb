/** Implements `raftdeck keys diff`. */

import { equalBytes } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import { shownName } from '#common/escapes.ts';
import type { CompareRows, SideName } from '#contract/compare/compare.ts';
import type { CompareKind } from '#contract/compare/kinds.ts';
import { type Difference, kindOf, locateSides, mergeScans } from '#services/compare/merge.ts';
import { destinationOf } from '#services/keys/bulk/copy-plan.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_OK, type Output, printError, UsageError } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { noOldValues } from '../target/store.ts';
import {
  hasSecondCluster,
  readRows,
  type SecondClusterFlags,
  withBothClusters,
} from '../target/two-clusters.ts';
import { countKeys } from './bulk/operation.ts';
import { StatusLine } from './bulk/status-line.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './escaping.ts';
import { checkJoin } from './join-check.ts';
import { jsonLine } from './read.ts';

/** The exit codes of diff(1). */
const EXIT_DIFFERENT = 1;
const EXIT_TROUBLE = 2;

const SIGNS: Readonly<Record<CompareKind, string>> = { left: '-', right: '+', changed: '~' };
const CHANGES: Readonly<Record<CompareKind, string>> = {
  left: 'deleted',
  right: 'added',
  changed: 'changed',
};

export interface DiffFlags extends SecondClusterFlags, EscapeOptions {
  to?: string;
  rev?: number;
  toRev?: number;
  skipLeased?: true;
  json?: true;
}

type Row = CompareRows['rows'][number];
type Sides = Record<SideName, { target: Target; prefix: Uint8Array; revision: number }>;

export async function diffKeys(
  prefixArgument: string | undefined,
  flags: DiffFlags,
  output: Output,
): Promise<number> {
  try {
    const prefix = parseArgument(prefixArgument ?? '', flags);
    const to = flags.to === undefined ? prefix : parseArgument(flags.to, flags);
    if (!hasSecondCluster(flags) && equalBytes(prefix, to) && !flags.rev && !flags.toRev) {
      const hint = 'add --to-cluster, --to-endpoints, --to or --rev';
      throw new UsageError('there is nothing to compare the keys with', hint);
    }
    return await withBothClusters(flags, { keeps: false }, output, (first, second) => {
      if (second.product !== undefined && flags.toRev) throw noOldValues(second.product);
      const left = { target: first, prefix, revision: flags.rev ?? 0 };
      const right = { target: second, prefix: to, revision: flags.toRev ?? 0 };
      return printDifferences({ left, right }, flags, output);
    });
  } catch (error) {
    printError(output, error);
    return EXIT_TROUBLE;
  }
}

async function printDifferences(sides: Sides, flags: DiffFlags, output: Output): Promise<number> {
  const now = await locateSides((side) => {
    const { target, prefix } = sides[side];
    return target.client.call('compare.locate', { clusterId: target.clusterId, prefix });
  });
  const revisionOf = (side: SideName) => {
    const [{ revision }, newest] = [sides[side], now[side].revision];
    if (revision <= newest) return revision || newest;
    const message = `there is no revision ${revision} yet; the current revision is ${newest}`;
    throw new CodedError('InvalidArgument', message);
  };
  const revisions = { left: revisionOf('left'), right: revisionOf('right') };
  let isPartial = false;
  const onPartial = (): void => {
    isPartial = true;
  };
  const scan = (side: SideName) => {
    const { target, prefix } = sides[side];
    return {
      prefix,
      pages: readRows(target, { kind: 'prefix', prefix }, revisions[side], onPartial),
    };
  };
  const batches = mergeScans<Row>(
    { left: scan('left'), right: scan('right') },
    { isSame: (left, right) => equalBytes(left.value, right.value), isSameStore: now.isSameStore },
  );
  const counts = { left: 0, right: 0, changed: 0, leased: 0, same: 0, excluded: 0 };
  const status = new StatusLine(output);
  const join = { from: sides.left.prefix, to: sides.right.prefix };
  let hasWarned = false;
  for await (const { differences, read, total, same, excluded } of batches) {
    Object.assign(counts, { same, excluded });
    let text = '';
    for (const difference of differences) {
      const isLeased = Boolean(difference.left?.isLeased || difference.right?.isLeased);
      if (isLeased) counts.leased += 1;
      if (isLeased && flags.skipLeased === true) continue;
      counts[kindOf(difference)] += 1;
      text += flags.json === true ? jsonOf(difference) : lineOf(difference, flags);
    }
    if (text !== '') status.clear();
    const counterparts = differences.flatMap(({ left, right }) =>
      left && !right ? [destinationOf(left.key, join)] : [],
    );
    if (!hasWarned) hasWarned = checkJoin(join, counterparts, flags, output);
    if (text !== '' && !(await output.write(text))) return EXIT_DIFFERENT;
    status.show('Comparing', read, total);
  }
  status.clear();
  const hasStore = Boolean(sides.left.target.product ?? sides.right.target.product);
  const names = sideNames(sides, now.isSameStore, flags);
  output.err(summaryOf(counts, names, hasStore ? null : revisions, flags));
  if (isPartial) {
    output.err('The comparison is incomplete, because unreadable keys appear to be missing.\n');
    if (flags.json === true) await output.write(jsonLine({ isPartial }));
    return EXIT_TROUBLE;
  }
  return counts.left + counts.right + counts.changed === 0 ? EXIT_OK : EXIT_DIFFERENT;
}

function lineOf(difference: Difference<Row>, escaping: EscapeOptions): string {
  const { key } = (difference.left ?? difference.right) as Row;
  return `${SIGNS[kindOf(difference)]} ${formatBytes(key, escaping)}\n`;
}

/** Values are left out, because they may hold secrets. */
function jsonOf(difference: Difference<Row>): string {
  const sideOf = (row: Row | null) =>
    row && {
      ...asText('key', row.key),
      ...(row.modRevision === 0 ? {} : { modRevision: row.modRevision }),
      size: row.value.length,
      leased: row.isLeased,
    };
  const { left, right } = difference;
  const key = asText('key', ((left ?? right) as Row).key);
  const change = CHANGES[kindOf(difference)];
  return jsonLine({ change, ...key, from: sideOf(left), to: sideOf(right) });
}

/** Names the sides as Compare does. Returns null for the same keys at two times, which were added and deleted. */
function sideNames(
  { left, right }: Sides,
  isSameStore: boolean,
  flags: DiffFlags,
): Record<SideName, string> | null {
  if (isSameStore && !equalBytes(left.prefix, right.prefix)) {
    const prefixName = ({ prefix }: Sides[SideName]) => formatBytes(prefix, flags) || '""';
    return { left: prefixName(left), right: prefixName(right) };
  }
  const isHistory = isSameStore && left.revision !== right.revision;
  if (isHistory || flags.snapshot !== undefined) return null;
  const clusterName = ({ target }: Sides[SideName]) =>
    shownName(target.route?.cluster ?? target.byAddress ?? target.clusterId);
  return { left: clusterName(left), right: clusterName(right) };
}

function summaryOf(
  counts: Record<CompareKind | 'leased' | 'same' | 'excluded', number>,
  names: Record<SideName, string> | null,
  revisions: Record<SideName, number> | null,
  { skipLeased }: DiffFlags,
): string {
  const { left, right, changed, leased, same, excluded } = counts;
  const bond = revisions === null ? 'that can expire' : 'with a lease';
  const leases = skipLeased
    ? `Skipped ${countKeys(leased)} ${bond}.\n`
    : `This includes ${countKeys(leased)} ${bond}. Add --skip-leased to leave such keys out.\n`;
  const differences =
    names === null
      ? `${right} added, ${changed} changed, ${left} deleted`
      : `${left} only in ${names.left}, ${right} only in ${names.right}, ${changed} different`;
  const when = (at: Record<SideName, number>) =>
    names === null
      ? `from revision ${at.left} to revision ${at.right}`
      : `at revisions ${at.left} and ${at.right}`;
  return [
    `${differences}, ${same} equal${revisions === null ? '' : ` (${when(revisions)})`}.\n`,
    leased === 0 ? '' : leases,
    excluded === 0 ? '' : `Skipped ${countKeys(excluded)} where the two prefixes overlap.\n`,
  ].join('');
}
