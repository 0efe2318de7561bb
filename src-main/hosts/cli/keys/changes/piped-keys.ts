/** Narrows the revisions of a selection to the keys of their piped lines, and to those that match the search. */

import { equalBytes } from '#base/bytes.ts';
import { orElse } from '#base/or-else.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import { sharedPrefix } from '#common/keys/folders.ts';
import {
  type HistoryEntry,
  type KeyChange,
  MAX_CHANGES_NAMED,
  MAX_ENTRY_CHANGES,
} from '#contract/history/history.ts';
import { failure } from '#remote/failure.ts';
import type { Target } from '../../target/cluster.ts';
import type { EscapeOptions } from '../escaping.ts';
import { withAllKeys } from './all-keys.ts';
import { chooseKeys, type LineRules } from './line-keys.ts';
import { namesAllKeys } from './lines.ts';
import type { ChangeListing } from './listing.ts';
import type { PipedLine } from './piped-lines.ts';
import type { NamedRevisions } from './revisions.ts';

/** What the user has named besides revisions and filters. */
export interface NamedKeys extends EscapeOptions {
  lines: NamedRevisions['lines'];
  overwrites: readonly Uint8Array[];
}

interface PipedKeys {
  /** The chosen changes by revision. A revision that is missing here is reverted entirely. */
  parts: Map<number, KeyChange[]>;
  unpiped: number;
  filteredLines: number;
}

/**
 * Returns the bytes that the keys of all lines start with, or none if arguments name revisions too. Reading only this
 * prefix is cheaper, and needs no permission for other keys.
 */
export function prefixOfLines({ spans, lines }: NamedRevisions): Uint8Array {
  if (spans.length !== lines.size) return new Uint8Array();
  // Up to the first space or escape, the text is certainly the start of the key.
  const starts = [...lines.values()]
    .flat()
    .map(({ text }): Uint8Array => Buffer.from(/^[^\s\\]*/.exec(text)?.[0] ?? ''));
  return starts.reduce((a, b) => sharedPrefix(a, b));
}

/** Throws like `chooseKeys`, and TooLarge if a revision has too many keys to choose among them. */
export async function chooseParts(
  target: Target,
  entries: readonly HistoryEntry[],
  { lines, overwrites, ...escaping }: NamedKeys,
  listing: ChangeListing,
): Promise<PipedKeys> {
  const { filter, words } = listing.query;
  const rules = {
    ...escaping,
    filter,
    isNarrowed: listing.omissions.isRestricted === true || words.length > 0,
  };
  const result: PipedKeys = { parts: new Map(), unpiped: 0, filteredLines: 0 };
  const net = new Set(entries.flatMap(({ isNet, revision }) => (isNet ? revision : [])));
  // Which keys the net changes show depends on the span, so the lines may name keys that this listing lacks.
  const linesOf = ({ revision }: HistoryEntry) => lines.get(revision) ?? [];
  const isPiped = ({ revision }: HistoryEntry) => lines.has(revision);
  const needsExact = (entry: HistoryEntry) =>
    isPiped(entry) && !isCoveredBy(entry, linesOf(entry), rules);
  const narrowed = words.length > 0 ? entries : entries.filter(isPiped);
  // A revision that has no matching key after all is missing from the completed entries.
  if (words.length > 0) for (const { revision } of entries) result.parts.set(revision, []);
  for (const entry of await withAllKeys(target, listing, narrowed, isPiped, needsExact)) {
    requireAllKeys(entry);
    if (!isPiped(entry)) {
      result.parts.set(entry.revision, entry.changes);
      continue;
    }
    const { changes, filteredLines } = chooseKeys(entry, linesOf(entry), rules);
    result.filteredLines += filteredLines;
    // A key that has changed again has no line among the net changes, so --overwrite alone chooses it.
    const isOverwritten = ({ key }: KeyChange) => overwrites.some((one) => equalBytes(one, key));
    const hidden = net.has(entry.revision) ? entry.changes.filter(isOverwritten) : [];
    const part = [...new Set([...changes, ...hidden])];
    const unpiped = keyCount(entry) - part.length;
    result.unpiped += unpiped;
    // The app reads a large revision itself, because the keys of many such revisions do not fit into one request.
    const isEntire =
      unpiped === 0 && !entry.isNet && words.length === 0 && part.length > MAX_CHANGES_NAMED;
    if (!isEntire) result.parts.set(entry.revision, part);
  }
  return result;
}

function requireAllKeys(entry: HistoryEntry): void {
  if (namesAllKeys(entry)) return;
  throw failure(
    'TooLarge',
    `a pipe or --search cannot choose among the keys of revision ${entry.revision}, which has more than ${MAX_ENTRY_CHANGES}; nothing was changed`,
    'narrow them with --prefix',
  );
}

/** Returns whether the known keys of an entry are enough to match its lines. */
function isCoveredBy(entry: HistoryEntry, lines: readonly PipedLine[], rules: LineRules): boolean {
  return orElse(() => chooseKeys(entry, lines, rules).filteredLines === 0, false);
}
