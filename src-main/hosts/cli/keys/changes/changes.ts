/** Implements `raftdeck keys changes`. */

import { keyCount } from '#common/changes/run-rules.ts';
import { deletionsOf, readSharedLeases } from '#common/leases/deleted-leases.ts';
import { MAX_SUMMARY_VALUE_BYTES, NO_SUMMARY } from '#common/values/summary-sizes.ts';
import { MAX_CHANGES_NAMED, MAX_SUMMARIES } from '#contract/history/history.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../../output/output.ts';
import { columnsOf } from '../../output/terminal.ts';
import { type ClusterFlags, type Target, withCluster } from '../../target/cluster.ts';
import { lookUpLeases } from '../deleted-leases.ts';
import { withAllKeys } from './all-keys.ts';
import { entryJson, formatTime, keyLines, type ListedEntry, terminalLine } from './lines.ts';
import { ChangeListing, countRevisions, describeOmissions, mayLackChanges } from './listing.ts';
import { type FilterFlags, hasNamedRange, queryOf } from './query.ts';
import { parseRevisions, spanOf } from './revisions.ts';

const MAX_TERMINAL_LINES = 50;
/** The summary, which may wrap, and the shell's prompt follow the list. */
const RESERVED_ROWS = 4;

export interface ChangesFlags extends Omit<ClusterFlags, 'rev'>, FilterFlags {
  rev?: string[];
  limit?: number;
  perKey?: true;
  json?: true;
}

interface Printed {
  /** The number of revisions. */
  lines: number;
  /** Set if the listing stopped early. The revisions up to `upTo` were not printed. */
  cut?: { upTo: number; reason: 'limit' | 'closed' };
}

export function listChanges(
  prefix: string | undefined,
  { rev, ...flags }: ChangesFlags,
  output: Output,
): Promise<number> {
  if (flags.perKey && flags.json) {
    throw new UsageError('--per-key has no JSON form', 'omit either --per-key or --json');
  }
  // In a pipe, grep must be able to choose keys.
  const namesAll = !flags.json && (flags.perKey === true || !process.stdout.isTTY);
  const query = { ...queryOf(prefix, rev?.map(parseRevisions) ?? null, flags), namesAll };
  return withCluster(flags, output, async (target) => {
    const listing = await ChangeListing.open(target, query, output);
    const printed = await print(target, listing, flags, output);
    output.err(
      describeOmissions(listing.omissions) +
        listing.describeNet() +
        listing.describePeriod() +
        describeReach(listing, printed),
    );
    if (printed.lines === 0 && prefix !== undefined && spanOf(prefix) !== null) {
      output.err(`${prefix} was taken as a prefix. To select revisions, write --rev ${prefix}.\n`);
    }
    if (hasNamedRange(query) && mayLackChanges(listing.omissions)) return EXIT_FAILURE;
    // Every history ends at a compaction, which is a failure only if the user has asked for a certain start.
    const hasStart = flags.since !== undefined || query.spans?.every(({ after }) => after > 0);
    return hasStart && listing.compactedAt !== null && !printed.cut ? EXIT_FAILURE : EXIT_OK;
  });
}

async function print(
  target: Target,
  listing: ChangeListing,
  flags: ChangesFlags,
  output: Output,
): Promise<Printed> {
  const { namesAll, words } = listing.query;
  const isTerminal = process.stdout.isTTY === true;
  const limit = flags.limit ?? (isTerminal ? linesThatFit() : Number.POSITIVE_INFINITY);
  const today = isTerminal ? new Date().toISOString().slice(0, 10) : undefined;
  const layout = { ...flags, revisionChars: String(listing.newest).length, timeChars: 0, today };
  const format = (entry: ListedEntry): string => {
    if (flags.json) return entryJson(entry);
    if (namesAll) return keyLines(entry, layout);
    return terminalLine(entry, layout, columnsOf(process.stdout));
  };
  const printed: Printed = { lines: 0 };
  for await (const page of listing.pages(limit)) {
    const listed = page.entries.slice(0, limit - printed.lines);
    const entries =
      namesAll || words.length > 0
        ? await withAllKeys(target, listing, listed, (entry) => keyCount(entry) > 1)
        : listed;
    for (const { atMs } of entries) {
      layout.timeChars = Math.max(layout.timeChars, formatTime(atMs, today).length);
    }
    for (let first = 0; first < entries.length; first += MAX_SUMMARIES) {
      const part = entries.slice(first, first + MAX_SUMMARIES);
      const some = await withLeases(target, await withSummaries(target, part));
      if (!(await output.write(some.map(format).join('')))) {
        return { ...printed, cut: { upTo: some[0]?.revision ?? 0, reason: 'closed' } };
      }
      printed.lines += some.length;
    }
    if (printed.lines < limit) continue;
    const upTo = page.entries[listed.length]?.revision ?? page.after;
    const start = listing.compactedAt ?? listing.spans[0]?.after ?? 0;
    return upTo > start ? { ...printed, cut: { upTo, reason: 'limit' } } : printed;
  }
  return printed;
}

/** The newest revision is printed first, so it must not scroll away. */
function linesThatFit(): number {
  const rows = process.stdout.rows || Number.POSITIVE_INFINITY;
  return Math.max(1, Math.min(MAX_TERMINAL_LINES, rows - RESERVED_ROWS));
}

/** Describes the revisions that changed one key. A large value would get only its size, so it is not downloaded. */
async function withSummaries(
  { client, clusterId }: Target,
  entries: readonly ListedEntry[],
): Promise<ListedEntry[]> {
  const single = entries.filter((entry) => keyCount(entry) === 1);
  const small = single.filter(({ valueBytes = 0 }) => valueBytes <= MAX_SUMMARY_VALUE_BYTES);
  const changes = small.flatMap((entry) =>
    entry.changes.map(({ key, revision }) => ({ key, revision })),
  );
  const summaries = await client.call('history.summaries', { clusterId, changes });
  return entries.map((entry) => {
    if (small.includes(entry))
      return { ...entry, summary: summaries[small.indexOf(entry)] ?? null };
    if (!single.includes(entry)) return entry;
    const sizesBytes = [entry.valueBytes ?? 0];
    return { ...entry, summary: { ...NO_SUMMARY, sizesBytes, isSame: false } };
  });
}

/** Adds the lease that the keys of a deletion shared. A revision with more keys than an entry usually names is not read. */
async function withLeases(target: Target, entries: readonly ListedEntry[]): Promise<ListedEntry[]> {
  const groups = entries.map((entry) => {
    const count = keyCount(entry);
    return count > 1 && count <= MAX_CHANGES_NAMED ? deletionsOf(entry) : [];
  });
  const leases = await readSharedLeases(groups, lookUpLeases(target));
  return entries.map((entry, i) => ({ ...entry, lease: leases[i] }));
}

function describeReach(listing: ChangeListing, { lines, cut }: Printed): string {
  const { spans, compactedAt, hasNet } = listing;
  if (cut?.reason === 'closed') {
    return `The reader closed the pipe, so the list stops before revision ${cut.upTo}.\n`;
  }
  const none = hasNet ? 'Found no matching net changes' : 'Found no matching changes';
  const listed = lines === 0 ? none : `Listed ${countRevisions(lines)}`;
  if (cut !== undefined) {
    return `${listed}. Revision ${cut.upTo} and earlier are not listed; raise --limit to see them.\n`;
  }
  if (compactedAt !== null) {
    return `${listed}. Revision ${compactedAt} and earlier have been compacted; their values are only in backups.\n`;
  }
  const after = spans[0]?.after;
  // Net changes skip revisions, so they do not read the history back to anywhere.
  if (after === undefined || hasNet) return `${listed}.\n`;
  return `${listed}, reading back to ${after === 1 ? 'the start of the history' : `revision ${after + 1}`}.\n`;
}
