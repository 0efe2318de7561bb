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
import { readableJson } from './json-strings.ts';
import { notableFields } from './object-fields.ts';
import { plainPreview } from './preview.ts';
import { isEncrypted } from './sensitive.ts';
import { isTooLarge, MAX_SUMMARY_VALUE_BYTES, NO_SUMMARY, sizeSummaryOf } from './summary-sizes.ts';
import { cut, MASKED, summarizeEnds, summarizeTexts, type TextOptions } from './summary-text.ts';
import { unpackIfPossible } from './unpack.ts';

const ENCRYPTED: DiffSummary = { ...NO_SUMMARY, isEncrypted: true };

export interface Decoder {
  decode(items: StoredValue[], options?: DecodeOptions): Promise<(DecodedValue | null)[]>;
}

interface Version extends StoredValue {
  decoder: Decoder;
}

interface DecodedVersion extends StoredValue {
  /** Null for an ordinary value. */
  decoded: DecodedValue | null;
  /** The bytes before they were unpacked. */
  stored: Uint8Array;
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
  if (!before?.text || !after?.text) return undefined;
  return cut(findWriter(before.text, after.text) ?? undefined) ?? undefined;
}

/** Like `summaryOf`, but synchronous. The values must need no decoder, because only a decoder masks a Secret. */
export function plainSummaryOf(key: Uint8Array, values: ChangedValues): ValueSummary {
  if (isTooLarge(values)) return summarizeLarge(values);
  const version = (value: Uint8Array | null) =>
    value && { key, value, stored: value, decoded: null };
  const text = summarizeDecoded(version(values.before), version(values.after));
  return { ...sizeSummaryOf(values), ...text };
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
  const content = decoded ? value : await unpackIfPossible({ key, value }, MAX_SUMMARY_VALUE_BYTES);
  return { key, value: content, stored: value, decoded };
}

function summarizeDecoded(left: DecodedVersion | null, right: DecodedVersion | null): DiffSummary {
  if (left === null) return right === null ? NO_SUMMARY : startOf(right, 'right');
  if (right === null) return startOf(left, 'left');
  if ([left, right].some(({ decoded }) => decoded?.format === 'encrypted')) return ENCRYPTED;
  const [before, after] = [contentOf(left), contentOf(right)];
  if (before.text === null || after.text === null) return NO_SUMMARY;
  const texts = [before.text, after.text] as const;
  const kind = before.kind === after.kind ? before.kind : 'plain';
  // The decoder has replaced secret data with placeholders, which are safe to show.
  const isMasked = kind === 'object' && left.decoded?.isMasked && right.decoded?.isMasked;
  const keys = equalBytes(left.key, right.key) ? [left.key] : [left.key, right.key];
  const isSecret = (text: string) => !isMasked && keys.some((key) => mayBeCredential(key, text));
  // Protobuf without a schema has no names, but the key of a map entry names the value on the next line.
  const isWire = before.kind === 'wire' || after.kind === 'wire';
  if (isWire && isSecret(texts.join('\n').replace(/"\n +2:/g, '":'))) return MASKED;
  if (before.text !== after.text && before.text.trimEnd() === after.text.trimEnd())
    return isSecret(before.text) ? MASKED : summarizeEnds(...texts);
  const summary = before.text === after.text ? null : summarizeTexts(texts, { kind, isSecret });
  if (summary !== null) return summary;
  const isReformatted =
    before.isComplete && after.isComplete && !equalBytes(left.stored, right.stored);
  return isReformatted ? { ...NO_SUMMARY, isReformatted } : NO_SUMMARY;
}

function startOf({ key, value, decoded }: DecodedVersion, side: 'left' | 'right'): DiffSummary {
  if (decoded?.format === 'encrypted') return { ...ENCRYPTED, [side]: cut(decoded.title) };
  const isObject = decoded?.format === 'kubernetes' && !decoded.isSensitive;
  const described = (isObject && notableFields(decoded.text ?? '')) || decoded?.title;
  if (described !== undefined) return { ...NO_SUMMARY, [side]: cut(described) };
  const { kind, text } = plainPreview(key, value);
  return kind === 'masked' ? MASKED : { ...NO_SUMMARY, [side]: cut(text) };
}

/** Returns a value's text. Unless that is complete, a change may be in a part that it lacks. */
function contentOf({ value, decoded }: DecodedVersion): {
  text: string | null;
  kind: TextOptions['kind'];
  isComplete: boolean;
} {
  if (decoded) {
    const isComplete = decoded.isComplete && !decoded.isMasked && !decoded.hasManagedFields;
    return {
      text: decoded.text,
      kind: decoded.format === 'kubernetes' ? 'object' : 'plain',
      isComplete,
    };
  }
  const binary = printBinary(value);
  if (binary?.format === 'protobuf') return { text: binary.text, kind: 'wire', isComplete: false };
  const text = binary?.text ?? textOf(value);
  return { text: text && readableJson(text), kind: 'plain', isComplete: true };
}
