/** Implements `raftdeck keys diff`. */

import { equalBytes } from '#base/bytes.ts';
import { shownName } from '#common/escapes.ts';
import type { PrefixJoin } from '#common/keys/prefix-join.ts';
import type { SideName, StorePosition } from '#contract/compare/compare.ts';
import type { CompareKind } from '#contract/compare/kinds.ts';
import { failure } from '#remote/failure.ts';
import { withoutIgnored } from '#services/compare/ignored-fields.ts';
import {
  type Difference,
  kindOf,
  locateSides,
  mergeScans,
  type Scan,
} from '#services/compare/merge.ts';
import { destinationOf } from '#services/keys/bulk/copy-plan.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { EXIT_OK, jsonLine, type Output, printError, UsageError } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { noOldValues } from '../target/store.ts';
import {
  hasSecondCluster,
  readRows,
  type SecondClusterFlags,
  withBothClusters,
  withOnlyCluster,
} from '../target/two-clusters.ts';
import { countKeys } from './bulk/operation.ts';
import { StatusLine } from './bulk/status-line.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './escaping.ts';
import type { DriftRow, FindDrift } from './file-drift.ts';
import type { FileFlags } from './file-report.ts';
import { checkJoin } from './join-check.ts';

/** The exit codes of diff(1). */
const EXIT_DIFFERENT = 1;
const EXIT_TROUBLE = 2;

const SIGNS: Readonly<Record<CompareKind, string>> = { left: '-', right: '+', changed: '~' };
const CHANGES: Readonly<Record<CompareKind, string>> = {
  left: 'deleted',
  right: 'added',
  changed: 'changed',
};

export interface DiffFlags extends SecondClusterFlags, EscapeOptions, FileFlags {
  file?: string;
  all?: true;
  to?: string;
  rev?: number;
  toRev?: number;
  skipLeased?: true;
  ignoreField?: string[];
  diff?: true;
}

/** A key of a cluster, or an entry of a file. */
type Row = DriftRow & {
  modRevision: number;
  isSecret?: boolean;
};

/** The keys of a cluster or a snapshot. Revision 0 is the current one. */
interface Source {
  target: Target;
  prefix: Uint8Array;
  revision: number;
}

interface Side extends Scan<Row> {
  /** Null for a file, ZooKeeper and Consul. */
  revision: number | null;
  /** Set once the store has denied access to some keys. */
  isPartial?: true;
}

interface Comparison extends Record<SideName, Side> {
  isSameStore: boolean;
  /** See `sideNames`. */
  names: Record<SideName, string> | null;
  /** What the summary calls a key with a lease. */
  bond: string;
  /** For a file: returns those of the differences that `keys import --delete` would change. */
  findDrift?: FindDrift;
}

export async function diffKeys(
  prefixArgument: string | undefined,
  flags: DiffFlags,
  output: Output,
): Promise<number> {
  try {
    if (flags.all && prefixArgument) {
      throw new UsageError('both --all and a prefix were given', 'remove one of them');
    }
    const prefix = parseArgument(prefixArgument ?? '', flags);
    const to = flags.to === undefined ? prefix : parseArgument(flags.to, flags);
    if (flags.file !== undefined) return await diffFile(flags.file, prefix, to, flags, output);
    if (flags.format ?? flags.encoding) {
      throw new UsageError('--format and --encoding describe a file', 'add --file FILE');
    }
    if (!hasSecondCluster(flags) && equalBytes(prefix, to) && !flags.rev && !flags.toRev) {
      const hint = 'add --to-cluster, --to-endpoints, --to-snapshot, --file, --to or --rev';
      throw new UsageError('there is nothing to compare the keys with', hint);
    }
    return await withBothClusters(flags, { keeps: false }, output, async (first, second) => {
      const left = { target: first, prefix, revision: flags.rev ?? 0 };
      const sources = { left, right: secondSource(second, to, flags) };
      const now = await locateSides((side) => locate(sources[side]));
      const comparison = {
        left: openSide(sources.left, now.left),
        right: openSide(sources.right, now.right),
        isSameStore: now.isSameStore,
        names: sideNames(sources, now.isSameStore, flags),
        bond: bondOf(first.product ?? second.product),
      };
      return printDifferences(comparison, flags, output);
    });
  } catch (error) {
    printError(output, error);
    return EXIT_TROUBLE;
  }
}

async function diffFile(
  file: string,
  prefix: Uint8Array,
  to: Uint8Array,
  flags: DiffFlags,
  output: Output,
): Promise<number> {
  if (hasSecondCluster(flags) && (flags.cluster ?? flags.endpoints ?? flags.user ?? flags.cert)) {
    const hint = 'use either --cluster and its connection options, or the --to- ones';
    throw new UsageError('a file is compared with only one cluster', hint);
  }
  const { withFileRows } = await import('./file-rows.ts');
  const { driftFinder } = await import('./file-drift.ts');
  return withFileRows({ ...flags, file, prefix }, output, (scanFile) =>
    withOnlyCluster(flags, output, async (target) => {
      const source = secondSource(target, to, flags);
      const comparison = {
        left: { ...(await scanFile()), revision: null },
        right: openSide(source, await locate(source)),
        isSameStore: false,
        names: {
          left: file === '-' ? 'the input' : shownName(file),
          right: sourceName(source, flags.toSnapshot),
        },
        bond: bondOf(target.product),
        findDrift: driftFinder(target, { isRenamed: !equalBytes(prefix, to) }),
      };
      return printDifferences(comparison, flags, output);
    }),
  );
}

function secondSource(target: Target, prefix: Uint8Array, { toRev = 0 }: DiffFlags): Source {
  if (target.product !== undefined && toRev) throw noOldValues(target.product);
  return { target, prefix, revision: toRev };
}

function bondOf(product: Target['product']): string {
  return product === undefined ? 'with a lease' : 'that can expire';
}

function locate({ target, prefix }: Source): Promise<StorePosition> {
  return target.client.call('compare.locate', { clusterId: target.clusterId, prefix });
}

/** Starts reading a source. Throws InvalidArgument for a future revision. */
function openSide({ target, prefix, revision: wanted }: Source, now: StorePosition): Side {
  if (wanted > now.revision) {
    const message = `there is no revision ${wanted} yet; the current revision is ${now.revision}`;
    throw failure('InvalidArgument', message);
  }
  const revision = wanted || now.revision;
  const side: Side = {
    prefix,
    revision: target.product === undefined ? revision : null,
    pages: readRows(target, { kind: 'prefix', prefix }, revision, () => {
      side.isPartial = true;
    }),
  };
  return side;
}

async function printDifferences(
  sides: Comparison,
  flags: DiffFlags,
  output: Output,
): Promise<number> {
  const merged = mergeScans<Row>(sides, {
    isSame: (left, right) => equalBytes(left.value, right.value),
    isSameStore: sides.isSameStore,
  });
  const batches = withoutIgnored(merged, flags.ignoreField ?? []);
  const counts = { left: 0, right: 0, changed: 0, leased: 0, skipped: 0, same: 0, excluded: 0 };
  let ignored = 0;
  const status = new StatusLine(output);
  const join = { from: sides.left.prefix, to: sides.right.prefix };
  let hasWarned = false;
  const isDescribed = flags.diff ?? (process.stdout.isTTY && !flags.json);
  const describe = isDescribed ? await describer(flags.file !== undefined, join) : undefined;
  for await (const { differences, read, total, same, excluded, ...batch } of batches) {
    Object.assign(counts, { same, excluded });
    ignored = batch.ignored;
    let text = '';
    const included = differences.filter((one) => !(flags.skipLeased && isLeased(one)));
    const listed = (await sides.findDrift?.(included)) ?? included;
    counts.skipped += differences.length - listed.length;
    for (const difference of listed) {
      if (isLeased(difference)) counts.leased += 1;
      counts[kindOf(difference)] += 1;
      const summary = describe?.(difference);
      text += flags.json ? jsonOf(difference, summary) : lineOf(difference, summary, flags);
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
  output.err(summaryOf(counts, sides));
  if (flags.ignoreField !== undefined) {
    const fields = flags.ignoreField.map(shownName).join(', ');
    output.err(`Counted as equal: ${countKeys(ignored)} with differences only in ${fields}.\n`);
  }
  const isPartial = sides.left.isPartial ?? sides.right.isPartial;
  if (isPartial) {
    output.err('The comparison is incomplete, because unreadable keys appear to be missing.\n');
    if (flags.json === true) await output.write(jsonLine({ isPartial }));
    return EXIT_TROUBLE;
  }
  return counts.left + counts.right + counts.changed === 0 ? EXIT_OK : EXIT_DIFFERENT;
}

function isLeased({ left, right }: Difference<Row>): boolean {
  return Boolean(left?.isLeased || right?.isLeased);
}

/** A file's changes are described as its import would make them, and others from the first side to the second. */
async function describer(
  isFile: boolean,
  join: PrefixJoin,
): Promise<(difference: Difference<Row>) => string> {
  const { summarizeEntry } = await import('#services/keys/bulk/entry-summary.ts');
  const { summaryText } = await import('./changes/lines.ts');
  return ({ left, right }) => {
    const [before, after] = isFile ? [right, left] : [left, right];
    // A dry import does not show the values that it deletes.
    if (after === null) return '';
    // The masks depend on the name that the key has in the cluster.
    const key = right?.key ?? destinationOf(after.key, join);
    return summaryText(summarizeEntry({ ...after, key }, before?.value ?? null));
  };
}

function lineOf(
  difference: Difference<Row>,
  summary: string | undefined,
  escaping: EscapeOptions,
): string {
  const { key } = (difference.left ?? difference.right) as Row;
  const name = formatBytes(key, escaping);
  return `${SIGNS[kindOf(difference)]} ${name}${summary ? `: ${summary}` : ''}\n`;
}

/** Values are left out, because they may hold secrets. */
function jsonOf(difference: Difference<Row>, summary: string | undefined): string {
  const sideOf = (row: Row | null) =>
    row && {
      ...asText('key', row.key),
      ...(row.modRevision === 0 ? {} : { modRevision: row.modRevision }),
      size: row.value.length,
      leased: row.isLeased === true,
    };
  const { left, right } = difference;
  const key = asText('key', ((left ?? right) as Row).key);
  const change = CHANGES[kindOf(difference)];
  return jsonLine({
    change,
    ...key,
    from: sideOf(left),
    to: sideOf(right),
    summary: summary || undefined,
  });
}

/** Names the sides as Compare does. Returns null for the same keys at two times, which were added and deleted. */
function sideNames(
  { left, right }: Record<SideName, Source>,
  isSameStore: boolean,
  flags: DiffFlags,
): Record<SideName, string> | null {
  if (isSameStore && !equalBytes(left.prefix, right.prefix)) {
    const prefixName = ({ prefix }: Source) => formatBytes(prefix, flags) || '""';
    return { left: prefixName(left), right: prefixName(right) };
  }
  const { snapshot, toSnapshot } = flags;
  const isHistory = isSameStore && left.revision !== right.revision;
  if (toSnapshot === undefined && (isHistory || snapshot !== undefined)) return null;
  return { left: sourceName(left, snapshot), right: sourceName(right, toSnapshot) };
}

function sourceName({ target }: Source, snapshot: string | undefined): string {
  const { byAddress, route, clusterId } = target;
  return shownName(snapshot ?? byAddress ?? route?.protectedAs?.name ?? clusterId);
}

function summaryOf(
  counts: Record<CompareKind | 'leased' | 'skipped' | 'same' | 'excluded', number>,
  { names, bond, ...sides }: Comparison,
): string {
  const { left, right, changed, leased, skipped, same, excluded } = counts;
  const differences =
    names === null
      ? `${right} added, ${changed} changed, ${left} deleted`
      : `${left} only in ${names.left}, ${right} only in ${names.right}, ${changed} different`;
  const [from, to] = [sides.left.revision, sides.right.revision];
  const when =
    names === null ? `from revision ${from} to revision ${to}` : `at revisions ${from} and ${to}`;
  return [
    `${differences}, ${same} equal${from === null || to === null ? '' : ` (${when})`}.\n`,
    leased === 0
      ? ''
      : `This includes ${countKeys(leased)} ${bond}. Add --skip-leased to leave such keys out.\n`,
    skipped === 0 ? '' : `Skipped ${countKeys(skipped)} ${bond}.\n`,
    excluded === 0 ? '' : `Skipped ${countKeys(excluded)} where the two prefixes overlap.\n`,
  ].join('');
}
