// Turns values into the lines that a diff or a simple viewer shows.
import type { DecodedValue, DecodeOptions, StoredValue } from '#contract/values/decoded.ts';
import { wholeCharacters } from '#contract/values/preview.ts';
import { exposesSecrets } from '#contract/values/sensitive.ts';
import { equalBytes, isPlainText, utf8Decode } from '#lib/bytes.ts';
import { toHexText } from '#lib/text/hex.ts';
import { formatJson } from '#lib/text/json-text.ts';
import {
  compareLines,
  countChanged,
  type DiffGap,
  type DiffRow,
  diffRows,
  splitLines,
} from '#lib/text/line-diff.ts';
import type { DecoderClient } from './decoder-client.svelte.ts';

/** Longer values are cut, because formatting and comparing them would block the UI. */
export const MAX_SHOWN_BYTES = 512 * 1024;

export interface DecodedLines {
  lines: string[];
  decoded: DecodedValue | null;
  isSensitive: boolean;
  /** Whether the value is secret and cannot be masked in parts, so that it has no lines. */
  isWithheld: boolean;
  isCut: boolean;
}

export interface LineOptions extends DecodeOptions {
  /** Formats a value that is not decoded. The default is text, indented JSON or hex. */
  plain?: ((value: Uint8Array) => Promise<string[]>) | undefined;
  /** Uses `plain` even for a value that could be decoded, unless that would expose masked data. */
  isRaw?: boolean | undefined;
}

export async function decodedLines(
  decoder: DecoderClient,
  item: StoredValue,
  { plain, isRaw = false, ...options }: LineOptions = {},
): Promise<DecodedLines> {
  const decoded = await decoder.decode(item, options);
  const exposes = exposesSecrets(item, decoded);
  const mustMask = exposes && options.reveal !== true;
  const isSecret = exposes || decoded?.isSensitive === true;
  const result = { decoded, isSensitive: isSecret, isWithheld: false, isCut: false };
  if (decoded?.text != null && (!isRaw || mustMask)) {
    return { ...result, lines: splitLines(decoded.text.replace(/\n$/, '')) };
  }
  if (mustMask) return { ...result, lines: [], isWithheld: true };
  if (plain !== undefined) return { ...result, lines: await plain(item.value) };
  const value = wholeCharacters(item.value, MAX_SHOWN_BYTES);
  const text = isPlainText(value) ? formatJson(utf8Decode(value) ?? '') : toHexText(value);
  return { ...result, lines: splitLines(text), isCut: value.length < item.value.length };
}

export interface DiffSide extends StoredValue {
  decoder: DecoderClient;
}

export interface DecodedDiff {
  rows: readonly (DiffRow | DiffGap)[];
  added: number;
  removed: number;
  /** Whether the values differ too much for a line diff. */
  gaveUp: boolean;
  /** Whether the stored bytes are equal. Different bytes can still give equal lines. */
  isSame: boolean;
  /** The sides that exist, in order. */
  sides: DecodedLines[];
}

/** Compares two values as they are shown. A null side is a key that does not exist. */
export async function decodedDiff(
  before: DiffSide | null,
  after: DiffSide | null,
  options: LineOptions = {},
): Promise<DecodedDiff> {
  const linesOf = (side: DiffSide | null, through = side) =>
    side && through && decodedLines(through.decoder, { ...side, key: through.key }, options);
  let [a, b] = await Promise.all([linesOf(before), linesOf(after)]);
  // If only one side has a message type, as when a snapshot is compared with its cluster, both sides use it.
  if (a?.decoded?.format === 'protobuf' && b?.decoded === null) b = await linesOf(after, before);
  if (b?.decoded?.format === 'protobuf' && a?.decoded === null) a = await linesOf(before, after);
  const [from, to] = [a?.lines ?? [], b?.lines ?? []];
  const { hunks, gaveUp } = compareLines(from, to);
  const sides = [a, b].filter((side) => side != null);
  const none = new Uint8Array();
  const isSame = equalBytes(before?.value ?? none, after?.value ?? none);
  const isFolded = !options.managedFields && sides.some((side) => side.decoded?.hasManagedFields);
  if (hunks.length === 0 && !isSame && isFolded) {
    // The change may be in the folded part.
    return decodedDiff(before, after, { ...options, managedFields: true });
  }
  return { rows: diffRows(from, to, hunks), ...countChanged(hunks), gaveUp, isSame, sides };
}
