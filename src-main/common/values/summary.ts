/**
 * Describes a difference in one line, for Watch, History and Compare. The decoder masks Kubernetes Secrets, and other
 * credentials are guessed.
 */

import { equalBytes } from '#base/byte-order.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { ChangedValues, ValueSummary } from '#contract/history/history.ts';
import type { DecodedValue, DecodeOptions, StoredValue } from '#contract/values/decoded.ts';
import { findWriter } from '../kubernetes/field-manager.ts';
import { printBinary } from './binary-text.ts';
import { isHintedByKey, isNamedByKey, mentionsCredential, showsCredential } from './credentials.ts';
import { plainTextOf, textOf } from './encodings.ts';
import { readableJson } from './json-strings.ts';
import { notableFields } from './object-fields.ts';
import { packingOf } from './packing.ts';
import { plainPreview } from './preview.ts';
import { isEncrypted } from './sensitive.ts';
import {
  isTooLarge,
  MASKED,
  MAX_SUMMARY_VALUE_BYTES,
  NO_SUMMARY,
  sizeSummaryOf,
} from './summary-sizes.ts';
import {
  cut,
  summarizeEnds,
  summarizeLines,
  summarizeTrees,
  type TextOptions,
} from './summary-text.ts';
import { findBrokenFormat, isSameForParsers } from './syntax.ts';
import { readTrees, type ValueTree } from './tree/read.ts';
import { unpackIfPossible } from './unpack.ts';

const ENCRYPTED: CompareSummary = { ...NO_SUMMARY, isEncrypted: true };
const REFORMATTED: CompareSummary = { ...NO_SUMMARY, isReformatted: true };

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

interface Content extends DecodedVersion {
  text: string | null;
  kind: TextOptions['kind'];
  /** Unless the text is complete, a change may be in a part that it lacks. */
  isComplete: boolean;
  /** The text as a program reads it, with its escapes. It is null for a binary value. */
  source: string | null;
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

export async function summarize(
  left: Version | null,
  right: Version | null,
): Promise<CompareSummary> {
  return summarizeDecoded(left && (await decode(left)), right && (await decode(right)));
}

async function decode({ key, value, decoder }: Version): Promise<DecodedVersion> {
  const [decoded = null] = await decoder.decode([{ key, value }]);
  const content = decoded ? value : await unpackIfPossible({ key, value }, MAX_SUMMARY_VALUE_BYTES);
  return { key, value: content, stored: value, decoded };
}

function summarizeDecoded(
  left: DecodedVersion | null,
  right: DecodedVersion | null,
): CompareSummary {
  if (left === null) return right === null ? NO_SUMMARY : startOf(right, 'right');
  if (right === null) return startOf(left, 'left');
  if ([left, right].some(({ decoded }) => decoded?.format === 'encrypted')) return ENCRYPTED;
  const [before, after] = [contentOf(left), contentOf(right)];
  const trees =
    before.text === null || after.text === null || before.text === after.text
      ? null
      : readTrees(
          [before.text, after.text],
          before.kind === 'wire' && after.kind === 'wire' ? 'wire' : undefined,
        );
  const summary = summarizeContents(before, after, trees);
  // The API server may store the same object in another encoding.
  const brokenFormat =
    before.source !== null &&
    !after.decoded?.text &&
    findBrokenFormat(left.key, [before.source, after.source], trees?.[0].format);
  return brokenFormat ? { ...summary, brokenFormat } : summary;
}

/** `trees` is null unless there are two different texts. */
function summarizeContents(
  before: Content,
  after: Content,
  trees: readonly [ValueTree, ValueTree] | null,
): CompareSummary {
  if (before.text === null || after.text === null) return NO_SUMMARY;
  const texts = [before.text, after.text] as const;
  const kind = before.kind === after.kind ? before.kind : 'plain';
  const isRedacted = kind === 'object' && [before, after].every(({ decoded }) => decoded?.isMasked);
  const keys = equalBytes(before.key, after.key) ? [before.key] : [before.key, after.key];
  const isNamed = keys.some((key) => texts.some((text) => isNamedByKey(key, text)));
  const isSecret = (text: string) => !isRedacted && (isNamed || showsCredential(text));
  const options = { kind, isSecret, isRedacted };
  const isHinted = keys.some((key) => texts.some((text) => isHintedByKey(key, text)));
  if (isHinted && before.text !== after.text) return MASKED;
  // Protobuf without a schema has no names, but the key of a map entry names the value on the next line.
  const isWire = before.kind === 'wire' || after.kind === 'wire';
  if (isWire && isSecret(texts.join('\n').replace(/"\n +2:/g, '":'))) return MASKED;
  if (before.text !== after.text && before.text.trimEnd() === after.text.trimEnd())
    return isSecret(before.text) || mentionsCredential(before.text)
      ? MASKED
      : summarizeEnds(...texts);
  const summary = trees && summarizeTrees(trees, texts, options);
  if (summary !== null) return summary;
  if (!before.isComplete || !after.isComplete || equalBytes(before.stored, after.stored))
    return NO_SUMMARY;
  if (before.decoded && after.decoded) return REFORMATTED;
  if (encodingOf(before) !== encodingOf(after)) return NO_SUMMARY;
  const sources = [before.source ?? before.text, after.source ?? after.text] as const;
  if (sources[0] === sources[1] || isSameForParsers(before.key, sources, trees?.[0].format))
    return REFORMATTED;
  return summarizeLines(sources, options) ?? NO_SUMMARY;
}

/** A program that reads one of these cannot read another, even if the text is the same. */
function encodingOf({ value, stored, source }: Content): string {
  const text = plainTextOf(value) === null ? 'utf16' : 'utf8';
  return `${packingOf(stored)} ${source === null ? 'binary' : text}`;
}

function startOf({ key, value, decoded }: DecodedVersion, side: 'left' | 'right'): CompareSummary {
  if (decoded?.format === 'encrypted') return { ...ENCRYPTED, [side]: cut(decoded.title) };
  const isObject = decoded?.format === 'kubernetes' && !decoded.isSensitive;
  const described = (isObject && notableFields(decoded.text ?? '')) || decoded?.title;
  if (described !== undefined) return { ...NO_SUMMARY, [side]: cut(described) };
  const { kind, text } = plainPreview(key, value);
  return kind === 'masked' ? MASKED : { ...NO_SUMMARY, [side]: cut(text) };
}

function contentOf(version: DecodedVersion): Content {
  const { value, decoded } = version;
  if (decoded) {
    const isComplete = decoded.isComplete && !decoded.isMasked && !decoded.hasManagedFields;
    const isObject = decoded.format === 'kubernetes';
    const source = isObject ? plainTextOf(value) : null;
    return {
      ...version,
      text: decoded.text,
      kind: isObject ? 'object' : 'plain',
      isComplete,
      source,
    };
  }
  const binary = printBinary(value);
  const source = binary === null ? textOf(value) : null;
  if (binary?.format === 'protobuf')
    return { ...version, text: binary.text, kind: 'wire', isComplete: false, source };
  const text = binary?.text ?? source;
  return { ...version, text: text && readableJson(text), kind: 'plain', isComplete: true, source };
}
