/** Generates configuration values, prints them in every format, and damages them, for the seeded tests. */
import { dump } from 'js-yaml';
import { stringify as printToml } from 'smol-toml';
import { stringify } from 'yaml';
import type { seededRandom } from '#base/prng.ts';

export type Random = ReturnType<typeof seededRandom>;
export type Value = string | number | Value[] | Table;
export type Table = { [name: string]: Value };
export type Encoder = (value: Table) => string;

const TEXTS = ['v', 'two words ', 'a: b ', '# ', "it's ", '"q" ', '北京', 'http://h/p?x=', '- '];
export const isTable = (value: Value): value is Table =>
  typeof value === 'object' && !Array.isArray(value);

/** Makes values in which no scalar and no name occurs twice, so that each change has one description. */
export function generator(random: Random, hasTypes: boolean) {
  let count = 0;
  const text = () => `${TEXTS[random.below(TEXTS.length)]}${++count}`;
  const scalar = (): Value => (hasTypes && random.below(3) === 0 ? ++count : text());
  const many = <T>(make: () => T, least = 1) =>
    Array.from({ length: least + random.below(4) }, make);
  const item = (depth: number): Table => ({
    [random.below(2) ? 'name' : 'title']: text(),
    ...table(depth),
  });
  const value = (depth: number): Value => {
    const kind = depth === 0 ? 0 : random.below(hasTypes ? 5 : 1);
    if (kind === 2) return table(depth - 1);
    if (kind === 3) return many(scalar);
    return kind === 4 ? many(() => item(depth - 1)) : scalar();
  };
  const name = () => `f${++count}`;
  const table = (depth: number): Table => Object.fromEntries(many(() => [name(), value(depth)], 2));
  return { name, scalar, item, table };
}

export function shuffle(value: Value, random: Random): Value {
  if (typeof value !== 'object') return value;
  if (!isTable(value)) return value.map((one) => shuffle(one, random));
  const members = Object.entries(value).map(([name, one]) => ({
    name,
    one,
    at: random.below(1_000),
  }));
  members.sort((a, b) => a.at - b.at);
  return Object.fromEntries(members.map(({ name, one }) => [name, shuffle(one, random)]));
}

const toAscii = (text: string) =>
  text.replace(/[^\0-~]/g, (one) => `\\u${one.charCodeAt(0).toString(16)}`);
const withCrlf =
  (encode: Encoder): Encoder =>
  (value) =>
    encode(value).replaceAll('\n', '\r\n');
const settings = (line: (name: string, text: string) => string): Encoder => {
  const encode: Encoder = (table) => {
    const members = Object.entries(table).sort(
      ([, a], [, b]) => Number(isTable(a)) - Number(isTable(b)),
    );
    return members
      .map(([name, one]) =>
        isTable(one) ? `[${name}]\n${encode(one)}` : `${line(name, String(one))}\n`,
      )
      .join('');
  };
  return encode;
};
const inlineToml = (value: Value): string => {
  if (typeof value !== 'object') return toAscii(JSON.stringify(value));
  if (!isTable(value)) return `[\n${value.map(inlineToml).join(',\n')},\n]`;
  return `{ ${Object.entries(value).map(([name, one]) => `"${name}" = ${inlineToml(one)}`)} }`;
};

export const ENCODERS: Record<string, Encoder[]> = {
  'JSON and YAML': [
    (value) => JSON.stringify(value),
    (value) => toAscii(JSON.stringify(value, null, '\t')).replaceAll('/', '\\/'),
    (value) => stringify(value),
    (value) => stringify(value, { collectionStyle: 'flow', defaultStringType: 'QUOTE_SINGLE' }),
    (value) =>
      stringify(value, {
        indentSeq: false,
        indent: 4,
        defaultStringType: 'BLOCK_FOLDED',
        defaultKeyType: 'PLAIN',
      }),
    (value) => `---\n${dump(value, { sortKeys: true, flowLevel: 2 })}`,
    withCrlf((value) => dump(value, { forceQuotes: true, quoteStyle: 'double' })),
  ],
  TOML: [
    printToml,
    withCrlf((value) => printToml(value).replace(/^/gm, '  ')),
    (value) =>
      Object.entries(value)
        .map(([name, one]) => `${name}=${inlineToml(one)}\n`)
        .join(''),
  ],
  'INI, properties and .env': [
    settings((name, text) => `${name} = ${text}`),
    settings((name, text) => `${name}=${toAscii(text.replace(/[:=#]/g, '\\$&'))}`),
    withCrlf(settings((name, text) => `export ${name}=${text}`)),
  ],
};

export function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.below(items.length)] as T;
}

/** Each slip of a manual edit replaces one match of its pattern. */
const SLIPS: readonly (readonly [RegExp, ...string[]])[] = [
  [/["']/g, ''],
  [/[,[\]{}]/g, ''],
  [/(?<=\w)\b|(?<!\r)$/gm, '"', "'", ',', ']', '}', ' ', '\t'],
  [/(?<=[=:] ?)[^\s"'[{].*/g, '"$&"'],
  [/"([^"\n]*)"/g, '$1', "'$1'"],
  [/^(?=.)/gm, ' ', '  ', '\t'],
  [/^ {1,2}/gm, '', '\t'],
  [/ ?= ?|: /g, '=', ' = ', ': '],
];

export function makeSlip(text: string, random: Random): string {
  const [pattern, ...replacements] = pick(random, SLIPS);
  const matches = [...text.matchAll(pattern)];
  if (matches.length === 0) return text;
  const { 0: match, 1: inner = '', index } = pick(random, matches);
  const replacement = pick(random, replacements).replace(/\$[&1]/, (one) =>
    one === '$&' ? match : inner,
  );
  return text.slice(0, index) + replacement + text.slice(index + match.length);
}
