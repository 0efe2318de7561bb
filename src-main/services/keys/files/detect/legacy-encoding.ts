/** Finds the encoding of a file that is not Unicode, by rating the words that each encoding makes of its bytes. */
import { isUtf8 } from 'node:buffer';
import type { ImportEncoding } from '#contract/keys/file-formats.ts';
import { BALTIC, CENTRAL, TURKISH, WESTERN } from './latin-spelling.ts';
import * as writing from './plausibility.ts';

type LegacyEncoding = Exclude<ImportEncoding, 'utf-8'>;

interface Decoding extends writing.Rating {
  encoding: ImportEncoding;
  text: string;
}

/** Of two encodings with the same rating, the earlier one is preferred. */
const RATERS: Readonly<Record<LegacyEncoding, writing.Rater>> = {
  'windows-1252': writing.latin(WESTERN, 0),
  'windows-1250': writing.latin(CENTRAL),
  'windows-1254': writing.latin(TURKISH),
  'windows-1257': writing.latin(BALTIC),
  'iso-8859-2': writing.latin(CENTRAL),
  'iso-8859-15': writing.latin(WESTERN, 0),
  macintosh: writing.latin(WESTERN, 0),
  gb18030: writing.GB,
  big5: writing.BIG5,
  shift_jis: writing.JIS,
  'euc-jp': writing.JIS,
  'euc-kr': writing.HANGUL,
  'windows-1251': writing.CYRILLIC,
  'koi8-r': writing.CYRILLIC,
  ibm866: writing.CYRILLIC,
  'windows-1253': writing.GREEK,
  'windows-1255': writing.HEBREW,
  'windows-1256': writing.ARABIC,
  'windows-874': writing.THAI,
};

/** The lead over every other decoding that makes an encoding certain. One letter cannot provide it. */
const CLEAR_LEAD_BITS = 10;
/** The share of bytes that may be misfits, such as foreign names and rare characters. */
const MAX_MISFITS = 0.15;
const MAX_WESTERN_MISFITS = 0.25;
const MAX_CANDIDATES = 5;

const SAMPLE_WORDS = 1_000;
/** Once the sample is full, a word is added only for a byte that has been seen less often than this. */
const RARE_BYTE = 4;
/** A word, with the bytes that may follow the first byte of a character in any encoding. */
const WORD = /[0-9@-~]{0,24}[\x80-\xff][0-9@-~\x80-\xff]{0,200}/g;
const TYPICAL_UTF8 = /[\xc2\xc3][\x80-\xbf]|\xe2[\x80-\x84][\x80-\xbf]/;

/** A word as it was read, and as it is in the encodings that fit equally well. */
export interface EncodingAmbiguity {
  word: string;
  others: string;
}

export interface EncodingCandidates {
  /** The likeliest first. Empty for binary data and for damaged UTF-8. */
  encodings: ImportEncoding[];
  /** Whether the evidence suffices to use the first one. */
  isClear: boolean;
  /** Set if Windows-1252 is used only because it is the most common. */
  ambiguity?: EncodingAmbiguity | undefined;
}

/** `decodes` returns whether the whole file is valid in an encoding. */
export function legacyEncodings(
  pieces: Iterable<Uint8Array>,
  decodes: (encoding: ImportEncoding) => boolean,
): EncodingCandidates {
  const words = sampleOf(pieces);
  const size = highBytes(words);
  const unicode = words.filter((word) => isUtf8(Buffer.from(word, 'latin1')));
  if (highBytes(unicode) * 2 >= size) return { encodings: [], isClear: false };
  const ratings = rate(Buffer.from(`${words.join('\n')}\n`, 'latin1'));
  const best = ratings.find(({ encoding }) => decodes(encoding));
  if (best === undefined) return { encodings: [], isClear: false };
  const others = ratings.slice(ratings.indexOf(best) + 1);
  const lead = (others[0]?.bits ?? Number.POSITIVE_INFINITY) - best.bits;
  // Western text needs no lead. Much of it is also a possible word elsewhere, but it is by far the most common.
  const isWestern = best.encoding === 'windows-1252';
  const isClear = isWestern
    ? best.misfits <= size * MAX_WESTERN_MISFITS
    : best.misfits <= size * MAX_MISFITS && lead >= CLEAR_LEAD_BITS;
  const isMixed = unicode.some((word) => isMixedIn(best.text, word));
  if (isClear && !isMixed) {
    const rivals = others.filter(({ bits, encoding }) => bits <= best.bits && decodes(encoding));
    return { encodings: [best.encoding], isClear: true, ambiguity: ambiguityOf(best, rivals) };
  }
  const likely = others.slice(0, MAX_CANDIDATES - 1).map(({ encoding }) => encoding);
  return { encodings: [best.encoding, ...likely.filter(decodes)], isClear: false };
}

function ambiguityOf(best: Decoding, rivals: readonly Decoding[]): EncodingAmbiguity | undefined {
  const words = best.text.split('\n');
  const texts = rivals.map(({ text }) => text.split('\n'));
  const at = words.findIndex((word, i) => texts.some((other) => other[i] !== word));
  const others = rivals.flatMap(({ encoding }, i) =>
    texts[i]?.[at] === words[at] ? [] : `"${texts[i]?.[at]}" (${encoding})`,
  );
  return at === -1 ? undefined : { word: words[at] ?? '', others: others.join(', ') };
}

/** Returns whether a word in UTF-8 has become two or three Latin characters for each of its own. */
function isMixedIn(text: string, word: string): boolean {
  return TYPICAL_UTF8.test(word) && /[ÂÃĂâ][^\0-\x7f]/.test(text);
}

/** Returns the different decodings of the sample, the likeliest first. */
function rate(sample: Buffer): Decoding[] {
  const all = Object.entries(RATERS).map(([name, rater]) => {
    // Without `stream`, some versions of Node.js decode Windows-1252 as Latin-1.
    const text = new TextDecoder(name).decode(sample, { stream: true });
    const { bits, misfits } = rater(text);
    return { encoding: name as ImportEncoding, text, bits, misfits };
  });
  all.sort((a, b) => a.bits - b.bits);
  return all.filter((one, i) => all.findIndex(({ text }) => text === one.text) === i);
}

/** Returns distinct words with bytes outside ASCII, as Latin-1. Binary data has none. */
function sampleOf(pieces: Iterable<Uint8Array>): string[] {
  const words = new Set<string>();
  const seen = new Uint32Array(256);
  const add = (text: string) => {
    for (const [word] of /[\x80-\xff]/.test(text) ? text.matchAll(WORD) : []) {
      if (words.has(word)) continue;
      const bytes = Buffer.from(word, 'latin1').filter((byte) => byte > 0x7f);
      if (words.size >= SAMPLE_WORDS && bytes.every((byte) => (seen[byte] ?? 0) >= RARE_BYTE))
        continue;
      words.add(word);
      for (const byte of bytes) seen[byte] = (seen[byte] ?? 0) + 1;
    }
  };
  let partial = '';
  for (const piece of pieces) {
    if (piece.includes(0)) return [];
    const text = partial + Buffer.from(piece).toString('latin1');
    const end = text.lastIndexOf('\n') + 1 || text.length;
    add(text.slice(0, end));
    partial = text.slice(end);
  }
  add(partial);
  return [...words];
}

function highBytes(words: readonly string[]): number {
  return words.join('').replace(/[\0-\x7f]/g, '').length;
}
