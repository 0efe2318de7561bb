/** Reads Java properties, and the plain output of etcdctl and Consul. */
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { type Parsed, type ParsedEntry, textEntry } from './entry.ts';
import { MAX_PIECE_CHARS } from './limits.ts';
import { type Line, linesOf } from './lines.ts';
import { pieceTooLarge } from './parse-error.ts';

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', f: '\f' };

/** Reads Java properties: `=`, `:` or whitespace ends the name, and a trailing backslash continues the line. */
export function* readProperties(text: Iterable<string>): Generator<ParsedEntry> {
  let partial: Line | null = null;
  for (const { line, text: one } of linesOf(text)) {
    if (partial === null && /^\s*(?:[#!]|$)/.test(one)) continue;
    let slashes = 0;
    while (one.at(-1 - slashes) === '\\') slashes++;
    const isOpen = slashes % 2 === 1;
    const added = (isOpen ? one.slice(0, -1) : one).trimStart();
    const entry: Line = { line: partial?.line ?? line, text: (partial?.text ?? '') + added };
    if (entry.text.length > MAX_PIECE_CHARS) throw pieceTooLarge(entry.line);
    partial = isOpen ? entry : null;
    if (!isOpen) yield propertyOf(entry);
  }
  if (partial !== null) yield propertyOf(partial);
}

function propertyOf({ line, text }: Line): ParsedEntry {
  let end = 0;
  while (end < text.length && !/[\s=:]/.test(text.charAt(end))) end += text[end] === '\\' ? 2 : 1;
  const [name, value] = [text.slice(0, end), text.slice(end).replace(/^\s*[=:]?\s*/, '')];
  const plain = (part: string) =>
    part.replace(/\\(?:u([0-9a-fA-F]{4})|(.))/g, (_, hex, char) => {
      if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
      return ESCAPES[char] ?? char;
    });
  return textEntry(line, plain(name), plain(value));
}

/** Reads one key:value per line. The first colon ends the key, and nothing is escaped or trimmed. */
export function* readColonPairs(text: Iterable<string>): Generator<ParsedEntry> {
  for (const { line, text: one } of linesOf(text)) {
    const at = one.indexOf(':');
    // An indented line continues a value, whose end cannot be found.
    if (at !== -1 && !/^\s/.test(one)) yield textEntry(line, one.slice(0, at), one.slice(at + 1));
    else if (one !== '') yield { line, message: importsMessage('colonExpected').text };
  }
}

/**
 * Reads keys and values on alternating lines. A multi-line value would shift everything after it, so reading stops at
 * the first implausible key: one that is out of order, or lacks the leading slash of the previous key.
 */
export function* readAlternating(text: Iterable<string>): Generator<Parsed> {
  let key: Line | null = null;
  let last: Buffer | null = null;
  /** The first of the empty lines that are in the place of a key. They may only end the file. */
  let emptyLine: number | null = null;
  let isPadded = false;
  for (const one of linesOf(text)) {
    if (key !== null) {
      yield pairOf(key, one.text);
      if (!isPadded && key.text !== key.text.trim()) {
        isPadded = true;
        yield { warning: importsMessage('paddedKey', { line: key.line }).text };
      }
      last = Buffer.from(key.text);
      key = null;
    } else if (one.text === '') emptyLine ??= one.line;
    else if (last === null || (emptyLine === null && followsKey(one.text, last))) {
      [key, emptyLine] = [one, null];
    } else {
      const line = emptyLine ?? one.line;
      yield { line, message: keysMessage('keyExpected').text };
      yield { leftOut: importsMessage('rest', { line }).text };
      return;
    }
  }
  if (key !== null) yield { line: key.line, message: keysMessage('valueMissing').text };
}

/** With --hex, etcdctl prints every byte as \xNN. */
function pairOf({ line, text: key }: Line, value: string): ParsedEntry {
  const [keyHex, valueHex] = [key, value].map((text) => text.replaceAll('\\x', ''));
  const isHex = (text: string, hex = '') =>
    text.length === 2 * hex.length && !/[^0-9a-f]/.test(hex);
  if (!isHex(key, keyHex) || !isHex(value, valueHex)) return textEntry(line, key, value);
  return {
    line,
    key: Buffer.from(`${keyHex}`, 'hex'),
    value: Buffer.from(`${valueHex}`, 'hex'),
    modRevision: 0,
  };
}

function followsKey(key: string, last: Buffer): boolean {
  return Buffer.compare(last, Buffer.from(key)) < 0 && (last[0] !== 0x2f || key.startsWith('/'));
}
