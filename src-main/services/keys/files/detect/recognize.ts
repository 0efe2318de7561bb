/** Detects the format of a key file. The start of the file selects a family of formats, and all of it decides within one. */
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { formatOfRecord, type Parsed } from '../entry.ts';
import { jsonShape } from '../json-layout.ts';
import { jsonOpening, plainDocument } from '../json-text.ts';
import { linesOf } from '../lines.ts';
import { ParseError } from '../parse-error.ts';
import { readDbxBundle } from '../read-dbx.ts';
import { readEnv } from '../read-env.ts';
import { readJson, readNestedJson } from '../read-json.ts';
import { readManifests } from '../read-manifests.ts';
import { readAlternating, readColonPairs, readProperties } from '../read-names.ts';
import { namedDelimiter, readTable, tableShape } from '../read-table.ts';
import { readWorkbench } from '../read-workbench.ts';
import { readYaml } from '../read-yaml.ts';
import { markSecrets } from '../secret-entries.ts';
import type { TextFile } from '../text.ts';
import {
  alternates,
  firstPairs,
  hasColonPairs,
  hasNames,
  isPathList,
  mayBeSwapped,
} from './evidence.ts';
import { judgeWorkbench } from './workbench-evidence.ts';

const YAML_START =
  /^(?:%YAML|%TAG|---(?:\s|$)|[-?] |[-?]\s*$|(?:[^\s"',;=#{[][^"',;=]*?|"(?:[^"\\]|\\.)*" *|(?:'[^']*')+ *):(?:\s|$))/;
const PATH_AND_COLON = /^[^\s/:=,;"'{[][^\s:=,;]*\/[^\s:=,;]*:/;
/** The colon is in the second cell of a table, not after a YAML name. */
const CELL_BEFORE_COLON = /^\s*[^\s:"'?-][^:]*(?:\t| \| )[^\s:][^:]*: /;
const ETCDCTL_FIELDS = /^"ClusterID" : \d/;
/** etcdctl prints the type of a change, and then its key and value. */
const ETCDCTL_EVENT = /^(?:PUT|DELETE)\r?\n\/.*\r?\n.*\r?\n(?:(?:PUT|DELETE)\r?\n\/|$)/;
const NAME_AND_VALUE = /^\s*(?:export\s+)?[^\s=,;"'#][^\s=,;"']*\s*=/;
const SECTION = /^\s*\[\[?(?!(?:true|false|null)\])[A-Za-z_][\w ."-]*\]\]?\s*$/;
const XML = /^\s*<(?:\?xml|!|[\w:]+(?:>|\s[^>]*=))/;
const MARKDOWN_RULE = /^[\s|]*:?-{3}[\s|:-]*$/;
const IGNORED = /^\s*(?:[#!]|\/\/|```|$)/;
/** Signs are looked for in this much of each line, which keeps the patterns linear. */
const SIGN_CHARS = 1_024;

export interface Candidates {
  /** The likeliest first. They may produce different keys. */
  formats: ImportFormat[];
  /** False if the formats could read the file, but nothing in it points to one of them. */
  hasEvidence: boolean;
}

/** Throws ParseError. */
export function formatsOf(file: TextFile): Candidates {
  const workbench = judgeWorkbench(file);
  if (workbench === 'yes') return { formats: ['workbench'], hasEvidence: true };
  const { formats, hasEvidence } = textFormats(file);
  if (workbench === 'no') return { formats, hasEvidence };
  return {
    formats: [...formats, 'workbench'],
    hasEvidence: hasEvidence && workbench === 'possible',
  };
}

function textFormats(file: TextFile): Candidates {
  const lines = file.head
    .split(/\r?\n/)
    .map((line) => line.slice(0, SIGN_CHARS))
    .filter((line) => !IGNORED.test(line));
  const most = (form: RegExp) => lines.filter((line) => form.test(line)).length * 2 > lines.length;
  const formats = bySyntax(file, lines, most) ?? byShape(file, most);
  if (formats !== null) return { formats, hasEvidence: true };
  const verdict = tableShape(file)?.verdict;
  const possible: [ImportFormat, boolean][] = [
    ['pairs', most(/^[^\s:][^:]*:/)],
    ['csv', verdict !== undefined && verdict !== 'entry'],
    ['rows', verdict !== undefined],
    ['lines', true],
    ['properties', most(/^[^\s:=]+[\s:=]+\S/)],
    ['yaml', lines.some((line) => /:(?:\s|$)/.test(line))],
  ];
  return { formats: possible.flatMap(([name, is]) => (is ? [name] : [])), hasEvidence: false };
}

/** Returns whether most lines have a form. */
type Most = (form: RegExp) => boolean;

/** Recognizes the formats that have a syntax of their own. */
function bySyntax(file: TextFile, lines: readonly string[], most: Most): ImportFormat[] | null {
  const [first] = lines;
  if (first === undefined) return file.head.trim() === '' ? ['lines'] : ['env'];
  if (SECTION.test(lines.find((line) => !line.startsWith(';')) ?? '')) throw iniFile(1);
  if (XML.test(first) || (first.includes('|') && MARKDOWN_RULE.test(lines[1] ?? ''))) {
    throw new ParseError(1, importsMessage('markupFile').text);
  }
  if (ETCDCTL_EVENT.test(file.head)) throw new ParseError(1, importsMessage('watchOutput').text);
  if (ETCDCTL_FIELDS.test(first)) throw new ParseError(1, importsMessage('fieldsOutput').text);
  if (/^\s*[[{]/.test(first) || jsonOpening(file.head) !== null) return jsonFormats(file);
  const indent = first.search(/[^ ]/);
  // Consul prints a folder as "app/:", which is also valid YAML.
  const isConsulFolder = first.endsWith('/:') && /^[^\s#-]/.test(lines[1] ?? '') && !most(/: /);
  const isYaml = YAML_START.test(first.slice(indent)) && !CELL_BEFORE_COLON.test(first);
  if (isYaml && !isConsulFolder) return yamlFormats(file, indent);
  if (NAME_AND_VALUE.test(first) && namedDelimiter(file.head) === null) {
    // In app/dsn:host=db, the name ends at the colon.
    if (most(NAME_AND_VALUE) && most(PATH_AND_COLON)) return ['pairs', ...nameFormats(file)];
    return most(PATH_AND_COLON) ? null : nameFormats(file);
  }
  // The first line may be invalid, so the majority of lines decides.
  return most(/^\s*\{/) ? jsonFormats(file) : null;
}

/** Recognizes tables and alternating lines by the keys that they yield. */
function byShape(file: TextFile, most: Most): ImportFormat[] | null {
  const table = tableShape(file);
  if (table?.verdict === 'header') return ['csv'];
  if (table !== null) {
    const pairs = firstPairs(readAs(file, 'rows'));
    // Rows with more than two cells yield only errors, which explain what to do.
    if (pairs.length > 0 && (!hasNames(pairs) || hasColonPairs(pairs) || mayBeSwapped(pairs)))
      return null;
    const formats: ImportFormat[] = table.verdict === 'entry' ? ['rows'] : ['csv', 'rows'];
    return table.isRegular ? formats : [...formats, 'lines'];
  }
  if (most(PATH_AND_COLON)) return null;
  if (most(NAME_AND_VALUE)) return nameFormats(file);
  const pairs = firstPairs(readAs(file, 'lines'));
  if (isPathList(pairs)) throw new ParseError(1, keysMessage('keysOnlyFile').text);
  if (!alternates(pairs)) return null;
  return most(/^[\w.-]+[ :]+\S/) ? ['lines', 'properties'] : ['lines'];
}

function iniFile(line: number): ParseError {
  return new ParseError(line, importsMessage('iniFile').text);
}

/** Returns the first line on which each pattern matches, over the whole file. */
function signsIn<Name extends string>(
  file: TextFile,
  patterns: Record<Name, RegExp>,
): Partial<Record<Name, number>> {
  const found: Partial<Record<Name, number>> = {};
  let missing = Object.keys(patterns) as Name[];
  // Most lines match nothing, and one combined pattern finds that out several times faster.
  const combined = () => new RegExp(missing.map((name) => patterns[name].source).join('|'));
  let anyMissing = combined();
  for (const { line, text } of linesOf(file.text())) {
    const start = text.slice(0, SIGN_CHARS);
    if (!anyMissing.test(start)) continue;
    for (const name of missing) if (patterns[name].test(start)) found[name] = line;
    missing = missing.filter((name) => found[name] === undefined);
    if (missing.length === 0) break;
    anyMissing = combined();
  }
  return found;
}

function jsonFormats(file: TextFile): ImportFormat[] {
  const { layout, record } = jsonShape(file);
  if (layout.kind === 'error') throw new ParseError(1, importsMessage('errorResponse').text);
  if (layout.kind === 'watch') throw new ParseError(1, importsMessage('watchOutput').text);
  if (layout.kind === 'manifest') return ['kubernetes'];
  if (layout.kind === 'dbx') return ['dbx'];
  if (['nested', 'status', 'response'].includes(layout.kind)) return ['json'];
  if (layout.kind === 'v2') return ['jsonl'];
  const format = record && formatOfRecord(record);
  if (format) return [format];
  if (layout.kind === 'wrapped')
    return layout.field === 'kvs' ? ['etcdctl', 'jsonl'] : ['jsonl', 'json'];
  // Consul exports exactly these fields in this order. Its values may be binary, so they need not be readable.
  const isExport = Object.keys(record ?? {}).join() === 'key,flags,value';
  const hasFlags = typeof (record?.flags ?? record?.Flags) === 'number';
  if (isExport && hasFlags && isValidAs(file, 'consul')) return ['consul'];
  return ['jsonl', hasFlags ? 'consul' : 'etcdctl'];
}

/** Returns whether the file has no errors in this format. */
export function isValidAs(file: TextFile, format: ImportFormat): boolean {
  try {
    for (const one of readAs(file, format)) if ('message' in one) return false;
    return true;
  } catch (error) {
    if (error instanceof ParseError) return false;
    throw error;
  }
}

/** `indent` is that of the top level, which a fragment of a larger file keeps. */
function yamlFormats(file: TextFile, indent: number): ImportFormat[] {
  const field = (name: string) => new RegExp(`^ {${indent}}["']?${name}["']?:`);
  const signs = signsIn(file, {
    apiVersion: field('apiVersion'),
    kind: field('kind'),
    structure: /^(?:\s+[^\s#]|-|[^\s#:=]+:\s*$)/,
    // Properties have dotted names, and may mix : and =.
    properties: /^(?:\w[\w-]*(?:\.[\w-]+)+\s*:|[\w.-]+\s*=)/,
  });
  if (signs.apiVersion && signs.kind) return ['kubernetes'];
  return signs.properties && !signs.structure ? ['yaml', 'properties'] : ['yaml'];
}

/** Chooses between .env and .properties, which interpret quotes and backslashes differently. */
function nameFormats(file: TextFile): ImportFormat[] {
  const signs = signsIn(file, {
    exported: /^\s*export\s/,
    bang: /^\s*!/,
    section: SECTION,
    continued: /^[^\s#"'`][^"'`]*\\$/,
    quoted: /^[^#=]+=(?:\s*["'`]|.*\s#)/,
    dotted: /^\s*\w+(?:\.\w+)+\s*[=:]/,
    lowerCase: /^\s*(?=[^\s#=:]*[a-z])[^\s#=:]+\s*[=:]/,
    javaEscape: /^[^#"'`]*\\(?:[:=]|u[0-9a-fA-F]{4})/,
  });
  if (signs.exported || (signs.quoted && hasMultilineValue(file))) return ['env'];
  if (signs.section) throw iniFile(signs.section);
  if (signs.bang || (signs.continued && !signs.quoted)) return ['properties'];
  if (signs.dotted) return ['properties', 'env'];
  return signs.lowerCase || signs.javaEscape ? ['env', 'properties'] : ['env'];
}

/** A quoted value that spans lines, in a file without errors, can only be .env. */
function hasMultilineValue(file: TextFile): boolean {
  let isFound = false;
  for (const entry of readEnv(file.text())) {
    if ('message' in entry) return false;
    isFound ||= entry.isMultiline === true;
  }
  return isFound;
}

export function readAs(file: TextFile, format: ImportFormat): Iterable<Parsed> {
  switch (format) {
    case 'jsonl':
    case 'etcdctl':
    case 'consul':
      return readJson(file.text(), jsonShape(file).layout, format);
    case 'json':
      return markSecrets(readNestedJson(file.text()));
    case 'yaml':
      return readYaml(file.text());
    case 'kubernetes':
      return readManifests(jsonOpening(file.head) ? plainDocument(file.text()) : file.text());
    case 'csv':
    case 'rows': {
      const { delimiter = ',', header } = tableShape(file) ?? {};
      return readTable(file.text(), delimiter, format === 'csv' ? header : undefined);
    }
    case 'env':
      return markSecrets(readEnv(file.text()));
    case 'properties':
      return markSecrets(readProperties(file.text()));
    case 'pairs':
      return readColonPairs(file.text());
    case 'lines':
      return readAlternating(file.text());
    case 'workbench':
      return readWorkbench(file);
    case 'dbx':
      return readDbxBundle(file.text(), jsonShape(file).layout);
  }
}
