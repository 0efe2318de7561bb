/** Reads the revisions that the user names, in arguments or in the lines of `keys changes`. */
import { displayText } from '#common/escapes.ts';
import type { RevisionSpan } from '#contract/history/history.ts';
import { UsageError } from '../../output/output.ts';
import { type PipedLine, readLine } from './piped-lines.ts';

const RANGE = /^(\d{1,15})?\.\.(\d{1,15})?$/;
const MAX_QUOTED_CHARS = 60;

export interface NamedRevisions {
  spans: RevisionSpan[];
  /** The piped lines of each revision. */
  lines: Map<number, PipedLine[]>;
}

/** A range without an end has an infinite `upTo`. Throws UsageError. */
export function parseRevisions(word: string): RevisionSpan {
  const span = spanOf(word);
  if (span === null) {
    const hint =
      'write a revision such as 4121 or a range such as 4121..4282, and a prefix after --prefix';
    throw new UsageError(`${quoted(word)} is not a revision or a range of revisions`, hint);
  }
  if (span.after >= span.upTo) {
    const hint = `write ${span.upTo}..${span.after + 1}`;
    throw new UsageError(`the range ${word} ends before it starts`, hint);
  }
  return span;
}

/**
 * Accepts the lines of `keys changes` that name one key. A filter such as grep chooses a line of several keys if only one
 * matches, and a bare revision lacks both its key and its `netSince`. Throws UsageError.
 */
export function parseLines(text: string): NamedRevisions {
  const lines = new Map<number, PipedLine[]>();
  const spans = new Map<number, RevisionSpan>();
  const seen = new Set<string>();
  for (const [i, line] of text.split('\n').entries()) {
    if (line.trim() === '' || seen.has(line)) continue;
    seen.add(line);
    const { digits = '', shown = null } = readLine(line) ?? {};
    const span = singleSpan(digits);
    if (span === null) {
      throw new UsageError(
        `line ${i + 1} of standard input is not a line of keys changes: ${quoted(line.trim())}`,
        'pass its lines unchanged (jq needs -c), or give revisions as arguments',
      );
    }
    if (shown === null) {
      throw new UsageError(
        `line ${i + 1} of standard input stands for several keys of revision ${span.upTo}, so nothing was changed`,
        'pipe keys changes without --json, or give the revision as an argument, with --prefix or --search',
      );
    }
    spans.set(span.upTo, span);
    lines.getOrInsert(span.upTo, []).push(shown);
  }
  if (spans.size > 0) return { spans: [...spans.values()], lines };
  throw new UsageError(
    'standard input has no revisions, so nothing was changed',
    'check that the commands before this one in the pipe print any lines',
  );
}

export function spanOf(word: string): RevisionSpan | null {
  const match = RANGE.exec(word);
  // Two unset variables would produce a range without either end.
  if (match === null || word === '..') return singleSpan(word);
  const [first, last] = [Number(match[1] ?? 1), Number(match[2] ?? Number.POSITIVE_INFINITY)];
  return first === 0 || last === 0 ? null : { after: first - 1, upTo: last };
}

function singleSpan(word: string): RevisionSpan | null {
  return /^[1-9]\d{0,14}$/.test(word) ? { after: Number(word) - 1, upTo: Number(word) } : null;
}

function quoted(text: string): string {
  const start = displayText(text.slice(0, MAX_QUOTED_CHARS));
  return `"${start}${text.length > MAX_QUOTED_CHARS ? '…' : ''}"`;
}
