// Turns values into the lines that a diff or a simple viewer shows.

import { printBinary } from '#common/values/binary-text.ts';
import { mayBeCredential } from '#common/values/credentials.ts';
import { textOf } from '#common/values/encodings.ts';
import { findKnown } from '#common/values/hidden-words.ts';
import { readableJson } from '#common/values/json-strings.ts';
import { isMaskedInLists, needsReveal, wholeCharacters } from '#common/values/preview.ts';
import { exposesSecrets } from '#common/values/sensitive.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import { unpackIfPossible } from '#common/values/unpack.ts';
import type { DecodedValue, DecodeOptions, StoredValue } from '#contract/values/decoded.ts';
import { equalBytes } from '#lib/bytes.ts';
import { diffTexts, type TextDiff } from '#lib/text/aligned-diff.ts';
import { toHexText } from '#lib/text/hex.ts';
import { checkJson, indentJson } from '#lib/text/json-text.ts';
import { splitLines } from '#lib/text/line-diff.ts';
import type { DecoderClient } from './decoder-client.svelte.ts';

/** Longer values are cut, because formatting and comparing them would block the UI. */
export const MAX_SHOWN_BYTES = 512 * 1024;
/** JSON cannot be formatted once it is cut, so it stays complete up to this size, which exceeds etcd's default limit. */
export const MAX_JSON_BYTES = 2 * 1024 * 1024;

export interface DecodedLines {
  lines: string[];
  decoded: DecodedValue | null;
  isSensitive: boolean;
  /** Whether the value is secret and cannot be masked in parts, so that it has no lines. */
  isWithheld: boolean;
  /** Whether the value is withheld only because it looks like a credential. */
  isCredential: boolean;
  isCut: boolean;
}

export interface LineOptions extends DecodeOptions {
  /** Formats a value that is not decoded. By default, its format is detected. */
  plain?: ((value: Uint8Array) => Promise<string[]>) | undefined;
  /** Uses `plain` even for a value that could be decoded, unless that would expose masked data. */
  isRaw?: boolean | undefined;
}

/** A likely credential is withheld until it is revealed, as in the lists. */
export async function decodedLines(
  decoder: DecoderClient,
  item: StoredValue,
  options: LineOptions = {},
  hasMaskedRow: () => boolean = () => needsReveal(item.key, item.value),
): Promise<DecodedLines> {
  const shown = await unguardedLines(decoder, item, options);
  if (options.reveal || shown.isSensitive) return shown;
  if (!showsCredential(item, shown) && !(shown.decoded === null && hasMaskedRow())) return shown;
  return {
    ...shown,
    lines: [],
    isSensitive: true,
    isWithheld: true,
    isCredential: true,
    isCut: false,
  };
}

function showsCredential({ key, value }: StoredValue, { lines, decoded }: DecodedLines): boolean {
  if (value.length === 0) return false;
  const text = lines.join('\n');
  if (decoded === null)
    return (
      isMaskedInLists(key, value) || mayBeCredential(key, text) || findKnown(text, []).length > 0
    );
  if (decoded.format !== 'kubernetes') return mayBeCredential(key, text);
  // Most objects refer to a secret or a token by name, so only the entries of a ConfigMap are checked.
  const dataAt = text.search(/^data:/m);
  return mayBeCredential(key, dataAt < 0 ? '' : text.slice(dataAt));
}

async function unguardedLines(
  decoder: DecoderClient,
  item: StoredValue,
  { plain, isRaw = false, ...options }: LineOptions,
): Promise<DecodedLines> {
  const decoded = await decoder.decode(item, options);
  const exposes = exposesSecrets(item, decoded);
  const mustMask = exposes && options.reveal !== true;
  const isSecret = exposes || decoded?.isSensitive === true;
  const result = {
    decoded,
    isSensitive: isSecret,
    isWithheld: false,
    isCredential: false,
    isCut: false,
  };
  if (decoded?.text != null && (!isRaw || mustMask)) {
    return { ...result, lines: splitLines(decoded.text.replace(/\n$/, '')) };
  }
  if (mustMask) return { ...result, lines: [], isWithheld: true };
  if (plain !== undefined) return { ...result, lines: await plain(item.value) };
  const content = isRaw ? item.value : await unpackIfPossible(item, MAX_SHOWN_BYTES);
  const value = isLongJson(content) ? content : wholeCharacters(content, MAX_SHOWN_BYTES);
  const stored = (isRaw ? null : printBinary(value)?.text) ?? textOf(value);
  const json = stored === null ? null : indentJson(stored);
  const text = json === null ? (stored ?? toHexText(value)) : readableJson(json);
  return { ...result, lines: splitLines(text), isCut: value.length < content.length };
}

function isLongJson(value: Uint8Array): boolean {
  if (value.length <= MAX_SHOWN_BYTES || value.length > MAX_JSON_BYTES) return false;
  const text = textOf(value) ?? '';
  return /^\s*[[{]/.test(text) && checkJson(text).ok;
}

export interface DiffSide extends StoredValue {
  /** The value is a credential although neither it nor its key shows that, like an imported entry of a Secret. */
  isSecret?: boolean | undefined;
  decoder: DecoderClient;
}

export interface DecodedDiff extends TextDiff {
  /** Whether the stored bytes are equal. Different bytes can still give equal lines. */
  isSame: boolean;
  /** The sides that exist, in order. */
  sides: DecodedLines[];
}

function hasMaskedSummary(before: DiffSide, after: DiffSide): boolean {
  const { isMasked } = plainSummaryOf(after.key, { before: before.value, after: after.value });
  return isMasked === true || before.isSecret === true || after.isSecret === true;
}

/** Compares two values as they are shown. A null side is a key that does not exist. */
export async function decodedDiff(
  before: DiffSide | null,
  after: DiffSide | null,
  options: LineOptions = {},
): Promise<DecodedDiff> {
  // The row of a created or deleted key shows a preview instead of a summary.
  const hasMaskedRow = before && after ? () => hasMaskedSummary(before, after) : undefined;
  const linesOf = (side: DiffSide | null, through = side) =>
    side &&
    through &&
    decodedLines(through.decoder, { ...side, key: through.key }, options, hasMaskedRow);
  let [a, b] = await Promise.all([linesOf(before), linesOf(after)]);
  // If only one side has a message type, as when a snapshot is compared with its cluster, both sides use it.
  if (a?.decoded?.format === 'protobuf' && b?.decoded === null) b = await linesOf(after, before);
  if (b?.decoded?.format === 'protobuf' && a?.decoded === null) a = await linesOf(before, after);
  // The other side may be an earlier form of the same credential.
  const isWithheld = a?.isCredential || b?.isCredential;
  const [from, to] = isWithheld ? [[], []] : [a?.lines ?? [], b?.lines ?? []];
  const diff = diffTexts(from, to);
  const hasSameLines = diff.added + diff.removed === 0 && diff.stored === undefined;
  const sides = [a, b].filter((side) => side != null);
  const none = new Uint8Array();
  const isSame = equalBytes(before?.value ?? none, after?.value ?? none);
  const isFolded = !options.managedFields && sides.some((side) => side.decoded?.hasManagedFields);
  if (hasSameLines && !isSame && isFolded) {
    // The change may be in the folded part.
    return decodedDiff(before, after, { ...options, managedFields: true });
  }
  const isGuessed =
    !options.isRaw && !options.plain && sides.every(({ decoded }) => decoded === null);
  if (hasSameLines && !isSame && !isWithheld && isGuessed) {
    // Protobuf without a schema shows only the start of a long binary field.
    return decodedDiff(before, after, { ...options, isRaw: true });
  }
  return { ...diff, isSame, sides };
}
