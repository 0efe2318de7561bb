import { base64ContentOf, plainTextOf, textIn, textOf } from '#common/values/encodings.ts';
import { messagePackText } from '#common/values/message-pack.ts';
import { type Packing, packingOf } from '#common/values/packing.ts';
import { looksLikeMessage } from '#common/values/wire.ts';
import { checkJson } from '#lib/text/json-text.ts';

/** The formats that the main process decodes: a Kubernetes object, or a protobuf message with a schema. */
type DecodedKind = 'kubernetes' | 'message';

export function isDecodedKind(kind: ViewKind): kind is DecodedKind {
  return kind === 'kubernetes' || kind === 'message';
}

/** The encodings that only the user selects, because many binary values are also valid in them. */
const CHOSEN_ENCODINGS = ['gbk', 'latin1'] as const;

/** Text that is not UTF-8. `utf16` needs a byte order mark. */
type EncodedKind = (typeof CHOSEN_ENCODINGS)[number] | 'utf16';

export function isEncodedKind(kind: ViewKind): kind is EncodedKind {
  return kind === 'utf16' || CHOSEN_ENCODINGS.some((encoding) => encoding === kind);
}

/** The formats in which a value can be shown. */
export type ViewKind =
  | 'json'
  | 'yaml'
  | 'xml'
  | 'text'
  | DecodedKind
  | 'protobuf'
  | 'msgpack'
  | EncodedKind
  | 'unpacked'
  | 'decoded'
  | 'hex'
  | 'base64';

export type LineEnding = 'lf' | 'crlf' | 'mixed';

export interface Content {
  /** The value as text, or null if it is binary. */
  text: string | null;
  lineEnding: LineEnding;
  packing: Packing | null;
  /** The format that best suits the content. */
  best: ViewKind;
  /** All formats that can show the value, best first. */
  kinds: readonly ViewKind[];
}

/** The number of lines inspected to detect YAML. */
const MAX_YAML_LINES = 400;

/** Detects the format of a value from its content. */
export function inspectContent(value: Uint8Array): Content {
  const text = plainTextOf(value);
  const packing = text === null ? packingOf(value) : null;
  const kinds = text === null ? binaryKinds(value, packing) : textKinds(text);
  return { text, lineEnding: lineEndingOf(text ?? ''), packing, best: kinds[0] ?? 'hex', kinds };
}

function textKinds(text: string): ViewKind[] {
  const kinds: ViewKind[] = [];
  const isJson = text !== '' && checkJson(text).ok;
  // Only objects and arrays open as JSON. A bare 42 reads best as text.
  if (isJson ? /^\s*[[{]/.test(text) : isBrokenJson(text)) kinds.push('json');
  else if (looksLikeXml(text)) kinds.push('xml');
  else if (looksLikeYaml(text)) kinds.push('yaml');
  kinds.push('text');
  // Invalid JSON stays available as JSON, so that the viewer and the editor can report the error.
  if ((isJson || looksLikeJson(text)) && !kinds.includes('json')) kinds.push('json');
  if (base64ContentOf(text) !== null) kinds.push('decoded');
  kinds.push('hex', 'base64');
  return kinds;
}

function binaryKinds(value: Uint8Array, packing: Packing | null): ViewKind[] {
  const kinds: ViewKind[] = [];
  if (packing !== null) kinds.push('unpacked');
  else if (messagePackText(value) !== null) kinds.push('msgpack');
  else if (looksLikeMessage(value)) kinds.push('protobuf');
  if (textOf(value) !== null) kinds.push('utf16');
  kinds.push('hex', 'base64');
  kinds.push(...CHOSEN_ENCODINGS.filter((encoding) => textIn(value, encoding) !== null));
  return kinds;
}

function lineEndingOf(text: string): LineEnding {
  if (!text.includes('\r')) return 'lf';
  return /(^|[^\r])\n|\r(?!\n)/.test(text) ? 'mixed' : 'crlf';
}

function looksLikeJson(text: string): boolean {
  return /^\s*(\{|\[\s*[[{"\d-])/.test(text);
}

/** Returns whether invalid text was clearly meant to be JSON, unlike a template or a log line. */
function isBrokenJson(text: string): boolean {
  return (
    /^\s*(\[\s*)?\{\s*"[^"\n]*"\s*:/.test(text) &&
    /[}\]]$/.test(text.trimEnd()) &&
    !/^\{.*\}\r?\n\{/.test(text)
  );
}

function looksLikeXml(text: string): boolean {
  const trimmed = text.trim();
  return (
    /^<(\?xml\s|!DOCTYPE\s|!--|[A-Za-z_][\w.:-]*[\s/>])/.test(trimmed) && trimmed.endsWith('>')
  );
}

/**
 * Returns whether every unindented line is a mapping key, a list item or a comment. One such line is not enough without
 * a document marker or a nested block, because "Error: no such file" is a sentence.
 */
export function looksLikeYaml(text: string): boolean {
  let names = 0;
  let hasMarker = false;
  let inBlock = false;
  for (const line of text.split('\n', MAX_YAML_LINES)) {
    const trimmed = line.trimEnd();
    if (trimmed === '' || /^\s*#/.test(trimmed)) continue;
    if (/^\s/.test(trimmed)) {
      if (/^\t/.test(trimmed) || !inBlock) return false;
      continue;
    }
    if (/^(---|\.\.\.)(\s|$)/.test(trimmed)) {
      hasMarker = true;
      inBlock = true;
      continue;
    }
    if (!/^(- |-$|(["']?)[\w./$@-][\w ./$@-]*\2:(\s|$))/.test(trimmed)) return false;
    names++;
    inBlock = true;
  }
  return names >= 2 || (names === 1 && (hasMarker || /:[^\S\n]*\n\s+\S/.test(text)));
}

/** Returns the language in which a typed value is validated: that of its key's extension, or else of its content. */
export function guessLanguage(key: string, text: string): 'json' | 'yaml' | 'xml' | 'text' {
  if (text === '') return 'text';
  const extension = /\.(json|ya?ml|xml)$/.exec(key.toLowerCase())?.[1]?.replace('yml', 'yaml');
  const kind =
    extension ??
    (/^\s*(?:\[\s*)?\{\s*["'“]/.test(text) && !/\}\n\{/.test(text) ? 'json' : textKinds(text)[0]);
  return kind === 'json' || kind === 'yaml' || kind === 'xml' ? kind : 'text';
}
