/** Interprets the text of the search box. */
import { hasFieldTerm } from '#common/changes/typed-words.ts';
import { percentDecoded } from '#common/keys/percent-escapes.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { displayText, typedBytes } from '#lib/bytes.ts';
import type { Span } from '#lib/text/key-parts.ts';
import { parseSearchWords } from '#lib/text/search-words.ts';
import { encodedSpan, wholeEscapes } from '#lib/text/url-names.ts';
import { type Listed, parseListed } from '../list/listed.ts';

export interface QueryOptions {
  isRegex: boolean;
  inValues: boolean;
}

export interface Query extends QueryOptions {
  text: string;
  /** The text as a prefix or range. These keys are listed without a scan. */
  listed: Listed;
  /** The words that must all match, or one pattern. Empty if the text is blank or a range. */
  terms: readonly string[];
  /** A first word that ends with the separator, and the terms after it. It limits the search if it has keys. */
  within: { folder: string; terms: readonly string[] } | null;
  /** Whether the entire text is one word that ends with the separator. */
  isFolder: boolean;
}

export function parseQuery(text: string, options: QueryOptions, separator: string): Query {
  const isRegex = options.isRegex && text !== '';
  // The string of a field may contain the dots of a range.
  const listed = isRegex || hasFieldTerm(text) ? { prefix: typedBytes(text) } : parseListed(text);
  const query = { ...options, isRegex, text, listed, within: null, isFolder: false };
  if (listed.rangeEnd !== undefined) return { ...query, terms: [] };
  const termsOf = (part: string) => (isRegex ? [part] : parseSearchWords(part));
  const [, first = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(text) ?? [];
  const terms = termsOf(text);
  if (!first.endsWith(separator)) return { ...query, terms };
  if (rest === '' && first === text) return { ...query, terms, isFolder: !isRegex };
  const after = rest === '' ? [] : termsOf(rest);
  return { ...query, terms, within: { folder: first, terms: after } };
}

/** Returns the prefix in a text that was typed as for etcdctl or a shell, such as `get /app/ --prefix` or `/app/*`. */
export function meantPrefix({ text, isRegex }: Query): string | null {
  const words = text
    .trim()
    .replace(/^(?:etcdctl\s+)?get\s+/, '')
    .split(/\s+/);
  const [word, ...others] = words.filter((one) => !/^--(?:prefix|keys-only)(?:=true)?$/.test(one));
  if (isRegex || word === undefined || others.length > 0 || hasFieldTerm(text)) return null;
  const prefix = word.replace(/^(["'])(.*)\1$/, '$2').replace(/\*$/, '');
  return prefix === '' || prefix === text.trim() || prefix.includes('*') ? null : prefix;
}

/** Returns the regular expression for a word with wildcards, such as `*leader*`, unless that is only a prefix. */
export function meantPattern({ text, isRegex }: Query): string | null {
  const word = text.trim().replace(/^(["'])(.*)\1$/, '$2');
  if (isRegex || hasFieldTerm(text) || /\s/.test(word) || !/\*[^*]/.test(word)) return null;
  // The user has written a regular expression, but has not turned Regex on.
  if (word.includes('.*')) return word;
  const parts = word.split(/\*+/).map((part) => part.replace(/[\\^$.+?()[\]{}|]/g, '\\$&'));
  return `^${parts.join('.*')}$`.replace(/^\^\.\*|\.\*\$$/g, '');
}

/** Case is ignored, except in a pattern with a capital letter that is not part of an escape. */
export function foldsCase({ isRegex }: QueryOptions, terms: readonly string[]): boolean {
  return !isRegex || !/\p{Lu}/u.test(terms.join('').replace(/\\[pP]\{\w*\}|\\./g, ''));
}

/** Locates a match that the main process found. A user's pattern never runs here, because it may not finish. */
export function matchSpans(shown: string, found: TextMatch | null): Span[] {
  if (found === null) return [];
  const find = (text: string): Span | null => {
    const at = text.indexOf(found.before + found.match);
    const from = at + found.before.length;
    return at < 0 ? null : [from, from + found.match.length];
  };
  const inStored = find(shown);
  if (inStored !== null) return [wholeEscapes(shown, ...inStored)];
  const inDecoded = find(percentDecoded(shown));
  return inDecoded === null ? [] : [encodedSpan(shown, ...inDecoded)];
}

/** The context before a match is short, so that the match stays visible in a narrow column. */
const EXCERPT_LEAD_CHARS = 14;

/** Returns a match with its context on one line, and with invisible characters escaped. */
export function excerptOf({ before, match, after }: TextMatch): TextMatch {
  const oneLine = (text: string) => text.replace(/[ \t\r\n]+/g, ' ');
  const lead = [...oneLine(before).trimStart()];
  const isLong = lead.length > EXCERPT_LEAD_CHARS;
  return {
    before: (isLong ? '…' : '') + displayText(lead.slice(-EXCERPT_LEAD_CHARS).join('')),
    match: displayText(oneLine(match)),
    after: displayText(oneLine(after)),
  };
}
