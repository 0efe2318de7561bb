// @module-tag integration
/** Puts a credential into generated values, and looks for it in the row of every kind of change. */
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { plainSummaryOf } from './summary.ts';
import {
  ENCODERS,
  type Encoder,
  isTable,
  makeSlip,
  pick,
  type Random,
  type Table,
  type Value,
} from './testing/generated-values.ts';

const NAMES = ['password', 'db_password', 'apiKey', 'client_secret', 'token', 'DB_PASS'];
const GROUPS = ['secrets', 'credentials', 'tokens'];
/** Every credential starts with this, and no other text has it. */
const MARK = 'zq';

/** Returns a function that makes the members that hold a credential. */
function pickPlace(random: Random): (secret: string) => Table {
  const [name, group] = [pick(random, NAMES), pick(random, GROUPS)];
  return pick<(secret: string) => Table>(random, [
    (secret) => ({ [name]: secret }),
    (secret) => ({ [group]: { shop: secret } }),
    (secret) => ({ [group]: { prod: { shop: [secret] } } }),
    (secret) => ({ [group]: { [secret]: 'admin' } }),
    (secret) => ({
      env: [
        { name: 'LEVEL', value: 'info' },
        { name, value: secret },
      ],
    }),
    (secret) => ({ env: [{ value: secret, key: name }] }),
    (secret) => ({ url: `postgres://shop:${secret}@db/shop` }),
  ]);
}

function flatten(value: Value, path: string): [path: string, value: string][] {
  if (typeof value !== 'object') return [[path, String(value)]];
  return Object.entries(value).flatMap(([name, one]) =>
    flatten(one, isTable(value) ? `${path && `${path}.`}${name}` : `${path}[${name}]`),
  );
}

const settings =
  (line: (path: string, value: string) => string): Encoder =>
  (table) =>
    flatten(table, '')
      .map(([path, value]) => `${line(path, value)}\n`)
      .join('');

const FORMATS: Record<string, Encoder[]> = {
  'JSON and YAML': ENCODERS['JSON and YAML'] as Encoder[],
  TOML: ENCODERS.TOML as Encoder[],
  properties: [settings((path, value) => `${path}=${value}`)],
  INI: [(table) => `[main]\n${settings((path, value) => `${path} = ${value}`)(table)}`],
  '.env': [settings((path, value) => `${path.replace(/\W+/g, '_').toUpperCase()}="${value}"`)],
};

it.each(Object.entries(FORMATS))(
  'shows no credential of %s, but the setting beside it',
  (_, encoders) => {
    for (let seed = 1; seed <= 70; seed++) {
      const random = seededRandom(seed);
      const [place, encode] = [pickPlace(random), pick(random, encoders)];
      const steps = Array.from({ length: random.below(4) }, () => random.below(2) === 0);
      const print = (members: Table | null, workers = 1) => {
        const nested = steps.reduce<Table>(
          (inner, isList, i) => ({ [`part${i}`]: isList ? [inner] : inner }),
          { title: 'shop', ...members },
        );
        return encode({ region: 'eu', workers, ...(members && nested) });
      };
      const [first, second] = [`${MARK}first${seed}`, `${MARK}second${seed}`];
      const text = print(place(first));
      const rowOf = (before: string | null, after: string | null) => {
        const bytes = (one: string | null) => (one === null ? null : Buffer.from(one));
        return plainSummaryOf(Buffer.from('/app'), { before: bytes(before), after: bytes(after) });
      };
      const versions = [
        null,
        print(place(second)),
        print(place(second), 2),
        print({}),
        print(null),
        pick(random, Object.values(FORMATS).flat())({ region: 'eu', ...place(second) }),
        ...Array.from({ length: 4 }, () => makeSlip(text, random)),
      ];
      for (const other of versions) {
        const rows = JSON.stringify([rowOf(text, other), rowOf(other, text)]);
        expect(rows.toLowerCase(), `seed ${seed}\n${text}\n${other}`).not.toContain(MARK);
      }
      expect(rowOf(text, print(place(first), 2)).left, text).toMatch(/workers: "?1/i);
    }
  },
);
