// @module-tag integration
import { describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import {
  ENCODERS,
  type Encoder,
  generator,
  isTable,
  type Random,
  shuffle,
  type Table,
  type Value,
} from '../testing/generated-values.ts';
import { listDifferences } from './differences.ts';
import { readTrees } from './read.ts';
import { isScalar, lineageOf, type ValueNode } from './tree.ts';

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
