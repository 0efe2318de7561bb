/** Detects the format of a key file from its content. */
import type { ImportFormat } from '../../../contract/keys/file-formats.ts';
import { formatOfRecord, type ParsedEntry } from './entry.ts';
import { firstRecord, layoutOf, readJson, readNestedJson, topFields } from './read-json.ts';
import { readAlternating, readEnv, readProperties } from './read-names.ts';
import { delimiterOf, hasHeader, isRegularTable, namedDelimiter, readTable } from './read-table.ts';
import { readKubernetes, readYaml } from './read-yaml.ts';
import type { TextFile } from './text.ts';

const YAML_START =
  /^(?:%YAML|---(?:\s|$)|- |-\s*$|(?:[^\s"',;=#{[][^"',;=]*?|"[^"]*"|'[^']*'):(?:\s|$))/m;
/** An unquoted value that continues on the next line, which only .properties files allow. */
const CONTINUED = /^[^\s#"'`][^"'`\n]*\\\r?\n[ \t]+[^\s=][^=\n]*$/m;
/** A quote or a comment after the name, which a .properties parser would include in the value. */
const ENV_ONLY = /^[^#=\n]+=(?:\s*["'`]|[^\n]*\s#)/m;
const NAME_AND_VALUE = /^\s*(?:export\s+)?[^\s=,;"'#][^\s=,;"']*\s*=/;

/** Returns the candidate formats, most likely first. Several candidates may produce different keys. */
export function formatsOf({ head }: TextFile): ImportFormat[] {
  const lines = head.split(/\r?\n/).filter((line) => !/^\s*(?:[#!]|\/\/|```|$)/.test(line));
  const [first = ''] = lines;
  if (/^\s*[[{]/.test(first)) return jsonFormats(head);
  if (YAML_START.test(first)) {
    return /^apiVersion:/m.test(head) && /^kind:/m.test(head) ? ['kubernetes'] : ['yaml'];
  }
  if (NAME_AND_VALUE.test(first) && namedDelimiter(head) === null) return nameFormats(head, lines);
  // The first line may be invalid, so the majority of lines decides.
  const most = (form: RegExp) => lines.filter((line) => form.test(line)).length * 2 > lines.length;
  if (most(/^\s*\{/)) return jsonFormats(head);
  const delimiter = delimiterOf(head);
  if (delimiter === null) return most(NAME_AND_VALUE) ? nameFormats(head, lines) : ['lines'];
  return tableFormats(head, delimiter);
}

function tableFormats(head: string, delimiter: string): ImportFormat[] {
  const named = hasHeader(head, delimiter);
  if (named === true) return ['csv'];
  const formats: ImportFormat[] = named === null ? ['csv', 'rows'] : ['rows'];
  return isRegularTable(head, delimiter) ? formats : [...formats, 'lines'];
}

function jsonFormats(head: string): ImportFormat[] {
  const fields = topFields(head);
  if (fields.has('apiVersion') && fields.has('kind')) return ['kubernetes'];
  const layout = layoutOf(head);
  if (layout === 'nested') return ['json'];
  const record = firstRecord(head, layout);
  const format = record && formatOfRecord(record);
  if (format) return [format];
  return layout === 'answer' ? ['etcdctl'] : ['jsonl', 'etcdctl'];
}

/** Chooses between .env and .properties, which interpret quotes and backslashes differently. */
function nameFormats(head: string, lines: readonly string[]): ImportFormat[] {
  if (lines.some((line) => /^\s*export\s/.test(line))) return ['env'];
  if (/^\s*!/m.test(head) || (CONTINUED.test(head) && !ENV_ONLY.test(head))) return ['properties'];
  // A line without a name is an error or a continuation, so it is no evidence for either format.
  const named = lines.filter((line) => /[=:]/.test(line));
  const names = named.map((line) => line.split('=', 1)[0]?.trim() ?? '');
  if (names.some((name) => /^\w+(?:\.\w+)+$/.test(name))) return ['properties', 'env'];
  return names.every((name) => !/[a-z]/.test(name)) ? ['env'] : ['env', 'properties'];
}

export function readAs(file: TextFile, format: ImportFormat): Iterable<ParsedEntry> {
  const { head } = file;
  const text = file.text();
  switch (format) {
    case 'jsonl':
    case 'etcdctl':
    case 'consul':
      return readJson(text, layoutOf(head), format);
    case 'json':
      return readNestedJson(text);
    case 'yaml':
      return readYaml(text);
    case 'kubernetes':
      return readKubernetes(text);
    case 'csv':
      return readTable(text, delimiterOf(head) ?? ',', head);
    case 'rows':
      return readTable(text, delimiterOf(head) ?? ',', null);
    case 'env':
      return readEnv(text);
    case 'properties':
      return readProperties(text);
    case 'lines':
      return readAlternating(text);
  }
}
