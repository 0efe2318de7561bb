// @module-tag integration
/** Puts a credential into generated values, and looks for it in the row of every kind of change. */
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import type { ValueSummary } from '#contract/history/history.ts';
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

/** Commands, headers and URLs in which no field's name marks the credential. */
const USES: readonly ((secret: string) => Table)[] = [
  (secret) => ({ backup: `mysqldump -uroot -p${secret} shop` }),
  (secret) => ({ check: `redis-cli -h cache -a ${secret} ping` }),
  (secret) => ({ start: `redis-server --requirepass ${secret}` }),
  (secret) => ({ probe: `curl -u ops:${secret} https://shop.example.test` }),
  (secret) => ({ probe: `etcdctl --user root:${secret} get /a` }),
  (secret) => ({ header: `proxy_set_header Authorization "Basic ${secret}"` }),
  (secret) => ({ headers: { Cookie: `session=${secret}` } }),
  (secret) => ({ url: `jdbc:oracle:thin:scott/${secret}@db:1521/orcl` }),
  (secret) => ({ dsn: `https://${secret}@sentry.example.test/4` }),
  (secret) => ({ hook: `https://chat.example.test/send?key=${secret}` }),
  // These are recognisable only as copies.
  (secret) => ({ run: `deploy ${secret} now`, db: { password: secret } }),
  (secret) => ({ token: secret, link: `https://shop.example.test/${secret}/status` }),
];
const LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const ALPHABETS = [LETTERS, '0123456789abcdef', `${LETTERS}${LETTERS.toUpperCase()}0123456789`];
const SETTINGS: readonly (readonly [name: string, before: string, after: string])[] = [
  ['version', 'v1.29.3-rc1', 'v1.30.0'],
  ['image', 'redis:7.2.4', 'redis:7.4.0'],
  ['host', 'server001', 'server002'],
  ['peer', 'broker001.eu:92', 'broker002.eu:92'],
  ['timeout', '150000ms', '1h30m15s'],
  ['commit', '9f3c2ab1', '77d0e4c19a2b'],
];

function rowOf(before: string | null, after: string | null): ValueSummary {
  const bytes = (one: string | null) => (one === null ? null : Buffer.from(one));
  return plainSummaryOf(Buffer.from('/app'), { before: bytes(before), after: bytes(after) });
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

it.each(Object.entries(FORMATS))(
  'shows no credential in a command, a header or a URL of %s, but versions, hosts, durations and commits',
  (_, encoders) => {
    for (let seed = 0; seed < USES.length * ALPHABETS.length; seed++) {
      const random = seededRandom(seed + 1);
      const use = USES[seed % USES.length] as (typeof USES)[number];
      const alphabet = [...(ALPHABETS[Math.floor(seed / USES.length)] as string)];
      const makeSecret = () => Array.from({ length: 14 }, () => pick(random, alphabet)).join('');
      const [first, second, encode] = [makeSecret(), makeSecret(), pick(random, encoders)];
      const [name, old, current] = pick(random, SETTINGS);
      const print = (members: Table, setting = old) => encode({ [name]: setting, ...members });
      const text = print(use(first));
      for (const other of [null, print({}), print(use(second)), print(use(second), current)]) {
        const rows = JSON.stringify([rowOf(text, other), rowOf(other, text)]);
        for (const part of [first, second].flatMap((one) => [one.slice(0, 5), one.slice(-5)]))
          expect(rows, `${text}\n${other}`).not.toContain(part);
      }
      expect(rowOf(text, print(use(first), current)), text).toMatchObject({
        left: expect.stringContaining(old),
        right: expect.stringContaining(current),
      });
    }
  },
);
