/**
 * Puts the differences of two texts into one line.
 *
 *     before   {"at": "2026-01-05T10:00:00Z", "db": {"password": "a", "pool": 5}}
 *     after    {"at": "2026-01-05T10:00:09Z", "db": {"password": "b", "pool": 9}}
 *     result   db.password: masked · pool: 5 → 9 · at: 10:00:00Z → 10:00:09Z
 *
 * The password masks only itself. `pool` needs no path, because no other field has that name. The time comes last,
 * because it changes with every write.
 */
import type { CompareSummary } from '#contract/compare/compare.ts';
import { type Comparison, findMask, findSensitiveName, isHiddenMember } from './field-masks.ts';
import { formatPath, nameOfLine, shortenPath } from './field-names.ts';
import { rankOf } from './object-fields.ts';
import { CHECKED_CHARS } from './preview.ts';
import { NO_SUMMARY } from './summary-sizes.ts';
import { type Difference, isInPlace, listDifferences } from './tree/differences.ts';
import { readTrees, type ValueTree } from './tree/read.ts';
import { LINE_FIELD, readExactLines, readLines } from './tree/read-lines.ts';
import { type Field, printNode } from './tree/tree.ts';

const MAX_CHARS = 120;
export const MASKED: CompareSummary = { ...NO_SUMMARY, isMasked: true };
/** The widest row has no space for more changes after its first. */
const MAX_OTHERS = 3;
/** A longer common start of two values is left out, so that their difference fits into a column. */
const MAX_COMMON_CHARS = 16;
/** A date and time as in RFC 3339. The groups are the date and the time. */
const DATE_TIME = /^"?(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d[\d:.]*(?:Z| ?[+-][\d:]+)?)"?$/;
/** Unix time in seconds or a finer unit. It counts as a time only in a field with a name like `TIME_NAME`. */
const UNIX_TIME = /^"?[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?"?$/;
const TIME_NAME = /time|date|stamp|seen|beat|expir|modified|(?:at|ts|ms)$/i;

export type TextOptions = Pick<Comparison, 'kind' | 'isSecret'>;
type Texts = readonly [before: string, after: string];
type Trees = readonly [before: ValueTree, after: ValueTree];

/** Describes the most relevant difference, and a few others. Returns null if no field differs. */
export function summarizeTrees(
  trees: Trees,
  texts: Texts,
  options: TextOptions,
): CompareSummary | null {
  // A complete Kubernetes object nearly always mentions a secret, so its text is not checked.
  const outer = { path: [], texts: options.kind === 'plain' ? texts : [] };
  return summarizeComparison({ ...options, trees, texts, outer });
}

/** Describes the lines of texts that have the same fields, but that a program may read differently. */
export function summarizeLines(texts: Texts, options: TextOptions): CompareSummary | null {
  const summarizeWith = (read: typeof readLines) => {
    const treeOf = (text: string): ValueTree => ({
      format: 'lines',
      root: read(text),
      comments: [],
    });
    return summarizeTrees([treeOf(texts[0]), treeOf(texts[1])], texts, options);
  };
  return summarizeWith(readLines) ?? summarizeWith(readExactLines);
}

function summarizeComparison(sides: Omit<Comparison, 'differences'>): CompareSummary | null {
  const { trees, kind, isSecret } = sides;
  const comparison = { ...sides, differences: listDifferences(...trees) };
  const ranked = comparison.differences.map((change) => {
    const field = (change.to ?? change.from) as Field;
    const part = change.isComment ? Infinity : kind === 'object' ? rankOf(field) : 0;
    return { change, part, rank: rankChange(change) };
  });
  const [best] = ranked.sort((a, b) => a.part - b.part || a.rank - b.rank);
  if (best === undefined) return null;
  // The key has a sensitive name.
  if (isSecret('')) return MASKED;
  const [first = MASKED, ...next] = ranked
    .filter(({ part }) => part === best.part || kind !== 'object')
    .slice(0, 1 + MAX_OTHERS)
    .map(({ change }) => describe(change, comparison));
  // Without a field, it is unknown which other lines belong to the credential.
  if (first.isMasked && first.maskedField === undefined) return first;
  const others = [...(first.others ?? []), ...next]
    .filter(({ left, right }) => left !== null || right !== null)
    .slice(0, MAX_OTHERS)
    .map(({ left, right }) => ({ left, right }));
  const lines = first.lines + ranked.length - 1;
  return { ...first, lines, ...(others.length > 0 && { others }) };
}

/** A move can come with hundreds of others, and many programs update a timestamp with every write. */
function rankChange(change: Difference): number {
  if (change.isReindented) return 2;
  if (change.isMoved) return 3;
  if (isTimestamp(change)) return 4;
  return isInPlace(change) ? 0 : 1;
}

/** Only the left side names a field that both sides have. An item that has moved is named on both. */
function describe(change: Difference, comparison: Comparison): CompareSummary {
  const { from, to, isMoved, isComment } = change;
  const { trees, kind, outer } = comparison;
  const field = (to ?? from) as Field;
  const isLine = trees[0].format === 'lines' || isComment;
  const nameOf = (one: Field): string[] => {
    if (!isLine) return [...outer.path, ...shortenPath(one, trees, kind !== 'plain')];
    return [...outer.path, ...(isMoved ? [`L${one.node.line}`] : nameOfLine(one.node, trees))];
  };
  const sensitive = findSensitiveName(change, comparison);
  if (sensitive !== null) return masked(sensitive, comparison);
  const shown = nameOf(field);
  const inner = describeInnerText(change, comparison, shown);
  if (inner !== null) return inner;
  const mask = findMask(change, comparison);
  if (mask !== null) return masked(mask, comparison);
  const [old, current, isQuoted] = printSides(change, comparison);
  const label = (names: readonly string[], text: string) =>
    cut(names.length === 0 ? text : `${formatPath(names)}: ${text}`);
  if (from === undefined || to === undefined || isMoved) {
    const side = (one: Field | undefined, text: string) =>
      one ? label(one === field ? shown : nameOf(one), text) : null;
    return { left: side(from, old), right: side(to, current), lines: 1 };
  }
  const [lead = '', lineName] = (isLine && !isQuoted && LINE_FIELD.exec(old)) || [];
  const isSameField = lineName !== undefined && current.startsWith(lead);
  const start = isSameField ? lead.length : 0;
  const [left, right] = withoutCommonStart(old.slice(start), current.slice(start));
  const name = isSameField ? [...shown, lineName] : shown;
  return { left: label(name, left || '""'), right: cut(right || '""'), lines: 1 };
}

/** Lines are quoted if their whitespace matters. */
function printSides(
  { from, to, isMoved }: Difference,
  comparison: Comparison,
): [old: string, current: string, isQuoted: boolean] {
  const lines = [from, to].flatMap((one) => one?.node.value ?? []);
  const [first, second] = lines.map((line) => line.replace(/\s+/g, ' '));
  const isQuoted =
    comparison.trees[0].format === 'lines' &&
    ((first === second && !isMoved) || lines.some((line) => /^\s|\s$|^$/.test(line)));
  const print = (one: Field | undefined): string => {
    if (one === undefined) return '';
    const { indent = '', value } = one.node;
    if (isQuoted) return JSON.stringify(indent + value);
    return printNode(one.node, CHECKED_CHARS, isHiddenMember(comparison));
  };
  return [print(from), print(to), isQuoted];
}

function masked(names: readonly string[], { outer }: Comparison): CompareSummary {
  if (names.length === 0) return MASKED;
  return { ...MASKED, lines: 1, maskedField: formatPath([...outer.path, ...names]) };
}

/** Compares the content of a text with several lines, such as a file in a ConfigMap. */
function describeInnerText(
  { from, to }: Difference,
  { outer, isSecret }: Comparison,
  path: string[],
): CompareSummary | null {
  const texts = [from?.node.value ?? '', to?.node.value ?? ''] as const;
  if (outer.path.length > 0 || !texts.every((text) => text.trimEnd().includes('\n'))) return null;
  // A text that is written in one line, as in JSON, is masked as one value.
  const isOneLine = [from, to].some((one) => one?.node.line === one?.node.lastLine);
  if (texts.some((text) => (isOneLine || text.includes('PRIVATE KEY')) && isSecret(text)))
    return null;
  const trees = readTrees(texts);
  const inner = summarizeComparison({
    kind: 'plain',
    isSecret,
    trees,
    texts,
    outer: { ...outer, path },
  });
  const isUnnamed = inner?.isMasked && inner.maskedField === undefined;
  return isUnnamed ? { ...MASKED, lines: 1, maskedField: formatPath(path) } : inner;
}

function isTimestamp({ from, to }: Difference): boolean {
  return [from, to].every((field) => {
    const { name = '', value = '' } = field?.node ?? {};
    return DATE_TIME.test(value) || (UNIX_TIME.test(value) && TIME_NAME.test(name));
  });
}

/** Describes texts that differ only in their final whitespace. */
export function summarizeEnds(before: string, after: string): CompareSummary {
  const content = before.trimEnd();
  const lastLine = content.slice(content.lastIndexOf('\n') + 1);
  const kept = [...lastLine.slice(-2 * MAX_COMMON_CHARS)]
    .slice(-MAX_COMMON_CHARS)
    .join('')
    .trimStart();
  const lead = kept === content ? kept : `…${kept}`;
  const end = (text: string) => (lead + text.slice(content.length)).slice(0, MAX_CHARS) || null;
  return { left: end(before), right: end(after), lines: 1 };
}

/** Keeps the last word of a long common start, or the times of two timestamps of the same day. */
function withoutCommonStart(from: string, to: string): [string, string] {
  const [, fromDate, fromTime] = DATE_TIME.exec(from) ?? [];
  const [, toDate, toTime] = DATE_TIME.exec(to) ?? [];
  if (fromTime && toTime && fromTime !== toTime && fromDate === toDate) return [fromTime, toTime];
  let common = 0;
  while (common < from.length && from[common] === to[common]) common++;
  if (common <= MAX_COMMON_CHARS) return [from, to];
  const kept = /[^\s/?&,;:]{0,8}.$/su.exec(from.slice(0, common))?.[0] ?? '';
  return [`…${from.slice(common - kept.length)}`, `…${to.slice(common - kept.length)}`];
}

export function cut(text: string | undefined): string | null {
  return text?.trim().slice(0, MAX_CHARS) || null;
}
