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
const NAME = /^[\p{L}_][\p{L}\p{N}_.:@ -]*$/u;
const TEXT = /^(?:[^\p{C}\ufffd]|\s){4}(?:[^\p{C}\ufffd]|\s)*\ufffd?$/u;
/** Shorter hexadecimal IDs often decode to a name by chance. */
const MIN_NAME_CHARS = 4;

export function judgeWorkbench(file: TextFile): WorkbenchVerdict {
  if (!LINES.test(file.head) && !LIST.test(file.head)) return 'no';
  let faultCount = 0;
  const pairs = firstPairs(readWorkbench(file), () => faultCount++);
  const hasNames = isMost(pairs, isClearName);
  // This is a damaged export, or a dump in which some values are numbers with an odd count of digits.
  if (faultCount > 0) return hasNames && faultCount <= pairs.length ? 'unclear' : 'no';
  if (pairs.length === 0) return 'no';
  if (hasNames) return 'yes';
  const hasText = isMost(pairs, ({ value }) => TEXT.test(value) && !isDecimal(value));
  return hasText || pairs.every(({ key }) => NAME.test(key)) ? 'unclear' : 'possible';
}

function isClearName({ key }: Pair): boolean {
  return PATH.test(key) || (NAME.test(key) && key.length >= MIN_NAME_CHARS && !isDecimal(key));
}

/** Returns whether the text's hexadecimal form is also a decimal number. Many numbers decode to letters. */
function isDecimal(text: string): boolean {
  return /^\d*$/.test(Buffer.from(text).toString('hex'));
}
