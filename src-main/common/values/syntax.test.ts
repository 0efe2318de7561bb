// @module-tag integration
/** Makes the slips of a manual edit, and compares each row with the verdict of a parser that the summary does not use. */
import { isDeepStrictEqual } from 'node:util';
import { parse as parseToml } from 'smol-toml';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seededRandom } from '#base/prng.ts';
import { plainSummaryOf } from './summary.ts';
import {
  ENCODERS,
  type Encoder,
  generator,
  makeSlip,
  pick,
  shuffle,
  type Table,
} from './testing/generated-values.ts';

const [compactJson, indentedJson, ...yaml] = ENCODERS['JSON and YAML'] as [
  Encoder,
  Encoder,
  ...Encoder[],
];
const toml = ENCODERS.TOML as Encoder[];
const lines =
  (line: (name: string, value: string) => string): Encoder =>
  (table) =>
    Object.entries(table)
      .map(([name, value]) => `${line(name, String(value))}\n`)
      .join('');

function parseYaml(text: string): unknown {
  return parseAllDocuments(text).map((document) => {
    if (document.errors.length > 0) throw document.errors[0];
    return document.toJS();
  });
}

/** Matches every line that is not empty. The groups of the pattern are a name and its value. */
function parseLines(text: string, pattern: RegExp): unknown {
  const pairs = text
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const [, name, value] = pattern.exec(line) ?? [];
      if (name === undefined) throw new Error(`invalid line: ${line}`);
      return [name, value];
    });
  return Object.fromEntries(pairs);
}

const FORMATS: Record<string, { encoders: Encoder[]; parse: (text: string) => unknown }> = {
  JSON: { encoders: [compactJson, indentedJson], parse: JSON.parse },
  YAML: { encoders: yaml, parse: parseYaml },
  TOML: { encoders: toml, parse: parseToml },
  // Java keeps quotes and the spaces after a value.
  properties: {
    encoders: [
      lines((name, value) => `${name}=${value}`),
      lines((name, value) => `${name} = ${value}`),
    ],
    parse: (text) => parseLines(text, /^\s*([^\s=:]+)\s*[=:]?\s*(.*)$/),
  },
  // Docker allows no spaces around a name, and keeps all of a value.
  '.env': {
    encoders: [lines((name, value) => `${name.toUpperCase()}="${value}"`)],
    parse: (text) => parseLines(text, /^(\w+)=(.*)$/),
  },
  // Python takes an indented line for a part of the previous value.
  INI: {
    encoders: [(table) => `[main]\n${lines((name, value) => `${name} = ${value}`)(table)}`],
    parse: (text) =>
      parseLines(
        text.replace(/^\s*\[main\]\s*/, '').replace(/\n[ \t]+(?=\S)/g, '⏎'),
        /^(\w+)\s*[=:]\s*(.*?)\s*$/,
      ),
  },
};

it.each(Object.entries(FORMATS))(
  'agrees with a strict parser about an edit of %s',
  (format, { encoders, parse }) => {
    const hasSyntax = /JSON|YAML|TOML/.test(format);
    const counts = { invalid: 0, reformatted: 0 };
    for (let seed = 1; seed <= 200; seed++) {
      const random = seededRandom(seed);
      const value = generator(random, hasSyntax).table(hasSyntax ? 2 : 0);
      const before = pick(random, encoders)(value);
      const others = Object.values(FORMATS)
        .slice(0, hasSyntax ? 3 : undefined)
        .flatMap((one) => one.encoders);
      const after = pick(random, [
        () => pick(random, encoders)(shuffle(value, random) as Table),
        () => pick(random, others)(value),
        () => makeSlip(before, random),
        () => makeSlip(makeSlip(before, random), random),
      ])();
      const summary = plainSummaryOf(Buffer.from('/app'), {
        before: Buffer.from(before),
        after: Buffer.from(after),
      });
      const context = `seed ${seed}\n${before}\n${after}`;
      let data: unknown;
      try {
        data = parse(after);
      } catch {
        counts.invalid++;
      }
      if (summary.isReformatted) {
        counts.reformatted++;
        expect(isDeepStrictEqual(data, parse(before)), context).toBe(true);
      }
      // YAML in flow style looks like broken JSON, and TOML without texts, lists or spaces like other settings.
      const isAmbiguous =
        format === 'YAML'
          ? before.startsWith('{')
          : format === 'TOML' && !/= "|= ?[[{]|^\[.*="/ms.test(before);
      if (hasSyntax && !isAmbiguous)
        expect(summary.brokenFormat, context).toBe(data === undefined ? format : undefined);
    }
    expect(counts.reformatted).toBeGreaterThan(15);
    if (format !== 'properties') expect(counts.invalid).toBeGreaterThan(15);
  },
);
