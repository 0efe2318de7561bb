/** Reads line-based formats: `NAME=value` in .env and .properties files, and etcdctl's plain output. */

import { keysMessage } from '../../../messages/keys.ts';
import { type ParsedEntry, textEntry } from './entry.ts';
import { endOfString } from './json-text.ts';
import { countBreaks, type Line, linesOf } from './text.ts';

const ENV_ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/**
 * Reads a .env file by the rules that shells, Docker and dotenv share: quotes are removed, and so are comments that
 * follow whitespace.
 */
export function* readEnv(text: Iterable<string>): Generator<ParsedEntry> {
  const all = [...text].join('').replaceAll('\r\n', '\n');
  for (let at = 0, line = 1; at < all.length; ) {
    const end = endOfLine(all, at);
    const one = all.slice(at, end);
    const found = /^\s*(?:export\s+)?([^\s=]+)\s*=\s*/.exec(one);
    const valueAt = at + (found?.[0].length ?? 0);
    const closing = /["'`]/.test(all[valueAt] ?? '') ? closingMark(all, valueAt) : null;
    const next = endOfLine(all, Math.max(at, closing ?? at));
    if (found !== null && closing !== -1) {
      const value =
        closing === null ? unquoted(all.slice(valueAt, end)) : quoted(all, valueAt, closing);
      yield textEntry(line, found[1] ?? '', value);
    } else if (!/^\s*(?:#|$)/.test(one)) {
      const what =
        found === null ? keysMessage('assignmentExpected').text : keysMessage('unclosedQuote').text;
      yield { line, message: what };
    }
    line += countBreaks(all.slice(at, next + 1));
    at = next + 1;
  }
}

function endOfLine(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end === -1 ? text.length : end;
}

function closingMark(text: string, from: number): number {
  if (text[from] !== '"') return text.indexOf(text[from] ?? '', from + 1);
  return Math.max(-1, endOfString(text, from) - 1);
}

function unquoted(text: string): string {
  return text.replace(/(?:^|\s+)#.*$/, '').trimEnd();
}

function quoted(text: string, from: number, closing: number): string {
  const value = text.slice(from + 1, closing);
  if (text[from] !== '"') return value;
  return value.replace(/\\(.)/gs, (all, char) => {
    return ENV_ESCAPES[char] ?? (/["\\$`\n]/.test(char) ? char : all);
  });
}

/** Reads Java properties: `=`, `:` or whitespace ends the name, and a trailing backslash continues the line. */
export function* readProperties(text: Iterable<string>): Generator<ParsedEntry> {
  let partial: Line | null = null;
  for (const { line, text: one } of linesOf(text)) {
    if (partial === null && /^\s*(?:[#!]|$)/.test(one)) continue;
    const all: string = (partial?.text ?? '') + one.trimStart();
    const isOpen = (/\\*$/.exec(all)?.[0].length ?? 0) % 2 === 1;
    const entry: Line = { line: partial?.line ?? line, text: isOpen ? all.slice(0, -1) : all };
    partial = isOpen ? entry : null;
    if (!isOpen) yield propertyOf(entry);
  }
  if (partial !== null) yield propertyOf(partial);
}

function propertyOf({ line, text }: Line): ParsedEntry {
  const [, name = '', value = ''] = /^((?:[^\\\s=:]|\\.)*)\s*[=:]?\s*(.*)$/s.exec(text) ?? [];
  const plain = (part: string) =>
    part.replace(/\\(?:u([0-9a-fA-F]{4})|(.))/g, (_, hex, char) => {
      if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
      return char === 'f' ? '\f' : (ENV_ESCAPES[char] ?? char);
    });
  return textEntry(line, plain(name), plain(value));
}

/**
 * Reads keys and values on alternating lines. A multi-line value would shift everything after it, so reading stops at
 * the first implausible key: one that is out of order, or lacks the leading slash of the previous key.
 */
export function* readAlternating(text: Iterable<string>): Generator<ParsedEntry> {
  let key: Line | null = null;
  let last: Buffer | null = null;
  for (const one of linesOf(text)) {
    if (key !== null) {
      yield textEntry(key.line, key.text, one.text);
      last = Buffer.from(key.text);
      key = null;
      continue;
    }
    const isKey = last === null || followsKey(one.text, last);
    if (!isKey || one.text === '') {
      yield { line: one.line, message: keysMessage('keyExpected').text };
      return;
    }
    key = one;
  }
  if (key !== null) yield { line: key.line, message: keysMessage('valueMissing').text };
}

function followsKey(key: string, last: Buffer): boolean {
  return Buffer.compare(last, Buffer.from(key)) < 0 && (last[0] !== 0x2f || key.startsWith('/'));
}
