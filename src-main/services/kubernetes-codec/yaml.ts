// Prints YAML as kubectl does. No YAML library for JavaScript has the same key order, quoting and line folding.
import type { Json, JsonObject } from './json.ts';
import { formatNumber, formatString, isSimpleKey } from './yaml-scalars.ts';

const FOLD_COLUMN = 80;

/** Pass `fold: false` for text that is searched, so that no phrase is split across lines. */
export function toYaml(value: Json, { fold = true }: { fold?: boolean } = {}): string {
  const width = fold ? FOLD_COLUMN : Number.POSITIVE_INFINITY;
  const lines: string[] = [];

  /** Writes a value after `head`, which is the start of its first line. Further lines are indented by `indent`. */
  function write(item: Json, head: string, indent: number): void {
    if (!hasEntries(item)) {
      lines.push(head + formatScalar(item, { column: head.length, indent: indent || 2, width }));
      return;
    }
    const margin = ' '.repeat(indent);
    if (Array.isArray(item)) {
      for (const [i, child] of item.entries()) {
        write(child, `${i === 0 ? head : margin}- `, indent + 2);
      }
      return;
    }
    for (const [i, name] of Object.keys(item).sort(compareKeys).entries()) {
      writeEntry(name, item[name] as Json, i === 0 ? head : margin, indent);
    }
  }

  function writeEntry(name: string, item: Json, head: string, indent: number): void {
    if (!isSimpleKey(name)) {
      write(name, `${head}? `, indent + 2);
      write(item, `${' '.repeat(indent)}: `, indent + 2);
      return;
    }
    const key = `${head}${formatString(name, null)}:`;
    if (hasEntries(item)) {
      // A list is not indented below its key.
      const inner = Array.isArray(item) ? indent : indent + 2;
      lines.push(key);
      write(item, ' '.repeat(inner), inner);
    } else write(item, `${key} `, indent + 2);
  }

  write(value, '', 0);
  return `${lines.join('\n')}\n`;
}

function hasEntries(value: Json): value is Json[] | JsonObject {
  if (typeof value !== 'object' || value === null) return false;
  return (Array.isArray(value) ? value : Object.keys(value)).length > 0;
}

function formatScalar(value: Json, position: Parameters<typeof formatString>[1]): string {
  if (typeof value === 'string') return formatString(value, position);
  if (typeof value === 'number') return formatNumber(value);
  if (typeof value !== 'object' || value === null) return String(value);
  return Array.isArray(value) ? '[]' : '{}';
}

const LETTER = /\p{L}/u;
const isDigit = (character = ''): boolean => character >= '0' && character <= '9';

/** Orders keys naturally: letters after all other characters, and runs of digits by their value. */
function compareKeys(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  const [left, right] = [a[at], b[at]];
  if (left === undefined || right === undefined) return a.length - b.length;
  const byCode = left < right ? -1 : 1;
  const [isLeftLetter, isRightLetter] = [LETTER.test(left), LETTER.test(right)];
  if (isLeftLetter && isRightLetter) return byCode;
  if (isLeftLetter || isRightLetter) return isLeftLetter ? 1 : -1;
  // A zero is significant if the digits that both keys share are not all zeros.
  let lead = '0';
  for (let i = at - 1; isDigit(a[i]); i--) if (a[i] !== '0') lead = '1';
  if (left !== '0' && right !== '0') lead = '0';
  const [x = '', y = ''] = [a, b].map((key) => /^\d*/.exec(key.slice(at))?.[0]);
  return Number(lead + x) - Number(lead + y) || x.length - y.length || byCode;
}
