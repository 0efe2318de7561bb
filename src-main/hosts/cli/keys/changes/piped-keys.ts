/** Narrows the revisions of a selection to the keys of their piped lines. */
import { equalBytes } from '#base/bytes.ts';
import { sharedPrefix } from '#common/keys/folders.ts';
import {
  type HistoryEntry,
  type HistoryFilter,
  type KeyChange,
  MAX_CHANGES_NAMED,
} from '#contract/history/history.ts';
import type { Target } from '../../target/cluster.ts';
import type { EscapeOptions } from '../escaping.ts';
import { withAllKeys } from './all-keys.ts';
import { chooseKeys, type LineRules } from './line-keys.ts';
import { countChanges } from './lines.ts';
import type { Omissions } from './listing.ts';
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
 * Returns the bytes that the keys of all lines start with, or none if a line can stand for other keys. Reading only this
 * prefix is cheaper, and needs no permission for other keys.
 */
export function prefixOfLines({ spans, lines }: NamedRevisions): Uint8Array {
  const all = [...lines.values()].flat();
  if (spans.length !== lines.size || all.some(({ several }) => several)) return new Uint8Array();
  // Up to the first space or escape, the text is certainly the start of the key.
  const starts = all.map(({ text }): Uint8Array => Buffer.from(/^[^\s\\]*/.exec(text)?.[0] ?? ''));
  return starts.reduce((a, b) => sharedPrefix(a, b));
}

/** Throws like `chooseKeys`. */
export async function choosePiped(
  target: Target,
  entries: readonly HistoryEntry[],
  { lines, overwrites, ...escaping }: NamedKeys,
  { filter, omissions }: { filter: HistoryFilter; omissions: Omissions },
): Promise<PipedKeys> {
  const rules = {
    ...escaping,
    filter,
    isRestricted: !!omissions.isRestricted,
    again: target.again,
  };
  const result: PipedKeys = { parts: new Map(), unpiped: 0, filteredLines: 0 };
  const net = new Set(entries.flatMap(({ isNet, revision }) => (isNet ? revision : [])));
  // Which keys the net changes show depends on the span, so the lines may name keys that this listing lacks.
  const linesOf = ({ revision }: HistoryEntry) => lines.get(revision) ?? [];
  const needsExact = (entry: HistoryEntry) => !isCoveredBy(entry, linesOf(entry), rules);
  for (const entry of await withAllKeys(target, filter, entries, () => true, needsExact)) {
    const { changes, filteredLines } = chooseKeys(entry, linesOf(entry), rules);
    result.filteredLines += filteredLines;
    if (changes === null) continue;
    // A key that has changed again has no line among the net changes, so --overwrite alone chooses it.
    const isOverwritten = ({ key }: KeyChange) => overwrites.some((one) => equalBytes(one, key));
    const hidden = net.has(entry.revision) ? entry.changes.filter(isOverwritten) : [];
    const part = [...new Set([...changes, ...hidden])];
    const unpiped = countChanges(entry) - part.length;
    result.unpiped += unpiped;
    // The app reads a large revision itself, because the keys of many such revisions do not fit into one request.
    const isEntire = unpiped === 0 && !entry.isNet && part.length > MAX_CHANGES_NAMED;
    if (!isEntire) result.parts.set(entry.revision, part);
  }
  return result;
}

/** Returns whether the known keys of an entry are enough to match its lines. */
function isCoveredBy(entry: HistoryEntry, lines: readonly PipedLine[], rules: LineRules): boolean {
  if (lines.some(({ several }) => several?.counts)) return false;
  try {
    return chooseKeys(entry, lines, rules).filteredLines === 0;
  } catch {
    return false;
  }
}
