/** Describes a difference in one line. Secrets stay masked, because the text comes from the decoder. */
import type { DiffSummary } from '#contract/diff/diff.ts';
import { utf8Decode } from '#contract/escapes.ts';
import { plainPreview } from '#contract/values/preview.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import { notableFields, partsByRelevance } from './object-fields.ts';

/** Larger values get no summary, so that a page of the list stays fast. */
export const MAX_SUMMARY_VALUE_BYTES = 64 * 1024;
const MAX_CHARS = 120;
export const NO_SUMMARY: DiffSummary = { left: null, right: null, lines: 0 };
/** A member of a JSON object or a YAML mapping, up to its value. */
const FIELD = /^(?:- )?"?([^":]{1,60})"?: /;

export type Decoder = Pick<ValueDecoder, 'decode'>;

interface Version {
  key: Uint8Array;
  value: Uint8Array;
  decoder: Decoder;
}

export async function summarize(left: Version | null, right: Version | null): Promise<DiffSummary> {
  if (left === null || right === null) {
    return {
      left: left && (await startOf(left)),
      right: right && (await startOf(right)),
      lines: 0,
    };
  }
  const [before, after] = [await textOf(left), await textOf(right)];
  if (before.text === null || after.text === null) return NO_SUMMARY;
  const areObjects = before.isObject && after.isObject;
  return (areObjects ? summarizeObjects : summarizeTexts)(before.text, after.text);
}

/** Describes the most relevant part of a Kubernetes object that differs, and counts the lines of all parts. */
function summarizeObjects(before: string, after: string): DiffSummary {
  const afterParts = partsByRelevance(after);
  const parts = partsByRelevance(before).map((part, i) =>
    summarizeTexts(part, afterParts[i] ?? ''),
  );
  const first = parts.find(({ lines }) => lines > 0) ?? NO_SUMMARY;
  return { ...first, lines: parts.reduce((sum, { lines }) => sum + lines, 0) };
}

/** Returns the first line that only each text has. If both set the same field, only the left names it. */
export function summarizeTexts(before: string, after: string): DiffSummary {
  const [left, right] = [linesOf(before), linesOf(after)];
  const [removed, added] = [without(left, right), without(right, left)];
  const lines = Math.max(removed.length, added.length);
  const [from, to] = [removed[0], added[0]];
  const [field, other] = [FIELD.exec(from ?? ''), FIELD.exec(to ?? '')];
  if (field !== null && field[0] === other?.[0]) {
    const rest = (line = '') => line.slice(field[0].length);
    return { left: cut(`${field[1]}: ${rest(from)}`), right: cut(rest(to)), lines };
  }
  return { left: cut(from), right: cut(to), lines };
}

function cut(text: string | undefined): string | null {
  return text?.slice(0, MAX_CHARS) ?? null;
}

async function startOf({ key, value, decoder }: Version): Promise<string | null> {
  const [decoded] = await decoder.decode([{ key, value }]);
  if (decoded?.format === 'kubernetes' && !decoded.isSensitive) {
    return cut(notableFields(decoded.text ?? '') || decoded.title);
  }
  return cut((decoded?.title ?? plainPreview(key, value).text) || undefined);
}

async function textOf({
  key,
  value,
  decoder,
}: Version): Promise<{ text: string | null; isObject: boolean }> {
  const [decoded] = await decoder.decode([{ key, value }]);
  if (decoded) return { text: decoded.text, isObject: decoded.format === 'kubernetes' };
  const { kind } = plainPreview(key, value);
  return { text: kind === 'text' || kind === 'empty' ? utf8Decode(value) : null, isObject: false };
}

/** JSON is split at its members. It is not parsed and printed, because that would round large numbers. */
function linesOf(text: string): string[] {
  const isJson = /^\s*[{[]/.test(text);
  const lines = isJson
    ? (text.match(/(?:"(?:[^"\\]|\\.)*"?|[^"{}[\],])+/g) ?? [])
    : text.split('\n');
  const spaced = (line: string) => (isJson ? line.replace(/^("[^"]*")\s*:\s*/, '$1: ') : line);
  return lines.map((line) => spaced(line.trim())).filter((line) => line !== '');
}

/** Returns the lines that remain after each of `others` has cancelled one equal line. */
function without(lines: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const line of others) counts.set(line, (counts.get(line) ?? 0) + 1);
  return lines.filter((line) => {
    const count = counts.get(line) ?? 0;
    counts.set(line, count - 1);
    return count <= 0;
  });
}
