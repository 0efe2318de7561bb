// @module-tag integration
/** Seeded properties of import and export: nothing in a file vanishes unreported, and an export reads back exactly. */
import { expect, it } from 'vitest';
import { type Random, seededRandom } from '#base/prng.ts';
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import { read } from './testing/read.ts';
import { keyWriter } from './write-keys.ts';

const TRIALS = Number(process.env.TRIALS ?? 100);
const pick = <T>(random: Random, from: readonly T[]) => from[random.below(from.length)] as T;

/** Pasted into values without escaping. None of them starts a comment. */
const HAZARDS = [
  '',
  '',
  '',
  ' ',
  ',',
  ';',
  '\t',
  '"',
  "'",
  '" "',
  '\\',
  '=',
  ': ',
  '{',
  ']',
  '","',
  '\n',
  '- ',
];

/** `k` is a key and `v` a value. `n` is in a field or column named note, which is not imported. */
type Row = (k: string, v: string, n: string) => string;
const FILES: Record<
  string,
  [ImportFormat, head: string, row: Row, separator?: string, tail?: string]
> = {
  'JSON Lines': ['jsonl', '', (k, v, n) => `{"key":"/${k}","value":"${v}","note":"${n}"}`],
  'a JSON array': [
    'jsonl',
    '[',
    (k, v, n) => `{"note":"${n}","Key":"/${k}","Value":"${v}"}`,
    ',\n',
    ']',
  ],
  'nested JSON': ['json', '{', (k, v) => `"${k}":{"a":["${v}"],"e":{}}`, ',\n', '}'],
  'nested YAML': ['yaml', '', (k, v) => `${k}: ${v}`],
  'a YAML list': ['yaml', '', (k, v, n) => `- {key: ${k}, value: "${v}", note: ${n}}`],
  'a ConfigMap': [
    'kubernetes',
    'apiVersion: v1\nkind: ConfigMap\ndata:\n',
    (k, v) => `  ${k}: '${v}'`,
  ],
  'a table': ['csv', 'note,key,value\n', (k, v, n) => `${n},/${k},${v}`],
  'a quoted table': ['csv', 'key;value\n', (k, v) => `"/${k}";"${v}"`],
  'a table without a header': ['rows', '', (k, v) => `/${k}\t${v}`],
  '.env': ['env', '', (k, v) => `${k}=${v}`],
  '.env with double quotes': ['env', '', (k, v) => `${k}="${v}"`],
  '.env with single quotes': ['env', '', (k, v) => `export ${k}='${v}'`],
  properties: ['properties', '', (k, v) => `app.${k} = ${v}`],
  "etcdctl's lines": ['lines', '', (k, v) => `/${k}\n${v}`],
};

it.each(Object.entries(FILES))(
  'accounts for every word in %s',
  (_, [format, head, row, separator = '\n', tail = '']) => {
    const random = seededRandom(38);
    let imported = 0;
    for (let trial = 0; trial < TRIALS; trial++) {
      let next = 100;
      const word = (kind: string) => `${kind}${next++}X`;
      const value = () => word('V') + pick(random, HAZARDS) + word('V');
      const rows = Array.from({ length: 1 + random.below(4) }, () =>
        row(word('K'), value(), word('N')),
      );
      const text = `${head}${rows.join(separator)}${tail}\n`;
      const found = read(text, trial % 2 === 0 ? null : format);
      if (found.choices.length > 0) continue;
      imported += found.count;
      const shown = JSON.stringify([found.keys, found.omitted]);
      const isCut =
        found.count === 0 || found.omitted.some((what) => /^(everything|lines) /.test(what));
      const unreported = text.split('\n').flatMap((content, i) => {
        // An error covers its entry, which has at most three lines here.
        const hasError = found.faults.some(
          ({ line }) => isCut || (line <= i + 1 && i + 1 <= line + 2),
        );
        const words = hasError ? [] : (content.match(/[KVN]\d+X/g) ?? []);
        return words.filter(
          (one) => !shown.includes(one.startsWith('N') && found.omitted.length > 0 ? 'note' : one),
        );
      });
      expect({ text, unreported }).toEqual({ text, unreported: [] });
    }
    expect(imported).toBeGreaterThan(TRIALS / 4);
  },
);

it.each(['etcdctl', 'consul'] as const)(
  'accounts for every field of a record from %s',
  (format) => {
    const random = seededRandom(38);
    for (let trial = 0; trial < TRIALS; trial++) {
      const [key, value] = [`/k${trial}`, `v${random.below(10 ** 6)}`];
      const own = format === 'consul' ? { key, flags: 0 } : { key: btoa(key), mod_revision: 2 };
      const fields = Object.entries({ ...own, value: btoa(value), [`extra${trial}`]: 1 });
      const shuffled = Object.fromEntries(
        fields
          .map((one) => [random.below(99), one] as const)
          .sort()
          .map(([, one]) => one),
      );
      const found = read(JSON.stringify([shuffled]), format);
      expect(found).toMatchObject({ keys: [{ key, value }], omitted: [`field "extra${trial}"`] });
    }
  },
);

const PIECES = [
  ...[
    ...HAZARDS,
    '#',
    ' #',
    '\r',
    '\r\n',
    '\n\n',
    '+',
    '@',
    '-',
    '$A',
    '`',
    '!',
    '&',
    '*',
    '|',
    '>',
    '~',
    '---',
    '\\n',
  ],
  ...[
    '\0',
    '\x7f',
    '\x85',
    '\u2028',
    '\ufeff',
    '键',
    '😀',
    'null',
    'on',
    '1.50',
    'key',
    'value',
    'sep=',
    '<<',
  ],
].map((text) => Buffer.from(text));
const BINARY = [Buffer.from([0xf8, 0x0d, 0x7e]), Buffer.from([0xff])];

it.each(['jsonl', 'json', 'yaml', 'csv', 'env'] as const)(
  'imports the same bytes that it exported as %s',
  (format) => {
    const random = seededRandom(38);
    const bytes = () =>
      Buffer.concat(
        Array.from({ length: random.below(5) }, () => pick(random, [...PIECES, ...BINARY])),
      );
    let exported = 0;
    for (let trial = 0; trial < TRIALS; trial++) {
      const entries = new Map<string, Buffer>();
      for (let i = random.below(3); i >= 0; i--) {
        entries.set(
          (format === 'env' ? Buffer.from(`A${i}`) : bytes()).toString('hex') || '20',
          bytes(),
        );
      }
      const kvs = [...entries].map(([key, value]) => ({
        key: Buffer.from(key, 'hex'),
        value,
        lease: 0n,
        createRevision: 2,
        modRevision: 2,
        version: 1,
      }));
      const writer = keyWriter(format, Buffer.alloc(0));
      let text = '';
      try {
        text = writer.head + writer.write(kvs) + (writer.tail ?? '');
      } catch (error) {
        expect([format, error]).toEqual([
          'env',
          expect.objectContaining({ code: 'FailedPrecondition' }),
        ]);
        continue;
      }
      exported++;
      const { keys, faults, choices, omitted } = read(text);
      const bytesOf = (plain?: string, base64 = '') =>
        plain === undefined ? Buffer.from(base64, 'base64') : Buffer.from(plain);
      const back = new Map(
        keys.map((one) => [
          bytesOf(one.key, one.keyBase64).toString('hex'),
          bytesOf(one.value, one.valueBase64),
        ]),
      );
      expect({ text, back, problems: [...faults, ...choices, ...omitted] }).toEqual({
        text,
        back: entries,
        problems: [],
      });
      if (format === 'csv')
        expect(text.replace(/"(?![=+@])(?:[^"]|"")*"/g, '')).not.toMatch(/(^|,)"?[=+@]/m);
    }
    expect(exported).toBeGreaterThan(TRIALS / 4);
  },
);
