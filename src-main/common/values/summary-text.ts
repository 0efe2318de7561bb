/** Puts the differences of two texts into one line, and masks those that may show a credential. */
import type { DiffSummary } from '#contract/diff/diff.ts';
import { rankOf } from './object-fields.ts';
import { CHECKED_CHARS } from './preview.ts';
import { NO_SUMMARY } from './summary-sizes.ts';
import { type Difference, listDifferences } from './tree/differences.ts';
import { readTrees, type ValueTree } from './tree/read.ts';
import { pathOfLine } from './tree/read-lines.ts';
import {
  type Field,
  isScalar,
  leavesOf,
  lineageOf,
  pathOf,
  printNode,
  rootField,
} from './tree/tree.ts';

const MAX_CHARS = 120;
export const MASKED: DiffSummary = { ...NO_SUMMARY, isMasked: true };
/** The widest row has no space for more changes after its first. */
const MAX_OTHERS = 3;
/** A longer path is cut in the middle, so that the value stays in the summary. */
const MAX_PATH_CHARS = 64;
/** A longer common start of two values is left out, so that their difference fits into a column. */
const MAX_COMMON_CHARS = 16;
/** A longer path in a Kubernetes object is cut after its first name. */
const MAX_OBJECT_NAMES = 3;
/** A date and time as in RFC 3339. The groups are the date and the time. */
const DATE_TIME = /^"?(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d[\d:.]*(?:Z| ?[+-][\d:]+)?)"?$/;
/** Unix time in seconds or a finer unit. It counts as a time only in a field with a name like `TIME_NAME`. */
const UNIX_TIME = /^[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?$/;
const TIME_NAME = /time|date|stamp|seen|beat|expir|modified|(?:at|ts|ms)$/i;
/** A line from its start up to a value. The group is the name. */
const FIELD = /^\s*(?:- )?"?([^":]{1,60})"?: /;
const JSON_START = /^\s*[{[]/;

export interface TextOptions {
  /** A path in a Kubernetes object starts with its section, which distinguishes the desired from the observed state. */
  kind: 'plain' | 'object' | 'wire';
  isSecret: (text: string) => boolean;
}

interface Sides extends TextOptions {
  trees: readonly ValueTree[];
  texts: readonly string[];
  outer: Outer;
}

/** The value that contains the compared texts. */
interface Outer {
  path: readonly string[];
  /** The texts that are checked for a change whose name does not reveal what it is part of. */
  texts: readonly string[];
}

/**
 * Describes the first field whose value has changed, or else the first difference, and a few others. Timestamps follow
 * them, because many programs update one with every write, and comments come last. Returns null if no field differs.
 */
export function summarizeTexts(
  texts: readonly [before: string, after: string],
  options: TextOptions,
  // A complete Kubernetes object nearly always mentions a secret, so its text is not checked.
  outer: Outer = { path: [], texts: options.kind === 'plain' ? texts : [] },
  format: 'wire' | 'lines' | undefined = options.kind === 'wire' ? 'wire' : undefined,
): DiffSummary | null {
  const trees = readTrees(texts, format);
  const ranked = listDifferences(...trees).map((change) => {
    const field = (change.to ?? change.from) as Field;
    const part = change.isComment ? Infinity : options.kind === 'object' ? rankOf(field) : 0;
    return { change, part, rank: isTimestamp(change) ? 2 : Number(!isInPlace(change)) };
  });
  const [best, ...rest] = ranked.sort((a, b) => a.part - b.part || a.rank - b.rank);
  if (best === undefined)
    return !format && breaksJson(texts) ? summarizeTexts(texts, options, outer, 'lines') : null;
  const sides = { ...options, trees, texts, outer };
  const first = describe(best.change, sides);
  if (first.isMasked) return first;
  const next = rest
    .filter(({ part }) => part === best.part || options.kind !== 'object')
    .slice(0, MAX_OTHERS)
    .map(({ change }) => describe(change, sides));
  // A masked change is only counted.
  const others = [...(first.others ?? []), ...next]
    .filter(({ left, right }) => left !== null || right !== null)
    .slice(0, MAX_OTHERS)
    .map(({ left, right }) => ({ left, right }));
  return { ...first, lines: first.lines + rest.length, ...(others.length > 0 && { others }) };
}

/** Single quotes or a trailing comma leave the tree as it is, but a program that reads JSON fails. */
function breaksJson(texts: readonly string[]): boolean {
  const isValid = (text: string): boolean => {
    try {
      JSON.parse(text);
      return true;
    } catch {
      return false;
    }
  };
  return texts.every((text) => JSON_START.test(text)) && new Set(texts.map(isValid)).size > 1;
}

/** Only the left side names a field that both sides have. An item that has moved is named on both. */
function describe(change: Difference, sides: Sides): DiffSummary {
  const { from, to, isMoved, isComment } = change;
  const field = (to ?? from) as Field;
  const hasPath = sides.trees[0]?.format !== 'lines' && !isComment;
  const path = [...sides.outer.path, ...(hasPath ? pathOf(field) : pathOfLine(field.node))];
  const placeOfLine = ({ node }: Field) =>
    isMoved ? [`L${node.line}`] : pathOfLine(node).slice(-1);
  const nameOf = (one: Field) => [
    ...sides.outer.path,
    ...(hasPath ? shortenPath(one, sides) : placeOfLine(one)),
  ];
  const shown = nameOf(field);
  // The names below a field such as `tokens` may be secrets themselves.
  if (path.some((name) => sides.isSecret(`${name.replace(/\[\d+\]/g, '')}:`))) return MASKED;
  const inner = describeInnerText(change, sides, shown);
  if (inner !== null) return inner;
  const print = (one?: Field) => (one ? printNode(one.node, CHECKED_CHARS, sides.isSecret) : '');
  const [old, current] = [print(from), print(to)];
  if ([old, current, ...contextOf(change, sides)].some(sides.isSecret)) return MASKED;
  const [lead = '', lineName] = (!hasPath && !field.node.isQuoted && FIELD.exec(old)) || [];
  const isSameField = lineName !== undefined && current.startsWith(lead) && !isMoved;
  const label = (names: readonly string[], text: string) =>
    cut(names.length === 0 ? text : `${formatPath(names)}: ${text}`);
  if (from === undefined || to === undefined || isMoved) {
    const side = (one: Field | undefined, text: string) =>
      one ? label(one === field ? shown : nameOf(one), text) : null;
    return { left: side(from, old), right: side(to, current), lines: 1 };
  }
  const start = isSameField ? lead.length : 0;
  const [left, right] = withoutCommonStart(old.slice(start), current.slice(start));
  const name = isSameField ? [...shown, lineName] : shown;
  return { left: label(name, left || '""'), right: cut(right || '""'), lines: 1 };
}

/** Returns the texts that may reveal a change as a credential: its lines if they start with a name, or else everything. */
function contextOf(change: Difference, { trees, texts, outer }: Sides): readonly string[] {
  const { from, to, parents, isComment } = change;
  const fields = [from ?? parents[0], to ?? parents[1]];
  if (isComment || fields.some((one) => one && lineageOf(one).some(({ node }) => node.isAlias)))
    return [...outer.texts, ...texts];
  if (trees[0]?.format === 'yaml' && texts.every((text) => JSON_START.test(text)))
    return isInPlace(change) && to?.node.name ? [] : outer.texts;
  const lines = fields.map((one, i) =>
    one && one.node.line === one.node.lastLine ? texts[i]?.split('\n', one.node.line).at(-1) : '',
  );
  const [name, otherName] = lines.map((line) => FIELD.exec(line ?? '')?.[1]);
  return name !== undefined && name === otherName ? (lines as string[]) : outer.texts;
}

/** Compares the content of a text with several lines, such as a file in a ConfigMap. */
function describeInnerText(
  { from, to }: Difference,
  sides: Sides,
  name: string[],
): DiffSummary | null {
  const texts = [from?.node.value ?? '', to?.node.value ?? ''] as const;
  if (sides.outer.path.length > 0 || !texts.every((text) => text.trimEnd().includes('\n')))
    return null;
  // A text that is written in one line, as in JSON, is masked as one value.
  const isOneLine = [from, to].some((one) => one?.node.line === one?.node.lastLine);
  if (texts.some((text) => (isOneLine || text.includes('PRIVATE KEY')) && sides.isSecret(text)))
    return MASKED;
  const outer = { ...sides.outer, path: name };
  return summarizeTexts(texts, { kind: 'plain', isSecret: sides.isSecret }, outer);
}

/** Returns the shortest end of a field's path that no other field has, but all of a name such as `log.level`. */
function shortenPath(field: Field, { trees, kind }: Sides): string[] {
  const path = pathOf(field);
  let length = 1;
  for (let at = field.parent; at?.node.isImplicit && at.node.kind === 'map'; at = at.parent)
    length++;
  // A setting is named with its section.
  if (kind === 'plain' && trees[0]?.format !== 'yaml') length = Math.max(length, 2);
  const name = path.at(-1)?.replace(/\[\d+\]/g, '');
  for (const leaf of trees.flatMap(({ root }) => leavesOf(rootField(root), name))) {
    const other = pathOf(leaf);
    const differsAt = path.findLastIndex((one, i) => one !== other.at(i - path.length));
    if (other.join() !== path.join())
      length = Math.max(length, path.length - Math.max(0, differsAt));
  }
  if (kind === 'plain') return path.slice(-length);
  const isShort = path.length <= Math.max(MAX_OBJECT_NAMES, length + 1);
  return isShort ? path : [...path.slice(0, 1), '…', ...path.slice(-length)];
}

function formatPath(names: readonly string[]): string {
  const path = names.join('.').replace('.….', '…');
  const half = MAX_PATH_CHARS / 2;
  return path.length > MAX_PATH_CHARS ? `${path.slice(0, half)}…${path.slice(-half)}` : path;
}

/** Returns whether a scalar has another value now. */
function isInPlace({ from, to, isMoved }: Difference): boolean {
  return !isMoved && [from, to].every((field) => field !== undefined && isScalar(field.node));
}

function isTimestamp({ from, to, isMoved }: Difference): boolean {
  return [from, to].every((field) => {
    const { name = '', value = '' } = field?.node ?? {};
    return !isMoved && (DATE_TIME.test(value) || (UNIX_TIME.test(value) && TIME_NAME.test(name)));
  });
}

/** Describes texts that differ only in their final whitespace. */
export function summarizeEnds(before: string, after: string): DiffSummary {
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
