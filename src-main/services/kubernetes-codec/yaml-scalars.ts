// Quotes and folds scalars as kubectl does, which follows YAML 1.1.

/** Where a scalar starts, the indentation of its further lines, and the column after which it is folded. */
export interface Position {
  column: number;
  indent: number;
  width: number;
}

const MAX_SIMPLE_KEY_BYTES = 128;

const KEYWORD =
  /^(|~|<<|null|Null|NULL|[yYnN]|yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/;
const INTEGER_WITH_BASE = /^[-+]?0(x[\da-f]{1,16}|o[0-7]+|b[01]+)$/i;
const DECIMAL = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;
const SEXAGESIMAL = /^[-+]?\d[\d_]*(:[0-5]?\d)+(\.[\d_]*)?$/;
const TIMESTAMP =
  /^\d{4}-\d\d?-\d\d?([Tt]\d\d?:\d\d?:\d\d?([.,]\d+)?(Z|[-+]\d\d:\d\d)| +\d\d?:\d\d?:\d\d?([.,]\d+)?)?$/;

/** The characters that only a double-quoted scalar can hold. They include tabs and emoji. */
const UNPRINTABLE = /[^\n -~\xa0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd]/u;
const NEEDS_ESCAPE = new RegExp(`${UNPRINTABLE.source}|["\\\\\\n]`, 'gu');
/** Text that a parser would read as syntax, or whose spaces it would drop. */
const NOT_PLAIN = /^(---|\.\.\.|[ #,[\]{}&*!|>'"%@`]|[-?]( |$))|:( |$)| #| $/;

const ESCAPES: Readonly<Record<string, string>> = {
  '\0': '0',
  '\x07': 'a',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\v': 'v',
  '\f': 'f',
  '\r': 'r',
  '\x1b': 'e',
  '"': '"',
  '\\': '\\',
  '\x85': 'N',
  '\u2028': 'L',
  '\u2029': 'P',
};

/** Checks whether a key can stand before its colon. Any other key needs the `? key` form. */
export function isSimpleKey(key: string): boolean {
  return Buffer.byteLength(key) <= MAX_SIMPLE_KEY_BYTES && !/[\n\r\x85\u2028\u2029]/.test(key);
}

/** `position` is null for a simple key, which is never folded. */
export function formatString(text: string, position: Position | null): string {
  if (UNPRINTABLE.test(text)) return doubleQuoted(text, position);
  if (text.includes('\n')) {
    return position === null || / (\n|$)/.test(text)
      ? doubleQuoted(text, position)
      : literal(text, position.indent);
  }
  if (looksLikeOtherType(text)) return doubleQuoted(text, position);
  if (NOT_PLAIN.test(text)) return fold(`'${text.replaceAll("'", "''")}'`, position, "'");
  return fold(text, position, '');
}

function looksLikeOtherType(text: string): boolean {
  if (KEYWORD.test(text)) return true;
  if (!/^[-+.\d]/.test(text)) return false;
  const digits = text.replaceAll('_', '');
  return (
    // A hash such as 5e1234 is out of range as a number, so kubectl leaves it unquoted.
    (DECIMAL.test(digits) && Number.isFinite(Number(digits))) ||
    INTEGER_WITH_BASE.test(digits) ||
    SEXAGESIMAL.test(text) ||
    TIMESTAMP.test(text)
  );
}

function doubleQuoted(text: string, position: Position | null): string {
  const escaped = text.replace(NEEDS_ESCAPE, (character) => {
    if (character in ESCAPES) return `\\${ESCAPES[character]}`;
    const hex = (character.codePointAt(0) as number).toString(16).toUpperCase();
    if (hex.length <= 2) return `\\x${hex.padStart(2, '0')}`;
    return hex.length <= 4 ? `\\u${hex.padStart(4, '0')}` : `\\U${hex.padStart(8, '0')}`;
  });
  return fold(`"${escaped}"`, position, '"');
}

function literal(text: string, indent: number): string {
  const indentHint = /^[ \n]/.test(text) ? '2' : '';
  const keepsBreaks = text === '\n' || text.endsWith('\n\n');
  const chompHint = text.endsWith('\n') ? (keepsBreaks ? '+' : '') : '-';
  const margin = ' '.repeat(indent);
  const lines = (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
  return `|${indentHint}${chompHint}\n${lines.map((line) => line && margin + line).join('\n')}`;
}

/** Breaks the line at the first space past the width. `text` includes its quotes. */
function fold(text: string, position: Position | null, quote: string): string {
  if (position === null || position.column + text.length <= position.width) return text;
  const lines: string[] = [];
  let lineStart = 0;
  let column = position.column;
  let lead = '';
  for (let at = text.indexOf(' '); at >= 0; at = text.indexOf(' ', at + 1)) {
    const isAtEdge = at === quote.length || at === text.length - 1 - quote.length;
    if (column + at - lineStart <= position.width || isAtEdge || text[at - 1] === ' ') continue;
    // Only double quotes can keep a space at the start of a line, by escaping it.
    const isRun = text[at + 1] === ' ';
    if (isRun && quote !== '"') continue;
    lines.push(lead + text.slice(lineStart, at));
    lead = isRun ? '\\' : '';
    lineStart = at + 1;
    column = position.indent + lead.length;
  }
  lines.push(lead + text.slice(lineStart));
  return lines.join(`\n${' '.repeat(position.indent)}`);
}

/** Prints integers in full, and other numbers in Go's shortest `%g` format. */
export function formatNumber(value: number): string {
  if (Number.isNaN(value)) return '.nan';
  if (!Number.isFinite(value)) return value > 0 ? '.inf' : '-.inf';
  const size = Math.abs(value);
  if (Number.isInteger(value) ? size < 2 ** 64 : size >= 1e-4 && size < 1e6) return String(value);
  return value.toExponential().replace(/e([-+])(\d)$/, 'e$10$2');
}
