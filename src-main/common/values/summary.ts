/**
 * Describes a difference in one line, for Watch, History and Compare. The decoder masks Kubernetes Secrets, and other
 * credentials are guessed.
 */

import type { DiffSummary } from '#contract/diff/diff.ts';
import type { ChangedValues, ValueSummary } from '#contract/history/history.ts';
import type { DecodedValue, DecodeOptions, StoredValue } from '#contract/values/decoded.ts';
import { equalBytes } from '../bytes.ts';
import { findWriter } from '../kubernetes/field-manager.ts';
import { printBinary } from './binary-text.ts';
import { mayBeCredential } from './credentials.ts';
import { textOf } from './encodings.ts';
import { findUniquePath, type Line, splitFields } from './field-lines.ts';
import { readableJson } from './json-strings.ts';
import { notableFields, partsByRelevance } from './object-fields.ts';
import { plainPreview } from './preview.ts';
import { isEncrypted } from './sensitive.ts';
import { unpackIfPossible } from './unpack.ts';

/** Larger values get no summary, so that a page of the list stays fast. */
export const MAX_SUMMARY_VALUE_BYTES = 64 * 1024;
const MAX_CHARS = 120;
/** The widest row has no space for more changes after its first. */
const MAX_OTHERS = 3;
/** A longer path is cut in the middle, so that the value stays in the summary. */
const MAX_PATH_CHARS = 64;
/** The longest run of added or removed lines that is recognised as such. It limits the cost of a summary. */
const MAX_RUN_LINES = 200;
/** A longer common start of two values is left out, so that their difference fits into a column. */
const MAX_COMMON_CHARS = 16;
export const NO_SUMMARY: DiffSummary = { left: null, right: null, lines: 0 };
const MASKED: DiffSummary = { ...NO_SUMMARY, isMasked: true };
const ENCRYPTED: DiffSummary = { ...NO_SUMMARY, isEncrypted: true };
/** A member of a JSON object or a YAML mapping, from its indentation up to its value. */
const FIELD = /^ *"?([^":]{1,60})"?: /;
/** A member whose value follows on the next lines. */
const HEADING = /: ?[|>]?-?$/;
/** The end of a member that has no content yet. */
const EMPTY = /: (?:\{\}|\[\]|null)$/;
/** A longer path in a Kubernetes object is cut after its first name. */
const MAX_OBJECT_NAMES = 3;
/** A date and time as in RFC 3339. The groups are the date and the time. */
const DATE_TIME = /^["']?(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d[\d:.]*(?:Z| ?[+-][\d:]+)?)["']?$/;
/** Unix time in seconds or a finer unit. It counts as a time only in a field with a name like `TIME_NAME`. */
const UNIX_TIME = /^"?[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?"?$/;
const TIME_NAME = /time|date|stamp|seen|beat|expir|modified|(?:at|ts|ms)$/i;

export interface Decoder {
  decode(items: StoredValue[], options?: DecodeOptions): Promise<(DecodedValue | null)[]>;
}

type SecretTest = (text: string) => boolean;

interface Version extends StoredValue {
  decoder: Decoder;
}

interface DecodedVersion extends StoredValue {
  /** Null for an ordinary value. */
  decoded: DecodedValue | null;
}

/** Two versions of a value. */
interface Sides {
  /** The lines of both. A field is named by enough of its path to be unambiguous. */
  lines: readonly Line[];
  isSecret: SecretTest;
  /** The texts that are checked for a line without a field. If absent, only that line is. */
  texts?: readonly string[];
  /** Whether a path starts with its section, which distinguishes the desired from the observed state of an object. */
  namesSection?: boolean;
}

/** A line before and after the change. One is missing if the line was added or removed. */
interface LineChange {
  from: Line | undefined;
  to: Line | undefined;
  /** The nearest earlier line that opens a nested object or list. */
  heading: string;
}

export function isTooLarge({ before, after }: ChangedValues): boolean {
  return Math.max(before?.length ?? 0, after?.length ?? 0) > MAX_SUMMARY_VALUE_BYTES;
}

/** Summarises a write to one key. */
export async function summaryOf(
  decoder: Decoder,
  key: Uint8Array,
  values: ChangedValues,
): Promise<ValueSummary> {
  if (isTooLarge(values)) return summarizeLarge(values);
  const version = (value: Uint8Array | null) => value && decode({ key, value, decoder });
  const [before, after] = [await version(values.before), await version(values.after)];
  const manager = before && after && (await findManager(decoder, [before, after]));
  return {
    ...sizeSummaryOf(values),
    ...summarizeDecoded(before, after),
    ...(manager && { manager }),
  };
}

async function findManager(
  decoder: Decoder,
  versions: DecodedVersion[],
): Promise<string | undefined> {
  if (!versions.every(({ decoded }) => decoded?.hasManagedFields && decoded.isComplete))
    return undefined;
  const items = versions.map(({ key, value }) => ({ key, value }));
  const [before, after] = await decoder.decode(items, { managedFields: true, format: 'json' });
  return before?.text && after?.text
    ? findWriter(before.text, after.text)?.slice(0, MAX_CHARS)
    : undefined;
}

/** Like `summaryOf`, but synchronous. The values must need no decoder, because only a decoder masks a Secret. */
export function plainSummaryOf(key: Uint8Array, values: ChangedValues): ValueSummary {
  if (isTooLarge(values)) return summarizeLarge(values);
  const version = (value: Uint8Array | null) => value && { key, value, decoded: null };
  const text = summarizeDecoded(version(values.before), version(values.after));
  return { ...sizeSummaryOf(values), ...text };
}

/** Returns a summary without any text of the values. */
export function sizeSummaryOf({ before, after }: ChangedValues): ValueSummary {
  const sizesBytes = [before, after].flatMap((value) => value?.length ?? []);
  const isSame = before === null || after === null ? before === after : equalBytes(before, after);
  return { ...NO_SUMMARY, sizesBytes, isSame };
}

/** Large values are not decrypted, even if their key is loaded. */
function summarizeLarge(values: ChangedValues): ValueSummary {
  const hasEncrypted = [values.before, values.after].some((value) => value && isEncrypted(value));
  return { ...sizeSummaryOf(values), ...(hasEncrypted && ENCRYPTED) };
}

export async function summarize(left: Version | null, right: Version | null): Promise<DiffSummary> {
  return summarizeDecoded(left && (await decode(left)), right && (await decode(right)));
}

async function decode({ key, value, decoder }: Version): Promise<DecodedVersion> {
  const [decoded = null] = await decoder.decode([{ key, value }]);
  if (decoded !== null) return { key, value, decoded };
  return { key, value: await unpackIfPossible({ key, value }, MAX_SUMMARY_VALUE_BYTES), decoded };
}

function summarizeDecoded(left: DecodedVersion | null, right: DecodedVersion | null): DiffSummary {
  if (left === null) return right === null ? NO_SUMMARY : startOf(right, 'right');
  if (right === null) return startOf(left, 'left');
  const [before, after] = [contentOf(left), contentOf(right)];
  if ([left, right].some(({ decoded }) => decoded?.format === 'encrypted')) return ENCRYPTED;
  if (before.text === null || after.text === null) return NO_SUMMARY;
  const isSecret = (text: string) =>
    mayBeCredential(left.key, text) || mayBeCredential(right.key, text);
  if (before.isWire || after.isWire) return summarizeWire(before.text, after.text, isSecret);
  if (before.text !== after.text && before.text.trimEnd() === after.text.trimEnd()) {
    return isSecret(before.text) ? MASKED : summarizeEnds(before.text, after.text);
  }
  const [from, to] = [splitFields(before.text), splitFields(after.text)];
  const lines = [...from, ...to];
  if (!before.isObject || !after.isObject)
    return summarizeLines(from, to, { lines, isSecret, texts: [before.text, after.text] });
  // The decoder has replaced secret data with placeholders, which are safe to show.
  const isMasked = before.isMasked && after.isMasked;
  // The texts are not checked, because a complete Kubernetes object nearly always mentions a secret.
  const sides = { lines, isSecret: isMasked ? () => false : isSecret, namesSection: true };
  return summarizeObjects(from, to, sides);
}

/** Describes texts that differ only in their final whitespace, which a comparison of lines ignores. */
function summarizeEnds(before: string, after: string): DiffSummary {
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

/** Describes protobuf without a schema. A nested field is named by its path, such as `1.2`. */
function summarizeWire(before: string, after: string, isSecret: SecretTest): DiffSummary {
  // The fields have no names, but the key of a map entry names the value on the next line.
  if (isSecret(`${before}\n${after}`.replace(/"\n +2:/g, '":'))) return MASKED;
  const split = (text: string) => splitFields(text.replace(/ \{$/gm, ':').replace(/^ *\}$/gm, ''));
  const [from, to] = [split(before), split(after)];
  return summarizeLines(from, to, { lines: [...from, ...to], isSecret, namesSection: true });
}

/** Describes the most relevant part of a Kubernetes object that differs, and counts the lines of all parts. */
function summarizeObjects(before: Line[], after: Line[], sides: Sides): DiffSummary {
  const afterParts = partsByRelevance(after);
  const parts = partsByRelevance(before).map((part, i) =>
    summarizeLines(part, afterParts[i] ?? [], sides),
  );
  const first = parts.find(({ lines, isMasked }) => lines > 0 || isMasked) ?? NO_SUMMARY;
  if (first.isMasked) return first;
  return { ...first, lines: parts.reduce((sum, { lines }) => sum + lines, 0) };
}

/**
 * Describes the first field whose value has changed, or else the first differing line. Only the left names the field.
 * A few other changes follow. Timestamps come last, because many programs update one with every write.
 */
function summarizeLines(before: Line[], after: Line[], sides: Sides): DiffSummary {
  const changes = withoutHeadings(changedLines(before, after));
  const others = changes.filter((change) => !isTimestamp(change));
  const notable = others.length > 0 ? others : changes;
  const change = notable.find((one) => findSharedField(one) !== null) ?? notable[0];
  if (change === undefined) return NO_SUMMARY;
  const first = describeChange(change, sides);
  if (first.isMasked) return first;
  const next = [...new Set([change, ...notable, ...changes])].slice(1, 1 + MAX_OTHERS);
  return withOthers(
    { ...first, lines: changes.length },
    next.map((one) => describeChange(one, sides)),
  );
}

/** A masked change is only counted. */
function withOthers(first: DiffSummary, next: NonNullable<DiffSummary['others']>): DiffSummary {
  const shown = next.filter(({ left, right }) => left !== null || right !== null);
  const others = shown.slice(0, MAX_OTHERS).map(({ left, right }) => ({ left, right }));
  return others.length === 0 ? first : { ...first, others };
}

function describeChange(change: LineChange, sides: Sides): DiffSummary {
  const line = change.from ?? change.to;
  if (line === undefined) return NO_SUMMARY;
  const [from, to] = [change.from?.text ?? '', change.to?.text ?? ''];
  const field = findSharedField(change);
  const unique = findUniquePath(line, sides.lines);
  const path = sides.namesSection ? withSection(line, unique) : unique;
  const parents = line.isNamed ? path.slice(0, -1) : path;
  // A line of a certificate or a list does not reveal what it is part of.
  const context = (field === null && sides.texts) || [`${change.heading} ${from}\n${to}`];
  // The names below a field such as `tokens` may be secrets themselves.
  const names = parents.length === 0 ? [] : line.path.map((name) => `${name.split('[')[0]}:`);
  if ([...context, ...names].some(sides.isSecret)) return MASKED;
  const lines = 1;
  if (field !== null) {
    const [left, right] = withoutCommonStart(from.slice(field.length), to.slice(field.length));
    return {
      left: cut(`${formatPath([...parents, field.name])}: ${left}`),
      right: cut(right),
      lines,
    };
  }
  const bare = (text: string) =>
    parents.length === 0 ? text.trim() : text.replace(/^\s*(?:- )?/, '');
  const [left, right] = withoutCommonStart(bare(from), bare(to));
  const lead =
    parents.length === 0
      ? ''
      : line.isNamed
        ? formatPath([...parents, ''])
        : `${formatPath(parents)}: `;
  const withPath = (text: string) =>
    cut(lead + (lead && line.isNamed ? text.replace(/^"([^"]*)":/, '$1:') : text));
  if (left === '') return { left: null, right: withPath(right), lines };
  return { left: withPath(left), right: cut(right), lines };
}

/** Returns a short path completely, and otherwise its section and its unique end. */
function withSection({ path, section }: Line, unique: readonly string[]): readonly string[] {
  const isShort = path.length <= Math.max(MAX_OBJECT_NAMES, unique.length + 1);
  return isShort || section === undefined ? path : [section, '…', ...unique];
}

function formatPath(names: readonly string[]): string {
  const path = names.join('.').replace('.….', '…');
  const half = MAX_PATH_CHARS / 2;
  return path.length > MAX_PATH_CHARS ? `${path.slice(0, half)}…${path.slice(-half)}` : path;
}

/** Returns the name of the field that both lines have, and the length of the text before its value. */
function findSharedField({ from, to }: LineChange): { name: string; length: number } | null {
  const [field, name = ''] = FIELD.exec(from?.text ?? '') ?? [];
  return field !== undefined && to?.text.startsWith(field) ? { name, length: field.length } : null;
}

function isTimestamp(change: LineChange): boolean {
  const field = findSharedField(change);
  if (field === null) return false;
  return [change.from, change.to].every((line) => {
    const value = line?.text.slice(field.length).trim() ?? '';
    return DATE_TIME.test(value) || (UNIX_TIME.test(value) && TIME_NAME.test(field.name));
  });
}

/** Drops the lines that only open a new or removed object or list, so that its members describe the change. */
function withoutHeadings(changes: LineChange[]): LineChange[] {
  const isHeading = (line?: Line) => line?.isNamed === true && HEADING.test(line.text);
  const members = changes.flatMap((change) => {
    const { from, to } = change;
    if (isHeading(from) === isHeading(to)) return change;
    const [other, opening] = isHeading(from) ? [to, 'from'] : [from, 'to'];
    return other === undefined || EMPTY.test(other.text) ? [] : { ...change, [opening]: undefined };
  });
  return members.length > 0 ? members : changes;
}

/** Aligns fields by their names, so that a value is not mistaken for the equal one of another field. */
function changedLines(before: readonly Line[], after: readonly Line[]): LineChange[] {
  // The added space gives a YAML heading the same name as the field with a value on its line.
  const names = (lines: readonly Line[]) =>
    lines.map(({ text }) => FIELD.exec(`${text} `)?.[0] ?? text);
  const [leftNames, rightNames] = [names(before), names(after)];
  const changes: LineChange[] = [];
  let [left, right, heading] = [0, 0, ''];
  while (left < before.length || right < after.length) {
    const added = distanceTo(leftNames[left], rightNames, right);
    const removed = distanceTo(rightNames[right], leftNames, left);
    const from = added < removed ? undefined : before[left++];
    const to = removed < added ? undefined : after[right++];
    if (from?.text.trim() !== to?.text.trim()) changes.push({ from, to, heading });
    if (to !== undefined && HEADING.test(to.text)) heading = to.text;
  }
  return changes;
}

function distanceTo(name: string | undefined, names: readonly string[], from: number): number {
  const limit = Math.min(MAX_RUN_LINES, names.length - from);
  for (let distance = 0; distance < limit; distance++) {
    if (names[from + distance] === name) return distance;
  }
  return MAX_RUN_LINES;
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

function cut(text: string | undefined): string | null {
  return text?.trim().slice(0, MAX_CHARS) || null;
}

function startOf({ key, value, decoded }: DecodedVersion, side: 'left' | 'right'): DiffSummary {
  if (decoded?.format === 'encrypted') return { ...ENCRYPTED, [side]: cut(decoded.title) };
  const isObject = decoded?.format === 'kubernetes' && !decoded.isSensitive;
  const described = (isObject && notableFields(decoded.text ?? '')) || decoded?.title;
  if (described !== undefined) return { ...NO_SUMMARY, [side]: cut(described) };
  const { kind, text } = plainPreview(key, value);
  return kind === 'masked' ? MASKED : { ...NO_SUMMARY, [side]: cut(text) };
}

function contentOf({ value, decoded }: DecodedVersion): {
  text: string | null;
  isObject: boolean;
  isMasked: boolean;
  isWire?: boolean;
} {
  if (decoded) return { ...decoded, isObject: decoded.format === 'kubernetes' };
  const binary = printBinary(value);
  if (binary?.format === 'protobuf')
    return { text: binary.text, isObject: false, isMasked: false, isWire: true };
  const text = binary?.text ?? textOf(value);
  return { text: text && readableJson(text), isObject: false, isMasked: false };
}
