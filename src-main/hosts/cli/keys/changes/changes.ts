/** Implements `raftdeck keys changes`. */
import { MAX_SUMMARY_VALUE_BYTES, NO_SUMMARY } from '#common/values/summary-sizes.ts';
import {
  type HistoryEntry,
  MAX_CHANGES_NAMED,
  MAX_ENTRY_CHANGES,
  MAX_SUMMARIES,
} from '#contract/history/history.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../../output/output.ts';
import { columnsOf } from '../../output/terminal.ts';
import { type ClusterFlags, type Target, withCluster } from '../../target/cluster.ts';
import { withAllKeys } from './all-keys.ts';
import {
  countChanges,
  entryJson,
  formatTime,
  keyLines,
  namesAllKeys,
  pipeLine,
  terminalLine,
} from './lines.ts';
import { ChangeListing, countRevisions, describeOmissions } from './listing.ts';
import { type ChangeQuery, type FilterFlags, queryOf } from './query.ts';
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
  /** The lines that cannot name all keys of their revision. */
  shortened: number;
  /** The revisions that changed several keys. */
  transactions: number;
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
  const namesAll = flags.perKey === true;
  const query = { ...queryOf(prefix, rev?.map(parseRevisions) ?? null, flags), namesAll };
  return withCluster(flags, output, async (target) => {
    const listing = await ChangeListing.open(target, query, output);
    const printed = await print(target, listing, query, flags, output);
    if (!process.stdout.isTTY) output.err(describeSharedLines(printed, flags));
    output.err(
      describeOmissions(listing.omissions) +
        listing.describePeriod() +
        describeReach(listing, printed),
    );
    if (printed.lines === 0 && prefix !== undefined && spanOf(prefix) !== null) {
      output.err(`${prefix} was taken as a prefix. To select revisions, write --rev ${prefix}.\n`);
    }
    // Every history ends at a compaction, which is a failure only if the user has asked for a certain start.
    const hasStart = flags.since !== undefined || query.spans?.every(({ after }) => after > 0);
    return hasStart && listing.compactedAt !== null && !printed.cut ? EXIT_FAILURE : EXIT_OK;
  });
}

async function print(
  target: Target,
  listing: ChangeListing,
  { filter, namesAll }: ChangeQuery,
  flags: ChangesFlags,
  output: Output,
): Promise<Printed> {
  const isTerminal = process.stdout.isTTY === true;
  const limit = flags.limit ?? (isTerminal ? linesThatFit() : Number.POSITIVE_INFINITY);
  const layout = { ...flags, revisionChars: String(listing.newest).length, timeChars: 0 };
  const format = (entry: HistoryEntry): string => {
    if (flags.json) return entryJson(entry);
    if (namesAll) return keyLines(entry, layout);
    return isTerminal
      ? terminalLine(entry, layout, columnsOf(process.stdout))
      : pipeLine(entry, layout);
  };
  const printed: Printed = { lines: 0, shortened: 0, transactions: 0 };
  for await (const page of listing.pages(limit)) {
    const listed = page.entries.slice(0, limit - printed.lines);
    const entries = namesAll
      ? await withAllKeys(target, filter, listed, (entry) => countChanges(entry) > 1)
      : listed;
    for (const { atMs } of entries) {
      layout.timeChars = Math.max(layout.timeChars, formatTime(atMs).length);
    }
    for (let first = 0; first < entries.length; first += MAX_SUMMARIES) {
      const some = await withSummaries(target, entries.slice(first, first + MAX_SUMMARIES));
      if (!(await output.write(some.map(format).join('')))) {
        return { ...printed, cut: { upTo: some[0]?.revision ?? 0, reason: 'closed' } };
      }
      printed.lines += some.length;
      printed.shortened += some.filter((one) => !namesAllKeys(one)).length;
      printed.transactions += some.filter((one) => countChanges(one) > 1).length;
    }
    if (printed.lines < limit) continue;
    const upTo = page.entries[entries.length]?.revision ?? page.after;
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
  entries: readonly HistoryEntry[],
): Promise<HistoryEntry[]> {
  const single = entries.filter((entry) => countChanges(entry) === 1);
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

/** Warns that a filter such as grep cannot choose among the keys of one line. */
function describeSharedLines({ shortened, transactions }: Printed, flags: ChangesFlags): string {
  if (flags.perKey) {
    if (shortened === 0) return '';
    return `Warning: grep cannot see the keys of ${countRevisions(shortened)} with more than ${MAX_ENTRY_CHANGES} keys. Such a line stands for all of them, so choose among them with a longer prefix.\n`;
  }
  const advice = `To choose keys, ${flags.json ? 'replace --json with' : 'add'} --per-key.\n`;
  if (shortened > 0) {
    return `Warning: grep cannot see all keys of ${countRevisions(shortened)}, because a line names at most ${MAX_CHANGES_NAMED}, and stands for its entire revision. ${advice}`;
  }
  if (transactions === 0 || flags.json) return '';
  return `Warning: ${countRevisions(transactions)} changed several keys, which share a line, so grep keeps or drops them together. ${advice}`;
}

function describeReach({ spans, compactedAt }: ChangeListing, { lines, cut }: Printed): string {
  if (cut?.reason === 'closed') {
    return `The reader closed the pipe, so the list stops before revision ${cut.upTo}.\n`;
  }
  const listed = lines === 0 ? 'Found no matching changes' : `Listed ${countRevisions(lines)}`;
  if (cut !== undefined) {
    return `${listed}. Revision ${cut.upTo} and earlier are not listed; raise --limit to see them.\n`;
  }
  if (compactedAt !== null) {
    return `${listed}. Revision ${compactedAt} and earlier have been compacted; their values are only in backups.\n`;
  }
  const after = spans[0]?.after;
  if (after === undefined) return `${listed}.\n`;
  return `${listed}, reading back to ${after === 1 ? 'the start of the history' : `revision ${after + 1}`}.\n`;
}
