/**
 * Reads the exports of etcd-workbench, which have keys and values in hexadecimal, in any order and without leases.
 * Its desktop app puts them on alternating lines (.ewkv). Its web version writes one line, `key,value;key,value` (.ew).
 */
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { type ParsedEntry, textEntry } from './entry.ts';
import { type Line, linesOf } from './lines.ts';
import type { TextFile } from './text.ts';

export function readWorkbench(file: TextFile): Iterable<ParsedEntry> {
  return /^\s*\w*,/.test(file.head) ? readList(file.text()) : readLines(file.text());
}

function* readLines(text: Iterable<string>): Generator<ParsedEntry> {
  let key: Line | null = null;
  for (const one of linesOf(text)) {
    if (key !== null) {
      yield entryOf(key.line, key.text, one.text);
      key = null;
    } else if (one.text.trim() !== '') key = one;
  }
  if (key !== null) yield { line: key.line, message: keysMessage('valueMissing').text };
}

function* readList(text: Iterable<string>): Generator<ParsedEntry> {
  for (const { text: pair } of linesOf(splitAtSemicolons(text))) {
    if (pair.trim() === '') continue;
    const comma = pair.indexOf(',');
    if (comma === -1) yield notHexadecimal(1, pair);
    else yield entryOf(1, pair.slice(0, comma), pair.slice(comma + 1));
  }
}

/** The limit on the length of a line then applies to each entry, and not to the whole list. */
function* splitAtSemicolons(text: Iterable<string>): Generator<string> {
  for (const part of text) yield part.replaceAll(';', '\n');
}

function entryOf(line: number, keyHex: string, valueHex: string): ParsedEntry {
  const [key, value] = [bytesOf(keyHex.trim()), bytesOf(valueHex.trim())];
  if (key === null || value === null) return notHexadecimal(line, keyHex);
  return textEntry(line, key, value);
}

function bytesOf(hex: string): Buffer | null {
  return hex.length % 2 === 0 && !/[^\da-f]/i.test(hex) ? Buffer.from(hex, 'hex') : null;
}

function notHexadecimal(line: number, entry: string): ParsedEntry {
  const start = /^[\da-f]{0,40}/i.exec(entry.trim())?.[0] ?? '';
  return { line, message: importsMessage('notHexadecimal', { start }).text };
}
