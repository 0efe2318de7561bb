/**
 * Reads INI, Java's properties and `.env`, whose values have no types.
 *
 *     [db]
 *     host = "pg"      is read as a map `db` with the texts `"pg"` and `5432`.
 *     port: 5432
 *
 * The quotes stay, because the text does not reveal which program reads it: dotenv removes them, and Java keeps them.
 */
import { createNode, type Parsed, type ValueNode } from './tree.ts';

/** A line of a `.env` file. */
export const VARIABLE = /^(?:export +)?[A-Z][A-Z\d_]*=/m;
/** The groups are a variable and the comment after its value. */
const COMMENTED_VARIABLE =
  /^((?:export +)?[A-Z][A-Z\d_]*=(?:"[^"]*"|'[^']*'|[^\s"'#][^#]*(?<! ))) +(#.*)$/;
const SECTION = /^\[([^\]]+)\]\s*([#;].*)?$/;
/** The groups are the name and the value. */
const SETTING = /^(?:export +)?((?:[\p{L}\w.@/[\]-]|\\.){1,200})\s*(?:=(?!=)|:(?: |$))\s*(.*)$/su;
/** In a section, a name may have spaces, as in smb.conf, or no value, as in my.cnf. */
const SECTION_SETTING = /^([\w.-][\w .-]{0,200}(?==)|[\w.-]+$)=?\s*(.*)$/s;
/** A token in base64, whose padding is no assignment. */
const BASE64 = /^(?=.*[a-z])(?:[A-Za-z\d+/]{4})+[A-Za-z\d+/]{3}=$/;
/** The escapes that Java writes into a properties file. Two backslashes stay, because other formats keep them. */
const ESCAPE = /\\(?:u([\da-f]{4})|([:=#! ])|\\)/gi;
/** A single line with several assignments, such as a query string. Padding at its end is no assignment. */
const ASSIGNMENTS = /^[^=\n]*=[^=\n]*=+[^=\n][^\n]*$/;
/** A value that opens a quote and does not close it. The group is the quote. */
const OPEN_QUOTE = /^[^=]*=\s*(["'])(?!.*\1)/;

/** Throws if the text has another format. */
export function readSettings(text: string): Parsed {
  if (ASSIGNMENTS.test(text.trim())) throw new Error('the line has several assignments');
  const root = createNode('map', 1);
  const comments: ValueNode[] = [];
  const stored = text.split('\n');
  const lines = stored.map((line) => line.trim());
  const indentOf = (line: number) => stored[line - 1]?.search(/\S/) ?? 0;
  let section = root;
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1;
    const [, source = lines[at] ?? '', note] = COMMENTED_VARIABLE.exec(lines[at] ?? '') ?? [];
    if (note !== undefined) comments.push(createNode('text', line, note));
    lines[at] = source;
    const [, heading, remark] = SECTION.exec(source) ?? [];
    const comment = /^[#;!]/.test(source) ? source : remark;
    if (comment !== undefined) comments.push(createNode('text', line, comment));
    if (heading !== undefined) {
      section = { ...createNode('map', line), name: heading.trim() };
      root.children.push(section);
    } else if (source !== '' && comment === undefined) {
      if (section === root && source.endsWith(':') && indentOf(line + 1) > indentOf(line))
        throw new Error('the text is nested like YAML');
      at = findClosingQuote(lines, at);
      // A backslash continues a property on the next line, and so does more indentation in Python's INI.
      while (/(?<!\\)\\$/.test(lines[at] ?? '')) at++;
      while (section !== root && indentOf(at + 2) > indentOf(line) && isText(lines[at + 1])) at++;
      const joined = lines.slice(line - 1, at + 1).join('\n');
      const setting = readSetting(joined.replaceAll('\\\n', ''), line, section !== root);
      section.children.push({ ...setting, lastLine: at + 1 });
      section.lastLine = at + 1;
    }
  }
  for (const { children } of [root, ...root.children]) {
    if (new Set(children.map(({ name }) => name)).size < children.length)
      throw new Error('a name is repeated');
  }
  return { documents: [root], comments };
}

/** Returns the index of the line that ends a quoted value, which `.env` allows to have several. */
function findClosingQuote(lines: readonly string[], start: number): number {
  const [, quote] = OPEN_QUOTE.exec(lines[start] ?? '') ?? [];
  if (quote === undefined) return start;
  let end = start + 1;
  while (lines[end]?.includes(quote) === false) end++;
  const last = lines[end] ?? '';
  return last !== '' && last.indexOf(quote) === last.length - 1 ? end : start;
}

function isText(line = ''): boolean {
  return !/^[#;[]|^[\w .[\]-]+=(?!=)/.test(line);
}

function readSetting(source: string, line: number, isInSection: boolean): ValueNode {
  const match = SETTING.exec(source) ?? (isInSection ? SECTION_SETTING.exec(source) : null);
  const [, name, value = ''] = match ?? [];
  if (name === undefined || BASE64.test(source)) throw new Error('a line is no assignment');
  const node = createNode('text', line, /^["']/.test(value) ? value : unescapeProperty(value));
  return { ...node, name: unescapeProperty(name.trimEnd()) };
}

/**
 * Returns the lines in a normal form, without the order, line endings and spaces that the format's parsers ignore.
 * `readSettings` is more lenient, because it reads all three formats.
 */
export function normalizeSettings(text: string): string[] {
  const split = (all: string) => all.split(/\r?\n/).filter((line) => line.trim() !== '');
  const compact = (line: string) => line.replace(/[ \t]*([=:])[ \t]*/, '$1');
  const lines = split(text);
  // Between quotes, every line ending and empty line belongs to the value.
  if (lines.some((line) => OPEN_QUOTE.test(line))) return [text];
  if (!lines.some((line) => SECTION.test(line.trim()))) {
    // The first item keeps variables from being equal to properties.
    if (VARIABLE.test(text)) return ['.env', ...lines.sort()];
    const properties = split(text.replace(/(?<!\\)\\\r?\n[ \t]*/g, ''));
    return properties.map((line) => unescapeProperty(compact(line.trimStart()))).sort();
  }
  // In Python's INI, a line continues the last setting if it has more indentation.
  // An empty line before it then belongs to the value too.
  if (/\n\r?\n[ \t]+\S/.test(text)) return [text];
  let settingIndent = Infinity;
  const marked = lines.map((line, at) => {
    const [source, indent] = [line.trim(), line.search(/\S/)];
    if (/^[#;]/.test(source)) return source;
    if (indent > settingIndent) return `${compact(lines[at - 1]?.trim() ?? '')}\n${source}`;
    settingIndent = SECTION.test(source) ? Infinity : indent;
    return compact(source);
  });
  return marked.sort();
}

function unescapeProperty(text: string): string {
  return text.replace(ESCAPE, (all, hex?: string, character?: string) =>
    hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (character ?? all),
  );
}
