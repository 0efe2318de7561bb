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
import {
  type Comparison,
  findMask,
  findSensitiveName,
  isHiddenMember,
  listCredentials,
} from './field-masks.ts';
import { formatPath, nameOfLine, shortenPath } from './field-names.ts';
import {
  findHidden,
  isNamedLine,
  printHidden,
  type Span,
  type Surroundings,
  surroundingsOf,
} from './hidden-words.ts';
import { rankOf } from './object-fields.ts';
import { CHECKED_CHARS } from './preview.ts';
import { MASKED } from './summary-sizes.ts';
import { type Difference, isInPlace, listDifferences } from './tree/differences.ts';
import { hasFieldNames, readTrees, type ValueTree } from './tree/read.ts';
import { LINE_FIELD, readExactLines, readLines } from './tree/read-lines.ts';
import { type Field, printNode, type ValueNode } from './tree/tree.ts';

const MAX_CHARS = 120;
/** The widest row has no space for more changes after its first. */
const MAX_OTHERS = 3;
/** A longer common start of two values is left out, so that their difference fits into a column. */
const MAX_COMMON_CHARS = 16;
/** A date and time as in RFC 3339. The groups are the date and the time. */
const DATE_TIME = /^"?(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d[\d:.]*(?:Z| ?[+-][\d:]+)?)"?$/;
/** Unix time in seconds or a finer unit. It counts as a time only in a field with a name like `TIME_NAME`. */
const UNIX_TIME = /^"?[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?"?$/;
const TIME_NAME = /time|date|stamp|seen|beat|expir|modified|(?:at|ts|ms)$/i;
const AT_CREDENTIAL: Surroundings = { credentials: [], hasCredential: () => true, hasNames: true };

export type TextOptions = Pick<Comparison, 'kind' | 'isSecret' | 'isRedacted'>;
type Texts = readonly [before: string, after: string];
type Trees = readonly [before: ValueTree, after: ValueTree];

/** Describes the most relevant difference, and a few others. Returns null if no field differs. */
export function summarizeTrees(
  trees: Trees,
  texts: Texts,
  options: TextOptions,
): CompareSummary | null {
  return summarizeComparison({ ...options, trees, texts });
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

function summarizeComparison(comparison: Comparison): CompareSummary | null {
  const { trees, texts, kind, isSecret } = comparison;
  const ranked = listDifferences(...trees).map((change) => {
    const field = (change.to ?? change.from) as Field;
    const part = change.isComment ? Infinity : kind === 'object' ? rankOf(field) : 0;
    return { change, part, rank: rankChange(change) };
  });
  const [best] = ranked.sort((a, b) => a.part - b.part || a.rank - b.rank);
  if (best === undefined) return null;
  // The key has a sensitive name.
  if (isSecret('')) return MASKED;
  const surroundings = surroundingsIn(comparison);
  const [first = MASKED, ...next] = ranked
    .filter(({ part }) => part === best.part || kind !== 'object')
    .slice(0, 1 + MAX_OTHERS)
    .map(({ change }) => describe(change, comparison, surroundings));
  // Without a field, it is unknown which other lines belong to the credential.
  if (first.isMasked && first.maskedField === undefined) return first;
  const others = [...(first.others ?? []), ...next]
    .filter(({ left, right }) => left !== null || right !== null)
    .slice(0, MAX_OTHERS)
    .map(({ left, right }) => ({ left, right }));
  const lines = first.lines + ranked.length - 1;
  const isText =
    [first, ...next].some((one) => one.isText) ||
    !(hasFieldNames(trees[0], texts[0]) || hasFieldNames(trees[1], texts[1]));
  return { ...first, lines, ...(others.length > 0 && { others }), ...(isText && { isText }) };
}

function surroundingsIn({ texts, outer, kind }: Comparison): Surroundings {
  const all = surroundingsOf(outer ? [...texts, ...outer.comparison.texts] : texts);
  // Most Kubernetes objects mention a secret or a token, but only refer to it.
  return kind === 'object' ? { ...all, hasCredential: () => all.credentials.length > 0 } : all;
}

/** Returns whether the changed values have names, so that their look does not count. */
function hasNames(
  { from, to, isComment }: Difference,
  { trees: [{ format }] }: Comparison,
): boolean {
  if (isComment) return false;
  const lineOf = ({ name, value, isQuoted, indent = '' }: ValueNode): string => {
    if (format === 'lines') return indent + value;
    return format === 'settings' ? `${name}=${value}` : `name: ${isQuoted ? '""' : value}`;
  };
  return [from, to].every((field) => field === undefined || isNamedLine(lineOf(field.node)));
}

/** A move can come with hundreds of others, and many programs update a timestamp with every write. */
function rankChange(change: Difference): number {
  if (change.isReindented) return 2;
  if (change.isMoved) return 3;
  if (isTimestamp(change)) return 4;
  return isInPlace(change) ? 0 : 1;
}

/** Only the left side names a field that both sides have. An item that has moved is named on both. */
function describe(
  change: Difference,
  comparison: Comparison,
  surroundings: Surroundings,
): CompareSummary {
  const { from, to, isMoved, isComment } = change;
  const { trees, kind } = comparison;
  const outerPath = comparison.outer?.path ?? [];
  const field = (to ?? from) as Field;
  const isLine = trees[0].format === 'lines' || isComment;
  const nameOf = (one: Field): string[] => {
    if (!isLine) return [...outerPath, ...shortenPath(one, trees, kind !== 'plain')];
    return [...outerPath, ...(isMoved ? [`L${one.node.line}`] : nameOfLine(one.node, trees))];
  };
  const sensitive = findSensitiveName(change, comparison);
  if (sensitive !== null) return masked(outerPath, sensitive);
  const shown = nameOf(field);
  const inner = describeInnerText(change, comparison, shown);
  if (inner !== null) return inner;
  const mask = findMask(change, comparison);
  if (mask !== null) return masked(outerPath, mask);
  const [old, current, isQuoted] = printSides(change, comparison);
  const copies = listCredentials(comparison, (one) => old.includes(one) || current.includes(one));
  const known = {
    credentials: [...surroundings.credentials, ...copies],
    hasCredential: surroundings.hasCredential,
    hasNames: surroundings.hasNames || hasNames(change, comparison),
  };
  // The name shows whether a word such as `server001` is a host.
  const hiddenIn = (text: string) => findHiddenAfter(`${shown.at(-1) ?? ''} `, text, known);
  const label = (names: readonly string[], text: string) =>
    cut(names.length === 0 ? text : `${printPath(names, known)}: ${text}`);
  const counted = { lines: 1, ...((isComment || shown.length === 0) && { isText: true as const }) };
  if (from === undefined || to === undefined || isMoved) {
    const side = (one: Field | undefined, text: string) =>
      one ? label(one === field ? shown : nameOf(one), printHidden(text, hiddenIn(text))) : null;
    return { left: side(from, old), right: side(to, current), ...counted };
  }
  const [lead = '', lineName] = (isLine && !isQuoted && LINE_FIELD.exec(old)) || [];
  const isSameField = lineName !== undefined && current.startsWith(lead);
  const start = isSameField ? lead.length : 0;
  const [left, right] = withoutCommonStart(old.slice(start), current.slice(start), hiddenIn);
  const name = isSameField ? [...shown, lineName] : shown;
  return { left: label(name, left || '""'), right: cut(right || '""'), ...counted };
}

function findHiddenAfter(lead: string, text: string, surroundings: Surroundings): Span[] {
  return findHidden(lead + text, surroundings)
    .filter(([, end]) => end > lead.length)
    .map(([start, end]) => [start - lead.length, end - lead.length]);
}

/** A name may be a credential too, but one such as `user002` is not. */
function printPath(names: readonly string[], surroundings: Surroundings): string {
  const print = (name: string) => printHidden(name, findHiddenAfter('name ', name, surroundings));
  return formatPath(names.map(print));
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

function masked(outerPath: readonly string[], names: readonly string[]): CompareSummary {
  if (names.length === 0) return MASKED;
  return { ...MASKED, lines: 1, maskedField: printPath([...outerPath, ...names], AT_CREDENTIAL) };
}

/** Compares the content of a text with several lines, such as a file in a ConfigMap. */
function describeInnerText(
  { from, to }: Difference,
  comparison: Comparison,
  path: string[],
): CompareSummary | null {
  const { outer, isSecret } = comparison;
  const texts = [from?.node.value ?? '', to?.node.value ?? ''] as const;
  if (outer || !texts.every((text) => text.trimEnd().includes('\n'))) return null;
  // A text that is written in one line, as in JSON, is masked as one value.
  const isOneLine = [from, to].some((one) => one?.node.line === one?.node.lastLine);
  if (texts.some((text) => (isOneLine || text.includes('PRIVATE KEY')) && isSecret(text)))
    return null;
  const trees = readTrees(texts);
  const inner = summarizeComparison({
    ...comparison,
    kind: 'plain',
    trees,
    texts,
    outer: { path, comparison },
  });
  const isUnnamed = inner?.isMasked && inner.maskedField === undefined;
  return isUnnamed ? masked([], path) : inner;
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
  const hidden = findHidden(content, surroundingsOf([content]));
  const shown = printHidden(content, hidden, content.length - kept.length);
  const lead = kept === content ? shown : `…${shown}`;
  const end = (text: string) => (lead + text.slice(content.length)).slice(0, MAX_CHARS) || null;
  return { left: end(before), right: end(after), lines: 1, isText: true };
}

/** Keeps the last word of a long common start, or the times of two timestamps of the same day. */
function withoutCommonStart(
  from: string,
  to: string,
  hiddenIn: (text: string) => Span[],
): [string, string] {
  const [, fromDate, fromTime] = DATE_TIME.exec(from) ?? [];
  const [, toDate, toTime] = DATE_TIME.exec(to) ?? [];
  if (fromTime && toTime && fromTime !== toTime && fromDate === toDate) return [fromTime, toTime];
  let common = 0;
  while (common < from.length && from[common] === to[common]) common++;
  const [fromHidden, toHidden] = [hiddenIn(from), hiddenIn(to)];
  // If the difference is in a hidden word, the text before that word shows its place.
  for (const [start, end] of [...fromHidden, ...toHidden])
    if (start < common && common <= end) common = Math.max(0, start);
  const kept = /[^\s/?&,;:]{0,8}.$/su.exec(from.slice(0, common))?.[0] ?? '';
  const [lead, start] = common <= MAX_COMMON_CHARS ? ['', 0] : ['…', common - kept.length];
  return [lead + printHidden(from, fromHidden, start), lead + printHidden(to, toHidden, start)];
}

export function cut(text: string | undefined): string | null {
  return text?.trim().slice(0, MAX_CHARS) || null;
}
