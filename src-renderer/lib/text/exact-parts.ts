import { percentEscapes } from '#common/keys/percent-escapes.ts';
import { displayText, typedBytes, utf8Decode } from '../bytes.ts';

export interface ExactPart {
  text: string;
  /** The visible marker for invisible text, or null for ordinary text. */
  mark: string | null;
  /** The text consists of percent escapes, and the marker is their meaning. */
  isEncoded?: true;
}

const BACKSLASH = '\\x5c';
const ESCAPES = String.raw`\\x5c|(?:\\x(?!5c)[0-9a-f]{2})+`;
const SHORT: Readonly<Record<string, string>> = { '\\x0a': '\\n', '\\x09': '\\t', '\\x0d': '\\r' };
/** Without the lookbehind, a long run of spaces in the middle of a line would take quadratic time. */
const TRAILING = '(?<![ \u3000])[ \u3000]+$';
const LINE = new RegExp(`${ESCAPES}|^[ \u3000]+|${TRAILING}|[ \u3000]{2,}`, 'g');
/** In multi-line text only trailing spaces are marked, because other spaces are layout. */
const LINES = new RegExp(`${ESCAPES}|${TRAILING}`, 'gm');

/** Splits a range of `displayBytes` output into ordinary and marked parts. An escape is never cut in two. */
export function exactParts(shown: string, from = 0, to = shown.length): ExactPart[] {
  return partsOf(shown, LINE, from, to);
}

/** Like `exactParts`, but also marks the percent escapes of a key. A range gets the escapes that start in it. */
export function exactKeyParts(shown: string, from = 0, to = shown.length): ExactPart[] {
  const parts: ExactPart[] = [];
  let at = from;
  for (const one of percentEscapes(shown)) {
    if (one.from >= to) break;
    if (one.from >= from) {
      if (at < one.from) parts.push(...exactParts(shown, at, one.from));
      const previous = parts.at(-1)?.isEncoded ? parts.pop() : undefined;
      const text = (previous?.text ?? '') + shown.slice(one.from, one.to);
      // An underlined space would look like an underscore.
      const mark = (previous?.mark ?? '') + one.char.replace(' ', '·');
      parts.push({ text, mark, isEncoded: true });
    }
    at = Math.max(at, one.to);
  }
  return at < to ? [...parts, ...exactParts(shown, at, to)] : parts;
}

/** Like `exactParts`, but keeps line breaks and tabs. */
export function exactLines(text: string): ExactPart[] {
  const shown = text.replace(/[^\n\t]+/g, displayText);
  return partsOf(shown, LINES, 0, shown.length);
}

function partsOf(shown: string, odd: RegExp, from: number, to: number): ExactPart[] {
  const parts: ExactPart[] = [];
  // The fast path: most text has no marks, and lists render thousands of rows a second.
  if (shown.search(odd) < 0) return from < to ? [{ text: shown.slice(from, to), mark: null }] : [];
  let at = from;
  const plainUntil = (end: number) => {
    if (end > at) parts.push({ text: shown.slice(at, end), mark: null });
  };
  for (const { 0: found, index } of shown.matchAll(odd)) {
    if (index >= to) break;
    // Of a series of escapes, the range gets those that start in it.
    const step = found.startsWith('\\') ? BACKSLASH.length : 1;
    const offset = (edge: number) => Math.ceil(Math.max(0, edge - index) / step) * step;
    const inRange = found.slice(offset(from), offset(to));
    if (inRange !== '') {
      plainUntil(index);
      parts.push(partOf(inRange));
    }
    at = Math.max(at, index + found.length);
  }
  plainUntil(to);
  return parts;
}

function partOf(found: string): ExactPart {
  if (found === BACKSLASH) return { text: '\\', mark: null };
  if (!found.startsWith('\\')) return { text: found, mark: '·'.repeat(found.length) };
  // A string cannot hold invalid UTF-8, so such bytes are copied as escapes.
  const mark = found.replace(/\\x0[9ad]/g, (byte) => SHORT[byte] ?? byte);
  return { text: utf8Decode(typedBytes(found)) ?? found, mark };
}
