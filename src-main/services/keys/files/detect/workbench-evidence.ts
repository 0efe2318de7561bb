/** Distinguishes an export of etcd-workbench from an etcdctl dump or a table in which everything is hexadecimal. */
import { readWorkbench } from '../read-workbench.ts';
import type { TextFile } from '../text.ts';
import { firstPairs, isMost, type Pair } from './evidence.ts';

/** `possible`: nothing but the syntax fits. `unclear`: the user must choose. */
export type WorkbenchVerdict = 'no' | 'possible' | 'unclear' | 'yes';

/** The desktop app writes upper case, and the web version lower case. */
const LINES = /^[\dA-F\s]+$/;
const LIST = /^\s*[\da-f]+,[\da-f,;]*\s*$/;
const EXTENSION = /\.ewkv(\.gz)?$/i;
const ENCODED = /^(?:[\da-f]{2})+$/i;
const DIGITS = /^[\da-f]+$/i;
const PATH = /^[\p{L}\p{N}_.-]*\/[\p{L}\p{N}_./-]/u;
const FOLDER = /^[\w./-]*\//;
const NAME = /^[\p{L}_/][\p{L}\p{N}_/.:@ -]*$/u;
/** A sample of a long value may end in the middle of a character. */
const BINARY = /[^\P{C}\s]|\ufffd.|^.{0,60}\ufffd/su;
/** The characters that are common in keys and values, and rare in random bytes. */
const COMMON = /[\p{Ll}\p{Lo}\d/.]/gu;
/** Also has the characters of names such as DB_HOST, which are together less rare. */
const WORD = /[\w./-]/g;
/** Random digits decode to this much text about once in 10,000 times. */
const UNLIKELY_BITS = 14;
/** Random digits practically never decode to this much text. */
const CERTAIN_BITS = 28;

/**
 * Returns whether a file has etcd-workbench's extension and could be its export, even a damaged one. Without the name, an
 * export of a few short keys is indistinguishable from a dump of numbers.
 */
export function isNamedExport(file: TextFile, fileName = ''): boolean {
  if (!EXTENSION.test(fileName)) return false;
  const lines = file.head.trim().split(/\s*[\r\n]\s*/);
  // The web version writes all entries in one line.
  const fields = lines.length > 1 ? lines : file.head.trim().split(/[,;]+/);
  const [first = ''] = fields;
  if (ENCODED.test(first) && NAME.test(Buffer.from(first, 'hex').toString())) return true;
  // The head, like a truncated file, may end in the middle of a byte.
  const last = fields.length - 1;
  const encoded = fields.filter((field, at) => (at === last ? DIGITS : ENCODED).test(field));
  return encoded.length > fields.filter((field) => field !== '').length / 2;
}

/** Without evidence that chance cannot explain, a file keeps its reading as text, on which scripts rely. */
export function judgeWorkbench(file: TextFile): WorkbenchVerdict {
  if (!LINES.test(file.head) && !LIST.test(file.head)) return 'no';
  let faultCount = 0;
  const pairs = firstPairs(readWorkbench(file), () => faultCount++);
  const isText = pairs.every(({ key, value }) => !BINARY.test(key) && !BINARY.test(value));
  const bits = pairs.reduce((sum, pair) => sum + bitsOf(pair), 0);
  const hasPaths = isMost(pairs, ({ key }) => PATH.test(key));
  const hasClearNames = isMost(
    pairs,
    ({ key }) => NAME.test(key) && textBits(key) >= UNLIKELY_BITS,
  );
  // Consecutive numbers, such as ports, can all decode to letters.
  const hasEvidence = /[a-f]/i.test(file.head) && bits >= UNLIKELY_BITS;
  const hasNames = hasEvidence && (hasPaths || hasClearNames);
  // This is a damaged export, or a dump in which some values are numbers with an odd count of digits.
  if (faultCount > 0) return hasNames && faultCount <= pairs.length ? 'unclear' : 'no';
  if (pairs.length === 0) return 'no';
  if (hasNames || (isText && isMost(pairs, ({ key }) => /^\/[\w./-]+$/.test(key)))) return 'yes';
  if (!hasEvidence) return 'possible';
  if (isText && bits >= CERTAIN_BITS && isMost(pairs, ({ key }) => NAME.test(key))) return 'yes';
  return isText || isMost(pairs, (pair) => bitsOf(pair) >= UNLIKELY_BITS) ? 'unclear' : 'possible';
}

function bitsOf({ key, value }: Pair): number {
  return keyBits(key) + textBits(value);
}

/** A key that ends in a binary ID counts by its folder, unless that is short enough to be chance. */
function keyBits(key: string): number {
  if (!BINARY.test(key)) return textBits(key);
  const bits = textBits(FOLDER.exec(key)?.[0] ?? '');
  return bits >= UNLIKELY_BITS ? bits : 0;
}

/** Returns about -log2 of the chance that random digits decode to such text. Decimal digits do so more often. */
function textBits(text: string): number {
  if (BINARY.test(text)) return 0;
  const wasDecimal = /^\d*$/.test(Buffer.from(text).toString('hex'));
  const bytes = (pattern: RegExp) => Buffer.byteLength(text.match(pattern)?.join('') ?? '');
  const wordBits = wasDecimal ? 1 : 2;
  return Math.max(bytes(WORD) * wordBits, bytes(COMMON) * (wordBits + 1));
}
