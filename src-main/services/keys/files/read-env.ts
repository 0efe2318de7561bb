/**
 * Reads a .env file by the rules that shells, Docker and dotenv share: quotes are removed, and so are comments that
 * follow whitespace. dotenv itself reports no line numbers and silently skips what it cannot read.
 */
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { type ParsedEntry, textEntry } from './entry.ts';
import { endOfString } from './json-text.ts';
import { MAX_PIECE_CHARS, MAX_QUOTED_LINES } from './limits.ts';
import { type Line, linesOf } from './lines.ts';
import { ParseError, pieceTooLarge } from './parse-error.ts';

/** In an export, this line precedes the variable of a key that can expire. */
export const LEASED_COMMENT = '# The next key has a lease.';
const ASSIGNMENT = /^\s*(?:export\s+)?([^\s=#][^\s=]*)\s*=/;
/** How a shell writes an apostrophe inside single quotes. */
const APOSTROPHE = /^(?:\\'|"'")'/;

export function* readEnv(text: Iterable<string>): Generator<ParsedEntry & { isMultiline?: true }> {
  const source = linesOf(text);
  /** Lines that were read for an invalid value and are read again as assignments, the next one last. */
  const unread: Line[] = [];
  const next = (): Line | undefined => unread.pop() ?? source.next().value ?? undefined;
  let leasedLine = 0;
  for (let one = next(); one !== undefined; one = next()) {
    const { line } = one;
    if (one.text.trim() === LEASED_COMMENT) leasedLine = line + 1;
    const mark = line === leasedLine && { isLeased: true };
    const [start, name] = ASSIGNMENT.exec(one.text) ?? [];
    if (start === undefined || name === undefined) {
      if (!/^\s*(?:#|$)/.test(one.text))
        yield { line, message: keysMessage('assignmentExpected').text };
      continue;
    }
    const rest = one.text.slice(start.length);
    if (!/^\s*["'`]/.test(rest)) {
      const comment = rest.search(/\s#/);
      const unquoted = rest.slice(0, comment < 0 ? undefined : comment).trim();
      yield { ...textEntry(line, name, unquoted), ...mark };
      continue;
    }
    const taken: Line[] = [];
    const value = readQuoted(rest.trimStart(), line, () => {
      if (taken.length === MAX_QUOTED_LINES)
        throw new ParseError(line, importsMessage('quoteTooLong', { max: MAX_QUOTED_LINES }).text);
      const more = next();
      if (more !== undefined) taken.push(more);
      return more?.text;
    });
    if (typeof value === 'string') {
      yield {
        ...textEntry(line, name, value),
        ...mark,
        ...(taken.length > 0 && { isMultiline: true }),
      };
    } else {
      yield { line, message: value.message };
      for (const again of taken.reverse()) unread.push(again);
    }
  }
}

/** `first` starts with the opening quote. `nextLine` is called while the quote is open. */
function readQuoted(
  first: string,
  line: number,
  nextLine: () => string | undefined,
): string | { message: string } {
  const mark = first.charAt(0);
  let value = '';
  for (let rest: string | undefined = first.slice(1); rest !== undefined;) {
    const closing: number = mark === '"' ? endOfString(`"${rest}`, 0) - 2 : rest.indexOf(mark);
    if (closing < 0) {
      value += `${rest}\n`;
      if (value.length > MAX_PIECE_CHARS) throw pieceTooLarge(line);
      rest = nextLine();
      continue;
    }
    value += rest.slice(0, closing);
    const after: string = rest.slice(closing + 1);
    const apostrophe = mark === "'" ? APOSTROPHE.exec(after)?.[0] : undefined;
    if (apostrophe === undefined) {
      if (!/^(?:\s*$|\s+#)/.test(after)) return { message: importsMessage('afterQuote').text };
      return mark === '"' ? unescaped(value) : value;
    }
    value += "'";
    rest = after.slice(apostrophe.length);
  }
  return { message: keysMessage('unclosedQuote').text };
}

/** dotenv expands \n and \r, and shells the rest. Both keep other backslashes, as in "C:\temp". */
function unescaped(text: string): string {
  const special: Record<string, string> = { n: '\n', r: '\r', '\n': '' };
  return text.replace(/\\(["\\$`nr\n])/g, (_, char: string) => special[char] ?? char);
}
