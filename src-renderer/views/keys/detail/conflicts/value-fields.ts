/** Splits a value of any text format into the fields that the review names. Only whitespace belongs to no field. */
import { type Line, splitFields } from '#common/values/field-lines.ts';
import { checkJson } from '#lib/text/json-text.ts';

export interface ValueField {
  /** Is unique in its value, and stays the same while only the values of fields change. */
  id: string;
  /** As in Watch, such as `['nodes[0]', 'host']`. A line without a name has the path of its parent. */
  path: readonly string[];
  /** Empty for a heading. */
  value: string;
  /** The 1-based number of the line. Null in JSON, whose paths are complete. */
  line: number | null;
  /** The text that the field was read from, which may also hold other fields. */
  source: string;
}

interface Member extends Pick<ValueField, 'path' | 'value'> {
  /** The syntax shows that the value is one text, even if it contains something like `code=503`. */
  isScalar?: boolean;
}

const JSON_NAME = /^"(?:[^"\\]|\\.)*": /;
const YAML_NAME = /^"?[^":]+"?:\s*/;
/** The groups of these three are the name and the value. */
const SETTING = /^(?:export )?([\p{L}\w.[\]-]{1,200})\s*=(?!=)\s*(.*)$/su;
const DIRECTIVE = /^([\w.-]{1,200})\s+(\S.*);$/;
const ELEMENT = /^<([\w:.-]{1,200})>([^<]*)<\/\1>$/;
const SECTION = /^\[+([^\]]+)\]+$/;
/** A line of a key in PEM format, whose padding is no assignment. */
const BASE64 = /^(?:[A-Za-z\d+/]{4})+[A-Za-z\d+/]{3}=$/;
/** An attribute such as `weight="1"`, or a member of `{host: a, weight: 1}`. The groups are the name and the value. */
const INLINE_FIELD =
  /(?:(?<=\s)(?=[\w.-]+=)|(?<=[{,] ?))"?([\w.-]+)"?(?: ?= ?|: )("[^"]*"|'[^']*'|[^,;{}]*?(?=\s[\w.-]+=|\s*[,;{}]|$))/g;
/** Longer lines are not searched for inline fields, because that can take quadratic time. */
const MAX_INLINE_CHARS = 2_000;

export function readFields(text: string): ValueField[] {
  return /^\s*[{[]/.test(text) && checkJson(text).ok ? readJson(text) : readLines(text);
}

/** The id does not depend on the order of an object's members, which some writers change each time. */
function readJson(text: string): ValueField[] {
  const counts = new Map<string, number>();
  return splitFields(text).map(({ text: source, path, isNamed }) => {
    const name = path.join('.');
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    const value = isNamed ? source.replace(JSON_NAME, '') : source;
    return { id: `${count} ${name}`, path, value, line: null, source };
  });
}

function readLines(text: string): ValueField[] {
  const numbers = text.split('\n').flatMap((line, i) => (line.trim() === '' ? [] : [i + 1]));
  // The added comment keeps a text that starts with a bracket from being split as JSON.
  const lines = splitFields(`#\n${text}`).slice(1);
  return lines.flatMap((line, at) =>
    splitInline(readMember(line)).map((member, i) => ({
      ...member,
      id: `${at} ${i} ${line.text.search(/\S/)} ${member.path.join('.')}`,
      line: numbers[at] ?? null,
      source: line.text.trim(),
    })),
  );
}

function readMember({ text, path, isNamed }: Line): Member {
  const source = text.trim();
  const section = SECTION.exec(text)?.[1];
  if (section !== undefined) return { path: [section], value: '' };
  // A colon also occurs in the values of other formats, and in prose.
  const isYaml = isNamed && !/[\s=<{]/.test(path.at(-1) ?? '');
  if (isYaml) {
    const value = source.replace(YAML_NAME, '');
    return { path, value, isScalar: !/^[{[]/.test(value) };
  }
  const parent = isNamed ? path.slice(0, -1) : path;
  const [, name, value = ''] =
    SETTING.exec(source) ?? DIRECTIVE.exec(source) ?? ELEMENT.exec(source) ?? [];
  if (name === undefined || BASE64.test(source)) return { path: parent, value: source };
  return { path: [...parent, ...name.split('.')], value, isScalar: ELEMENT.test(source) };
}

/** Returns the rest of the line, and then its inline fields. A quoted value has none. */
function splitInline({ path, value, isScalar }: Member): Member[] {
  if (isScalar || /^["']/.test(value) || value.length > MAX_INLINE_CHARS) return [{ path, value }];
  const inline: Member[] = [];
  const rest = value.replace(INLINE_FIELD, (_, name: string, text: string) => {
    inline.push({ path: [...path, name], value: text });
    return '…';
  });
  return [{ path, value: rest }, ...inline];
}
