/** Distinguishes an export of etcd-workbench from an etcdctl dump or a table in which everything is hexadecimal. */
import { readWorkbench } from '../read-workbench.ts';
import type { TextFile } from '../text.ts';
import { firstPairs, isMost, type Pair } from './evidence.ts';

/** `possible`: nothing but the syntax fits. `unclear`: the user must choose. */
export type WorkbenchVerdict = 'no' | 'possible' | 'unclear' | 'yes';

/** The desktop app writes upper case, and the web version lower case. */
const LINES = /^[\dA-F\s]+$/;
const LIST = /^\s*[\da-f]+,[\da-f,;]*\s*$/;
const PATH = /^[\p{L}\p{N}_.-]*\/[\p{L}\p{N}_./-]/u;
const NAME = /^[\p{L}_][\p{L}\p{N}_.:@ -]{2,}$/u;
/** A sample of a value may end in the middle of a character. */
const BINARY = /[^\P{C}\s]|\ufffd./su;
/** Shorter hexadecimal IDs often decode to text by chance. */
const MIN_TEXT_CHARS = 4;
/** A single ID of up to ten digits can still decode to a name, or start like a path. */
const CLEAR_ONLY_KEY = /^(?:\/[\w./-]+$|[\p{L}\p{N}_/.:@ -]{6})/u;

export function judgeWorkbench(file: TextFile): WorkbenchVerdict {
  if (!LINES.test(file.head) && !LIST.test(file.head)) return 'no';
  let faultCount = 0;
  const pairs = firstPairs(readWorkbench(file), () => faultCount++);
  const hasNames = isMost(pairs, isClearName);
  // This is a damaged export, or a dump in which some values are numbers with an odd count of digits.
  if (faultCount > 0) return hasNames && faultCount <= pairs.length ? 'unclear' : 'no';
  if (pairs.length === 0) return 'no';
  const isEnough = pairs.length > 1 || CLEAR_ONLY_KEY.test(pairs[0]?.key ?? '');
  if (hasNames && isEnough) return 'yes';
  const hasText = isMost(pairs, ({ key, value }) => isClearText(key) || isClearText(value));
  const isReadable = pairs.every(({ key, value }) => NAME.test(key) && !BINARY.test(value));
  return hasText || isReadable || hasNames ? 'unclear' : 'possible';
}

function isClearName({ key }: Pair): boolean {
  return PATH.test(key) || (isClearText(key) && (key.startsWith('/') || NAME.test(key)));
}

/** Returns whether decoded bytes are text, and not just by chance. Many decimal numbers decode to letters. */
function isClearText(text: string): boolean {
  const wasDecimal = /^\d*$/.test(Buffer.from(text).toString('hex'));
  return !BINARY.test(text) && text.length >= MIN_TEXT_CHARS && !wasDecimal;
}
