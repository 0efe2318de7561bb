/** Turns the listing of a query into the selection of a revert. */
import { CodedError } from '#base/errors.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import {
  type ChangeKind,
  type HistoryEntry,
  type HistoryFilter,
  MAX_CHANGES_NAMED,
  MAX_SELECTED_REVISIONS,
  type RevisionSpan,
  type SelectedRevision,
} from '#contract/history/history.ts';
import type { Output } from '../../output/output.ts';
import type { Target } from '../../target/cluster.ts';
import { StatusLine } from '../bulk/status-line.ts';
import type { ListedEntry } from './lines.ts';
import { ChangeListing, countRevisions, describeOmissions, type Omissions } from './listing.ts';
import { chooseParts, type NamedKeys } from './piped-keys.ts';
import type { ChangeQuery } from './query.ts';

export interface Selection {
  filter: HistoryFilter;
  /** Newest first. */
  revisions: [SelectedRevision, ...SelectedRevision[]];
  /** The ranges whose changes are not all listed. Each is reverted as one change, from the keys at its two ends. */
  spans: RevisionSpan[];
  /** A deletion follows a creation, so the two may cancel each other. */
  deletesAfterCreating: boolean;
  /** The revisions that were named individually, and have no change that passes the filters. */
  unmatched: number[];
  /** The number of changes that pass the filter, and that no piped line stands for. */
  unpiped: number;
  /** The number of piped lines that the filters leave out, although their revision has a matching change. */
  filteredLines: number;
  omissions: Omissions;
  /** See `ChangeListing.describePeriod`. */
  periodWarning: string;
}

/** Throws if there is nothing to revert, if only a part of the revisions can be read, or if a line does not match. */
export async function select(
  target: Target,
  query: ChangeQuery,
  named: NamedKeys,
  output: Output,
): Promise<Selection> {
  const namesAll = named.lines.size > 0;
  const listing = await ChangeListing.open(target, { ...query, namesAll }, output);
  requireUncompacted(listing);
  warnOfLongRange(listing, output);
  const entries = await readEntries(listing, output);
  requireUncompacted(listing);
  const { omissions } = listing;
  const { filter } = query;
  const { parts, ...counts } = await chooseParts(target, entries, named, listing);
  const chosen = entries.filter(({ revision }) => parts.get(revision)?.length !== 0);
  const [newest, ...others] = chosen.map((entry) => {
    const part = parts.get(entry.revision);
    const keys = (part ?? entry.changes.slice(0, MAX_CHANGES_NAMED)).map(({ key }) => key);
    // A net change only locates its revision, whose keys the revert reads itself.
    const isExact = !entry.isNet && !omissions.isUnconfirmed && keyCount(entry) === keys.length;
    const hasAllKeys = part !== undefined || isExact;
    const sources = named.lines.get(entry.revision) ?? (part === undefined ? [] : [entry]);
    const netSince = sources.find((one) => one.netSince !== undefined)?.netSince;
    return { revision: entry.revision, keys, hasAllKeys, netSince };
  });
  if (newest === undefined) {
    output.err(describeOmissions(omissions));
    const hint = 'check the cluster and the filters with raftdeck keys changes';
    throw failed('NotFound', 'these revisions have no matching changes', hint);
  }
  const listed = new Set(entries.map(({ revision }) => revision));
  const singles = (query.spans ?? []).flatMap(({ after, upTo }) =>
    after + 1 === upTo ? upTo : [],
  );
  const has = ({ revision, counts }: HistoryEntry, kind: ChangeKind) =>
    parts.get(revision)?.some((change) => change.kind === kind) ?? counts[kind] > 0;
  const deletion = chosen.find((entry) => has(entry, 'deleted'))?.revision ?? 0;
  const spans = findNetSpans(listing);
  if (spans.length > 0) delete omissions.netUpTo;
  return {
    filter,
    revisions: [newest, ...others],
    spans,
    deletesAfterCreating: chosen.some((one) => has(one, 'created') && one.revision < deletion),
    unmatched: [...new Set(singles)].filter((revision) => !listed.has(revision)),
    ...counts,
    omissions,
    periodWarning: listing.describePeriod(),
  };
}

/** The ends of a range cannot show which of its changes match a search, or are deletions. */
function findNetSpans({ query, spans, omissions: { netUpTo = 0 } }: ChangeListing): RevisionSpan[] {
  if (query.words.length > 0 || query.filter.onlyDeletions) return [];
  return spans
    .map(({ after, upTo }) => ({ after, upTo: Math.min(upTo, netUpTo) }))
    .filter(({ after, upTo }) => upTo - after > 1);
}

/** Only reading the revisions shows how many of them match, and that can take minutes. */
function warnOfLongRange({ spans }: ChangeListing, output: Output): void {
  const count = spans.reduce((sum, { after, upTo }) => sum + upTo - after, 0);
  if (count <= MAX_SELECTED_REVISIONS) return;
  output.err(
    `Warning: reading ${countRevisions(count)}. If more than ${MAX_SELECTED_REVISIONS} of them match, you must revert them in parts.\n`,
  );
}

async function readEntries(listing: ChangeListing, output: Output): Promise<ListedEntry[]> {
  const status = new StatusLine(output);
  const found: ListedEntry[] = [];
  try {
    for await (const { entries } of listing.pages()) {
      for (const entry of entries) {
        // The copy keeps a key from retaining its response.
        const changes = entry.changes.map((one) => ({ ...one, key: new Uint8Array(one.key) }));
        found.push({ ...entry, changes });
      }
      if (found.length > MAX_SELECTED_REVISIONS) {
        const message = `more than ${MAX_SELECTED_REVISIONS} revisions are selected`;
        const newest = `${found[MAX_SELECTED_REVISIONS - 1]?.revision}..${found[0]?.revision}`;
        throw failed('TooLarge', message, `revert them in parts, starting with ${newest}`);
      }
      status.show(`Found ${countRevisions(found.length)}`, 0, undefined);
    }
  } finally {
    status.clear();
  }
  return found;
}

function requireUncompacted({ compactedAt }: ChangeListing): void {
  if (compactedAt === null) return;
  throw failed(
    'Compacted',
    `revision ${compactedAt} and earlier have been compacted, so their previous values are gone`,
    `select only revisions from ${compactedAt + 1} on, and copy older values from a backup with raftdeck keys copy --snapshot`,
  );
}

function failed(code: ContractErrorCode, problem: string, hint: string): Error {
  return new CodedError(code, `${problem}; nothing was changed`, { hint });
}
