/** Wraps prose at words, at a terminal's width. A command stays on one line, because a pasted line break would run a part of it. */

import { widthOf } from './table.ts';
import { columnsOf } from './terminal.ts';

/** A narrower terminal would have a line for each word. */
export const MIN_COLUMNS = 20;
/** Matches a word with the spaces after it. Quoted text is one word, and an apostrophe is no quote. */
const WORD = /(?:"[^"]*"|(?<!\p{L})'[^']*'|\S)+ */gu;
/** The programs that messages name. Raftdeck may also be started by its path, or by that of Node.js. */
const PROGRAM =
  /^(?:raftdeck|etcdctl|etcdutl|kubectl|helm|npm|npx|sudo|systemctl|chmod|openssl|&|.*[\\/](?:[Rr]aftdeck|node)(?:\.exe|\.cmd)?['"]?) /;
/** A command that is named within a sentence, such as `raftdeck connections edit NAME`, has at least these words. */
const MIN_COMMAND_WORDS = 4;
/** Matches the start of a line of help that has a description in a second column. */
const TERM = /^ +\S.*? {2,}/;
const DESCRIPTION_INDENT = '      ';

/** Returns the lines of a text that has no line breaks. Only a single word or a command can be wider than `columns`. */
export function wrapWords(text: string, columns: number): string[] {
  if (columns < MIN_COLUMNS || widthOf(text) <= columns) return [text];
  const lines: string[] = [];
  let line = '';
  for (const part of unbreakableParts(text)) {
    if (line !== '' && widthOf(line + part.trimEnd()) > columns) {
      lines.push(line.trimEnd());
      line = '';
    }
    line += part;
  }
  return [...lines, line];
}

function unbreakableParts(text: string): string[] {
  const words: string[] = text.match(WORD) ?? [];
  const parts: string[] = [];
  while (words.length > 0) {
    parts.push(words.splice(0, countCommandWords(words, parts.at(-1)) || 1).join(''));
  }
  return parts;
}

/** Returns 0 unless the words start with a command. In doubt, it includes too many. */
function countCommandWords(words: readonly string[], previous = ': '): number {
  const isProgram = PROGRAM.test(words.find((word) => !/^[A-Z_]+=/.test(word)) ?? '');
  if (!isProgram && !/^run: /i.test(previous)) return 0;
  const endsClause = (word: string, i: number) =>
    word.endsWith('; ') || (/\w\. $/.test(word) && /^[A-Z][a-z]* /.test(words[i + 1] ?? ''));
  const clause = words.slice(0, words.findIndex(endsClause) + 1 || undefined);
  if (previous.endsWith(': ')) return clause.length;
  const throughLastFlag = clause.findLastIndex((word) => word.startsWith('-')) + 2;
  return Math.min(clause.length, Math.max(MIN_COMMAND_WORDS, throughLastFlag));
}

/** Wraps a line of prose, and repeats its indentation. */
export function wrapIndented(line: string, columns: number): string {
  const text = line.trimStart();
  const indent = line.slice(0, line.length - text.length);
  return indent + wrapWords(text, columns - indent.length).join(`\n${indent}`);
}

/** Wraps the sentences of a message. Indented lines are items or commands, and stay as they are, as do tables and JSON. */
export function wrapProse(text: string, stream: NodeJS.WriteStream): string {
  const columns = columnsOf(stream);
  if (!Number.isFinite(columns)) return text;
  const isProse = (line: string) => !/^[\s{]| {2}/.test(line);
  const lines = text.split('\n');
  return lines.flatMap((line) => (isProse(line) ? wrapWords(line, columns) : line)).join('\n');
}

/** Wraps the text that follows the options of a help. Its paragraphs already have line breaks, for a pipe. */
export function wrapHelp(text: string, stream: NodeJS.WriteStream): string {
  const columns = columnsOf(stream);
  const fits = (lines: string) => lines.split('\n').every((line) => widthOf(line) <= columns);
  return text
    .replace(/^\S.*(?:\n\S.*)*/gm, (paragraph) =>
      fits(paragraph) ? paragraph : wrapIndented(paragraph.replaceAll('\n', ' '), columns),
    )
    .replace(/^ .*/gm, (line) => (fits(line) ? line : wrapDescription(line, columns)));
}

/** Wraps a description within its column, or below its term if that is long. An example without one stays as it is. */
function wrapDescription(line: string, columns: number): string {
  const [term] = TERM.exec(line) ?? [];
  if (term === undefined) return line;
  const description = line.slice(term.length);
  if (term.length > columns / 2) {
    return `${term.trimEnd()}\n${wrapIndented(DESCRIPTION_INDENT + description, columns)}`;
  }
  return term + wrapIndented(' '.repeat(term.length) + description, columns).trimStart();
}
