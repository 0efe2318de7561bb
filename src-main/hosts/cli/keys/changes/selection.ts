/** Turns the listing of a query into the selection of a revert. */
import { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import {
  type HistoryEntry,
  type HistoryFilter,
  MAX_SELECTED_REVISIONS,
  type SelectedRevision,
} from '#contract/history/history.ts';
import type { Output } from '../../output/output.ts';
import { StatusLine } from '../bulk/status-line.ts';
import type { Target } from '../target/cluster.ts';
import { countChanges } from './lines.ts';
import { ChangeListing, countRevisions, describeOmissions, type Omissions } from './listing.ts';
import type { ChangeQuery } from './query.ts';

export interface Selection {
  filter: HistoryFilter;
  /** Newest first. */
  revisions: [SelectedRevision, ...SelectedRevision[]];
  /** The number of keys that each revision is known to have changed. */
  keyCounts: Map<number, number>;
  /** A deletion follows a creation, so the two may cancel each other. */
  deletesAfterCreating: boolean;
  /** The revisions that were named individually, and have no change that passes the filters. */
  unmatched: number[];
  omissions: Omissions;
}

/** Throws if there is nothing to revert, or if only a part of the revisions can be read. */
export async function select(
  target: Target,
  query: ChangeQuery,
  output: Output,
): Promise<Selection> {
  const listing = await ChangeListing.open(target, query, output);
  requireUncompacted(listing);
  const entries = await readEntries(listing, output);
  requireUncompacted(listing);
  const { omissions } = listing;
  const [newest, ...others] = entries.map((entry) => ({
    revision: entry.revision,
    keys: entry.changes.map(({ key }) => key),
    // A net change only locates its revision, whose keys the revert reads itself.
    hasAllKeys:
      !entry.isNet && !omissions.isUnconfirmed && countChanges(entry) === entry.changes.length,
  }));
  if (newest === undefined) {
    output.err(describeOmissions(omissions));
    const hint = 'check the cluster and the filters with raftdeck keys changes';
    throw failed('NotFound', 'these revisions have no matching changes', hint);
  }
  const keyCounts = new Map(entries.map((entry) => [entry.revision, countChanges(entry)]));
  const named = (query.spans ?? []).flatMap(({ after, upTo }) => (after + 1 === upTo ? upTo : []));
  const unmatched = [...new Set(named)].filter((revision) => !keyCounts.has(revision));
  const deletion = entries.find(({ counts }) => counts.deleted > 0)?.revision ?? 0;
  return {
    filter: query.filter,
    revisions: [newest, ...others],
    keyCounts,
    deletesAfterCreating: entries.some((one) => one.counts.created > 0 && one.revision < deletion),
    unmatched,
    omissions,
  };
}

async function readEntries(listing: ChangeListing, output: Output): Promise<HistoryEntry[]> {
  const status = new StatusLine(output);
  const found: HistoryEntry[] = [];
  try {
    for await (const { entries } of listing.pages()) {
      for (const entry of entries) {
        // The copy keeps a key from retaining its response.
        const changes = entry.changes.map((one) => ({ ...one, key: new Uint8Array(one.key) }));
        found.push({ ...entry, changes });
      }
      if (found.length > MAX_SELECTED_REVISIONS) {
        const message = `more than ${MAX_SELECTED_REVISIONS} revisions are selected`;
        throw failed('TooLarge', message, 'add --prefix, or revert them in parts, newest first');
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
