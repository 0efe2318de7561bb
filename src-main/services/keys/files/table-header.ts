/** Decides whether the first row of a table names its columns, and which columns hold the keys and values. */
import type { Row } from './table-rows.ts';

/** Column names, the least ambiguous first. A row with one of the CERTAIN names in each list is a header. */
const KEY_HEADS = ['key', 'keys', '键', '键名', 'name', 'path', 'parameter', 'setting', '配置项'];
const VALUE_HEADS = ['value', 'values', '值', 'val', 'content', 'data'];
const CERTAIN = /^(keys?|values?|键|键名|值)$/;
/** One of these makes the first row a possible header. */
const HEAD_WORDS =
  /^(settings?|property|option|variable|field|item|schl(ü|ue)ssel|wert|cl[ée]|valeur|clave|chave|valor|chiave|valore|ключ|значение|名称|参数|配置项|内容|キー|値)$/;
/** The last word of a cell that describes the values below it. */
const VALUE_WORD =
  /^(v|val|values?|settings?|config|contents?|data|text|string|payload|body|default|current|enabled|active|state|status|type|name|label|title|description|comment|message|translation|amount|count|number|price|limit|version|url|uri|address|ip|host|port|endpoint|target|email|owner|waarde|värde|verdi|værdi|arvo|wartość|hodnota|érték|değer)$|(value|wert|[值値값])$/;
/** Words that are common values, and are never used as column names. */
const COMMON_VALUE =
  /^(true|false|yes|no|on|off|null|none|auto|localhost|root|admin|dev|development|test|staging|prod|production|debug|info|warn|error)$/;
/** Words in the names of settings. A column of such names has no header, or one that calls them settings. */
const SETTING_WORD =
  /^(address|author|cache|colou?r|conn|connections|count|currency|database|debug|dir|domain|email|enabled|encoding|endpoint|env|environment|font|format|height|host|hostname|interval|lang|language|level|limit|locale|log|max|min|mode|name|owner|password|path|port|protocol|region|replicas|retries|secret|size|ssl|theme|threads|timeout|timezone|title|tls|token|ttl|url|user|username|verbose|version|width|workers|zone)$/;
const LABEL = /^#?\s*\p{L}[\p{L}\p{M} _()-]*$/u;
const NOT_TITLE = /^\P{Lu}|[\d_.]/u;
/** If all cells below a row have one of these traits and its own cell lacks it, the row stands out. */
const KEY_TRAITS = [/\./, /\d/, /^\p{Lu}/u, /^\P{Ll}+$/u, /^[ -~]+$/];
const VALUE_TRAITS = [
  /^[-+]?\d[\d.,]*\s?[%\p{L}]{0,3}$/u,
  /^(true|false|yes|no|on|off|[tfyn01])$/i,
  /^\w+:\/\//,
  /@/,
  /^[[{]/,
];
/** In Raftdeck's own exports, this column lists the cells of the row that are base64. */
const BASE64_HEAD = 'base64';

export interface Columns {
  key: number;
  value: number;
  /** -1 if the table has no such column. */
  base64: number;
}

/** A usual reading is taken, and a warning names the other. `unclear` needs the user's choice. */
export type HeaderVerdict = 'header' | 'usually header' | 'unclear' | 'usually entry' | 'entry';

/** Judges `row`, which is one of the first `rows` of a table. */
export function judgeHeader(row: Row, rows: readonly Row[]): HeaderVerdict {
  const heads = headsOf(row);
  const above = rows.filter(({ line }) => line < row.line);
  // A title is narrower than its table. Below a row of the same width, the names may be an ordinary entry.
  if (isCertainHeader(row) && above.every((one) => widthOf(one) !== widthOf(row))) return 'header';
  if (namedColumns(row) !== null) {
    const isFirst = above.every((one) => widthOf(one) < 2);
    const isPlain = heads.filter((head) => CERTAIN.test(head)).length > 1;
    return isFirst || isPlain ? 'usually header' : 'unclear';
  }
  const below = rows.filter(({ line }) => line > row.line);
  const ambiguity = ambiguityOf(row, below);
  // A wide row cannot be an entry. Without a good sign of a header, an error asks the user to name the columns.
  if (widthOf(row) > 2 && !isWideHeader(row, below)) return 'entry';
  if (ambiguity === 'strong') return 'unclear';
  // "item,apple" and "key,a1b2" are entries whose key happens to be a word of headers.
  return ambiguity === 'slight' || heads.some(isHeadWord) ? 'usually entry' : 'entry';
}

function isWideHeader(row: Row, below: readonly Row[]): boolean {
  const isTitled = row.cells.every((cell) => /^\p{Lu}[\p{L} ]*$/u.test(cell));
  const hasNames = headsOf(row).some(isHeadWord) || compoundColumns(row) !== null;
  return hasNames || lacks(row, below, 0, /\//) || (isTitled && lacks(row, below, 0, NOT_TITLE));
}

/** Returns whether all cells of a column have a trait, except the one in `row`. */
function lacks(row: Row, below: readonly Row[], column: number, trait: RegExp): boolean {
  const has = ({ cells }: Row) => trait.test(cells[column] ?? '');
  return below.length > 0 && !has(row) && below.every(has);
}

/** A row is certainly an entry if its cells cannot be the names of columns, or if it resembles the rows below it. */
function ambiguityOf(row: Row, below: readonly Row[]): 'none' | 'slight' | 'strong' {
  const [key = '', value = ''] = row.cells.map((cell) => cell.slice(0, 256).trim());
  const [keyHead = '', valueHead = ''] = headsOf(row);
  const differs = (column: number, ...traits: RegExp[]) =>
    traits.some((trait) => lacks(row, below, column, trait));
  if (differs(0, /\//) || key.startsWith('#') || isNumbered(keyHead, valueHead)) return 'strong';
  if (isHeadWord(valueHead) || VALUE_HEADS.includes(valueHead)) return 'strong';
  if (!LABEL.test(key) || !LABEL.test(value) || COMMON_VALUE.test(valueHead)) return 'none';
  if (CERTAIN.test(keyHead)) return 'strong';
  // The names of columns are written in one style.
  const isTitle = /^\p{Lu}/u.test(key);
  if (isTitle !== /^\p{Lu}/u.test(value)) return 'none';
  const [keyWords, valueWords] = [wordsOf(key), wordsOf(value)];
  const sharesWord = keyWords.length > 1 && valueWords.length > 1 && keyWords[0] === valueWords[0];
  const hasSettings =
    below.filter(({ cells }) => isSettingName(cells[0] ?? '')).length * 2 >= below.length;
  if (sharesWord || VALUE_WORD.test(valueWords.at(-1) ?? '')) {
    const isOneOfThem = hasSettings && isSettingName(key) && !KEY_HEADS.includes(keyHead);
    return isOneOfThem ? 'slight' : 'strong';
  }
  if (isTitle && differs(0, NOT_TITLE)) return 'strong';
  if (!differs(0, ...KEY_TRAITS) && !differs(1, ...VALUE_TRAITS)) return 'none';
  return below.length > 1 && !hasSettings ? 'strong' : 'slight';
}

/** Returns whether the first row of a table without a header is more likely its title than an entry like `next`. */
export function mayBeTitle(first: Row, next: Row): boolean {
  const [key = '', nextKey = ''] = [first, next].map(({ cells }) => cells[0]?.slice(0, 256).trim());
  if (key.startsWith('/')) return false;
  // A spreadsheet pads a title with empty cells. A title with a second cell, such as a date, must have several words.
  if (widthOf(first) > 1) return key.includes(' ') && !nextKey.includes(' ');
  const differs = [/\//, /\./, /^\P{Ll}+$/u].some(
    (trait) => trait.test(key) !== trait.test(nextKey),
  );
  return differs || /^(?:\p{Lu}\p{Ll}|\p{Lo})|\s/u.test(key);
}

export function isSettingName(name: string): boolean {
  return wordsOf(name).some((word) => SETTING_WORD.test(word));
}

/** Tools name their columns 0 and 1, or Column1 and Column2. */
function isNumbered(first: string, second: string): boolean {
  return /^(0,1|(\p{L}+)0,\2[1]|(\p{L}+)1,\3[2])$/u.test(`${first},${second}`);
}

function wordsOf(cell: string): string[] {
  return (cell.slice(0, 64).match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?[\p{Ll}\p{Lo}]+/gu) ?? []).map((word) =>
    word.toLowerCase(),
  );
}

function headsOf({ cells }: Row): string[] {
  return cells.map((cell) =>
    cell
      .trim()
      .slice(0, 64)
      .toLowerCase()
      .replace(/^#|[\s_-]/g, ''),
  );
}

function columnsAmong(heads: readonly string[]): Columns | null {
  const [key = -1, value = -1] = [KEY_HEADS, VALUE_HEADS].map((names) =>
    heads.indexOf(names.find((name) => heads.includes(name)) as string),
  );
  return key === -1 || value === -1 ? null : { key, value, base64: heads.indexOf(BASE64_HEAD) };
}

function namedColumns(row: Row): Columns | null {
  return columnsAmong(headsOf(row));
}

/** Finds names such as option_name and option_value. */
function compoundColumns(row: Row): Columns | null {
  return columnsAmong(row.cells.map((cell) => wordsOf(cell).at(-1) ?? ''));
}

export function namesColumns(header: Row): boolean {
  return (namedColumns(header) ?? compoundColumns(header)) !== null;
}

/** Returns the columns that the header names, or else the first two. */
export function columnsOf(header: Row | undefined): Columns {
  const named = header && (namedColumns(header) ?? compoundColumns(header));
  return named ?? { key: 0, value: 1, base64: -1 };
}

export function isCertainHeader(row: Row): boolean {
  return namedColumns(row) !== null && headsOf(row).some((head) => CERTAIN.test(head));
}

/** Returns a test for rows with the header's names in any order, which joining two files leaves behind. */
export function repeats(header: Row): (row: Row) => boolean {
  const namesOf = (row: Row) => headsOf(row).slice(0, widthOf(row)).sort().join();
  const [names, heads] = [namesOf(header), headsOf(header)];
  const mayBeHead = (cell = '') =>
    cell.length < 80 && heads.includes(headsOf({ line: 0, cells: [cell] })[0] ?? '');
  return (row) => mayBeHead(row.cells[0]) && namesOf(row) === names;
}

function isHeadWord(head: string): boolean {
  return CERTAIN.test(head) || HEAD_WORDS.test(head);
}

export function widthOf({ cells }: Row): number {
  return cells.findLastIndex((cell) => cell !== '') + 1;
}
