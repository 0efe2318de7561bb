import { dump } from 'js-yaml';
import { stringify as printToml } from 'smol-toml';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { seededRandom } from '#base/prng.ts';
import { listDifferences } from './differences.ts';
import { readTrees } from './read.ts';
import { isScalar, lineageOf, type ValueNode } from './tree.ts';

type Random = ReturnType<typeof seededRandom>;
type Value = string | number | Value[] | Table;
type Table = { [name: string]: Value };
type Encoder = (value: Table) => string;

const TEXTS = ['v', 'two words ', 'a: b ', '# ', "it's ", '"q" ', '北京', 'http://h/p?x=', '- '];
const isTable = (value: Value): value is Table =>
  typeof value === 'object' && !Array.isArray(value);

/** Makes values in which no scalar and no name occurs twice, so that each change has one description. */
function generator(random: Random, hasTypes: boolean) {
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

function print(value: Value | undefined): string {
  if (typeof value !== 'object') return JSON.stringify(value) ?? 'none';
  const members = Object.entries(value).map(
    ([name, one]) => (isTable(value) ? name : '') + print(one),
  );
  return `(${isTable(value) ? members.sort() : members})`;
}

function toValue(node: ValueNode): Value {
  if (isScalar(node)) return node.kind === 'text' ? node.value : Number(node.value);
  if (node.kind === 'list') return node.children.map(toValue);
  return Object.fromEntries(node.children.map((child) => [child.name, toValue(child)]));
}

/** Makes up to three changes, each in another container, and returns their descriptions. */
function change(
  root: Table,
  random: Random,
  make: ReturnType<typeof generator>,
  hasTypes: boolean,
) {
  const containers: { value: Table | Value[]; path: string[] }[] = [];
  const collect = (value: Value, path: string[]) => {
    if (typeof value !== 'object') return;
    containers.push({ value, path });
    for (const [name, one] of Object.entries(value))
      collect(one, isTable(value) ? [...path, name] : path);
  };
  collect(root, []);
  const chosen = new Set(
    Array.from({ length: random.below(4) }, () => containers[random.below(containers.length)]),
  );
  const holdsChosen = (value: Value): boolean =>
    typeof value === 'object' &&
    ([...chosen].some((one) => one?.value === value) || Object.values(value).some(holdsChosen));
  return containers
    .filter((one) => chosen.has(one))
    .flatMap(({ value, path }) => {
      const kind = random.below(4);
      if (isTable(value)) {
        // An item keeps its label, because it would otherwise be another item.
        const names = Object.keys(value).filter((one) => one.startsWith('f'));
        const name = kind === 0 ? make.name() : (names[random.below(names.length)] as string);
        const old = value[name];
        if (old !== undefined && (holdsChosen(old) || (!hasTypes && isTable(old)))) return [];
        if (kind === 1) delete value[name];
        else value[name] = kind === 2 && typeof old === 'number' ? String(old) : make.scalar();
        return `${[...path, name]}: ${print(old)} > ${print(value[name])}`;
      }
      const [old] = value as [Value];
      if (kind === 0 && value.length > 2) {
        value.push(value.shift() as Value);
        return `${path}: moved`;
      }
      if (kind === 1 && value.length > 1 && !holdsChosen(old))
        return `${path}: ${print(value.shift())} > none`;
      const added = isTable(old) ? make.item(0) : make.scalar();
      value.splice(random.below(value.length + 1), 0, added);
      return `${path}: none > ${print(added)}`;
    });
}

function shuffle(value: Value, random: Random): Value {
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

const ENCODERS: Record<string, Encoder[]> = {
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
    withCrlf(settings((name, text) => `export ${name}='${text}'`)),
  ],
};

function compare(before: string, after: string): string[] {
  return listDifferences(...readTrees([before, after])).map(({ from, to, isMoved }) => {
    const field = to ?? from;
    const path = field ? lineageOf(field).flatMap(({ node }) => node.name || []) : [];
    const [old, current] = [from, to].map((one) => print(one && toValue(one.node)));
    return isMoved ? `${path}: moved` : `${path}: ${old} > ${current}`;
  });
}

describe.each(Object.entries(ENCODERS))('two encoders of %s', (format, encoders) => {
  it('differ in exactly the changes that were made', () => {
    const hasTypes = !format.startsWith('INI');
    let total = 0;
    for (let seed = 1; seed <= 300; seed++) {
      const random = seededRandom(seed);
      const make = generator(random, hasTypes);
      const value = hasTypes ? make.table(3) : { ...make.table(0), [make.name()]: make.table(0) };
      const encode = () =>
        (encoders[random.below(encoders.length)] as Encoder)(shuffle(value, random) as Table);
      const before = encode();
      const expected = change(value, random, make, hasTypes);
      const after = encode();
      // TOML writes each table of a list separately, so the removal of the entire list is one change for each.
      if (format === 'TOML' && expected.some((one) => /: \(.*\(.* > none$/.test(one))) continue;
      expect(compare(before, after).sort(), `seed ${seed}\n${before}\n${after}`).toEqual(
        expected.sort(),
      );
      total += expected.length;
    }
    expect(total).toBeGreaterThan(200);
  });
});

describe('the limits', () => {
  const nested = (depth: number, open: string, close: string) =>
    `${open.repeat(depth)}1${close.repeat(depth)}`;
  const aliases = (levels: number) =>
    Array.from(
      { length: levels },
      (_, i) => `a${i}: &a${i} [${Array(9).fill(i ? `*a${i - 1}` : 'x')}]`,
    ).join('\n');

  it.each([
    ['JSON with 50 levels', nested(50, '{"a":', '}'), 'yaml'],
    ['JSON with 10,000 levels', nested(10_000, '[', ']'), 'lines'],
    ['TOML with 50 levels', `a = ${nested(50, '[', ']')}`, 'toml'],
    ['TOML with 10,000 levels', `a = ${nested(10_000, '[', ']')}`, 'settings'],
    ['a name with 10,000 parts', `${'a.'.repeat(10_000)}a = 1`, 'lines'],
    ['aliases of 700 values', aliases(3), 'yaml'],
    ['aliases of a billion values', aliases(10), 'lines'],
    ['an alias of itself', 'a: &a [*a]', 'lines'],
    ['a repeated name in JSON', '{"a":1,"a":2}', 'lines'],
    ['a repeated section', '[a]\nn=1\n[a]\nm=2', 'lines'],
  ])('read %s', (_, text, format) => {
    expect(readTrees([text])[0].format).toBe(format);
  });

  it.each([50, 5_000])('report %i inserted items without a move', (count) => {
    const list = (from: number) =>
      JSON.stringify(Array.from({ length: 300 - from }, (_, i) => ({ id: from + i })));
    const found = compare(list(0), list(-count));
    expect([found.length, found.filter((one) => !one.startsWith(': none >'))]).toEqual([count, []]);
  });

  it.each([20, 2_000])('report only moves in a reversed list of %i items', (length) => {
    const list = Array.from({ length }, (_, i) => i);
    expect(new Set(compare(JSON.stringify(list), JSON.stringify(list.toReversed())))).toEqual(
      new Set([': moved']),
    );
  });

  it.each([20, 2_000])('find an edit and a removal in a reversed list of %i items', (length) => {
    const list = Array.from({ length }, (_, i) => ({ name: `node-${i}`, weight: 1 }));
    const edited = list.with(5, { name: 'node-5', weight: 2 }).toSpliced(9, 1).toReversed();
    const found = compare(JSON.stringify(list), JSON.stringify(edited));
    expect(found.filter((one) => one !== ': moved').sort()).toEqual([
      `: ${print(list[9] as Value)} > none`,
      'weight: 1 > 2',
    ]);
  });
});
