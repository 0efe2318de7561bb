/** Renders a value for a viewer as text, as bytes, or as the reason that the viewer cannot show it. */

import { textIn, textOf } from '#common/values/encodings.ts';
import { readableJson } from '#common/values/json-strings.ts';
import { messagePackText } from '#common/values/message-pack.ts';
import { MAX_LAYERS, MAX_UNPACKED_BYTES } from '#common/values/packing.ts';
import { unpack } from '#common/values/unpack.ts';
import { decodeWire, printWire } from '#common/values/wire.ts';
import { fromBase64, utf8Decode } from '#lib/bytes.ts';
import { toHexText } from '#lib/text/hex.ts';
import { checkJson, formatJson } from '#lib/text/json-text.ts';
import type { Language } from './code-editor/languages.ts';
import { inspectContent, type ViewKind } from './content.ts';

export type Shown =
  /** `escaped` is the text with its stored escapes, if `text` shows them as characters. */
  | { kind: 'text'; text: string; escaped?: string; language: Language; facts: Fact[] }
  | { kind: 'bytes'; bytes: Uint8Array; facts: Fact[] }
  | { kind: 'problem'; reason: 'tooLarge'; maxBytes: number }
  | { kind: 'problem'; reason: 'broken' | 'notMessage' };

/** Extra information shown above a value. */
export type Fact =
  | { kind: 'invalidJson' }
  | { kind: 'unescaped' }
  | { kind: 'unpacked'; from: 'gzip' | 'zlib' | 'base64'; bytes: number; as: ViewKind };

const BASE64_LINE_CHARS = 76;

/** Renders a value synchronously, or returns null if the viewer needs asynchronous work. */
export function renderNow(value: Uint8Array, kind: ViewKind): Shown | null {
  // An empty value has a text viewer too, because the user must be able to type in it.
  if (value.length === 0) return { kind: 'text', text: '', language: 'text', facts: [] };
  switch (kind) {
    case 'hex':
      return { kind: 'bytes', bytes: value, facts: [] };
    case 'base64':
      return asText(wrapped(value.toBase64()), 'text');
    case 'json':
      return renderJson(utf8Of(value));
    case 'yaml':
    case 'xml':
    case 'text':
      return asText(utf8Of(value), kind);
    case 'protobuf': {
      const fields = decodeWire(value);
      if (fields === null) return { kind: 'problem', reason: 'notMessage' };
      return asText(printWire(fields), 'text');
    }
    case 'msgpack': {
      const text = messagePackText(value);
      return text === null ? { kind: 'problem', reason: 'broken' } : asText(text, 'json');
    }
    case 'gbk':
    case 'latin1':
    case 'utf16': {
      const text = kind === 'utf16' ? textOf(value) : textIn(value, kind);
      return text === null ? { kind: 'problem', reason: 'broken' } : asText(text, 'text');
    }
    default:
      return null;
  }
}

export async function render(value: Uint8Array, kind: ViewKind, layer = 0): Promise<Shown> {
  const now = renderNow(value, kind);
  if (now !== null) return now;
  if (kind === 'decoded') {
    const inner = fromBase64(utf8Of(value));
    return inner === null ? { kind: 'problem', reason: 'broken' } : layered(inner, 'base64', layer);
  }
  const { packing } = inspectContent(value);
  if (packing === null) return { kind: 'problem', reason: 'broken' };
  const unpacked = await unpack(value, packing);
  if (unpacked.ok) return layered(unpacked.bytes, packing, layer);
  return unpacked.reason === 'broken'
    ? { kind: 'problem', reason: 'broken' }
    : { kind: 'problem', reason: 'tooLarge', maxBytes: MAX_UNPACKED_BYTES };
}

/** Renders decoded or decompressed bytes in their best viewer. */
async function layered(
  bytes: Uint8Array,
  from: 'gzip' | 'zlib' | 'base64',
  layer: number,
): Promise<Shown> {
  const { best } = inspectContent(bytes);
  const isLayer = best === 'unpacked' || best === 'decoded';
  const as = isLayer && layer + 1 >= MAX_LAYERS ? 'hex' : best;
  const inner = await render(bytes, as, layer + 1);
  if (inner.kind === 'problem') return inner;
  const fact: Fact = { kind: 'unpacked', from, bytes: bytes.length, as };
  return { ...inner, facts: [fact, ...inner.facts] };
}

function renderJson(text: string): Shown {
  if (!checkJson(text).ok) return asText(text, 'json', [{ kind: 'invalidJson' }]);
  const escaped = formatJson(text);
  const readable = readableJson(escaped);
  if (readable === escaped) return asText(escaped, 'json');
  return {
    kind: 'text',
    text: readable,
    escaped,
    language: 'json',
    facts: [{ kind: 'unescaped' }],
  };
}

/** Returns the lines to diff: the viewer's text if it has any, otherwise a hex dump. */
export async function linesOf(value: Uint8Array, kind: ViewKind): Promise<string[]> {
  const usable = inspectContent(value).kinds.includes(kind) ? kind : inspectContent(value).best;
  const shown = await render(value, usable);
  return (shown.kind === 'text' ? shown.text : toHexText(value)).split('\n');
}

function asText(text: string, language: Language, facts: Fact[] = []): Shown {
  return { kind: 'text', text: text.replaceAll('\r\n', '\n'), language, facts };
}

function utf8Of(value: Uint8Array): string {
  return utf8Decode(value) ?? '';
}

function wrapped(text: string): string {
  return text.replace(new RegExp(`.{${BASE64_LINE_CHARS}}(?=.)`, 'g'), '$&\n');
}
