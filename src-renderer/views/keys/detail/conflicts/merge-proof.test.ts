import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { type Random, seededRandom } from '#base/prng.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { Draft } from '../drafts/draft.svelte.ts';

/** Returns what Merge and save would write, or null if it stops. */
function mergeUnseen(base: string, theirs: string, mine: string): string | null {
  const detail = (text: string, modRevision: number) =>
    ({ key: utf8Encode('/k'), value: utf8Encode(text), modRevision }) as KeyDetail;
  const draft = new Draft(detail(base, 1));
  draft.type(mine);
  draft.latest = { theirs: detail(theirs, 2) };
  const bytes = draft.merged?.bytes;
  return bytes?.ok ? utf8Decode(bytes.bytes) : null;
}

/** The merge is not told which field shows `identity`. */
interface Item {
  identity: number;
  weight: number;
  mode: number;
  load: number;
  seen: number;
}
type Row = Record<string, string | number>;
type Setting = Exclude<keyof Item, 'identity'>;

const SETTINGS: Setting[] = ['weight', 'mode', 'load', 'seen'];
const SEEDS = 150;

function settingsOf({ weight, mode, load, seen }: Item): Row {
  return { seen: `2026-01-01T10:00:0${seen}Z`, mode: 'abcdef'.charAt(mode), weight, load };
}

const SHAPES: ((item: Item) => Row)[] = [
  (item) => ({ host: `10.0.0.${item.identity}`, port: 80, ...settingsOf(item) }),
  (item) => ({ ...settingsOf(item), name: `n${item.identity}` }),
  (item) => ({ id: item.identity, ...settingsOf(item) }),
  (item) => ({ host: 'localhost', port: 8_000 + item.identity, ...settingsOf(item) }),
  (item) => ({ queue: `q${item.identity}`, ...settingsOf(item) }),
];

const lines = (row: Row, print: (name: string, value: unknown) => string) =>
  Object.entries(row)
    .map(([name, value]) => `${print(name, value)}\n`)
    .join('');
const pairs = (row: Row, lead = '') => lines(row, (name, value) => `${lead}${name}=${value}`);
const each = (print: (row: Row, i: number) => string) => (rows: Row[]) => rows.map(print).join('');
const titleOf = (row: Row) => [row.host, row.port, row.name, row.id, row.queue].join('');

const FORMATS: Record<string, (rows: Row[]) => string> = {
  'compact JSON': (nodes) => JSON.stringify({ nodes }),
  'indented JSON': (nodes) => JSON.stringify(nodes, null, 4),
  'a YAML list': (nodes) => stringify({ nodes }, { indentSeq: false }),
  'YAML sections': each((row) => stringify({ [`s${titleOf(row)}`]: row })),
  'YAML documents': each((row) => `---\n${stringify(row)}`),
  'INI sections': each((row) => `[${titleOf(row)}]\n${pairs(row)}\n`),
  'TOML tables': each((row) => `[[nodes]]\n${pairs(row)}`),
  'blocks in braces': each(
    (row) => `node {\n${lines(row, (name, value) => `  ${name} ${value};`)}}\n`,
  ),
  XML: each(
    (row) => `<node>\n${lines(row, (name, value) => `  <${name}>${value}</${name}>`)}</node>\n`,
  ),
  'numbered properties': each((row, i) => pairs(row, `nodes[${i}].`)),
  'variables that end with a number': each((row, i) =>
    lines(row, (name, value) => `${name}_${i}=${value}`),
  ),
  'records without headings': each((row) => `${pairs(row)}\n`),
};

const newItem = (identity: number): Item => ({ identity, weight: 1, mode: 0, load: 0, seen: 0 });

function edit(items: Item[], at: number, setting: Setting, value: number): Item[] {
  return items.map((item, i) => (i === at ? { ...item, [setting]: value } : item));
}

/** Edits, inserts, removes, replaces and reorders items. */
function mutate(random: Random, base: Item[], side: 2 | 3): Item[] {
  let items = base;
  for (let step = random.below(2); step < 2; step++) {
    const [at, to] = [random.below(items.length), random.below(items.length)];
    // Nothing could distinguish the user's copy of an item, including its time, from an edit of its name.
    const added = { ...newItem(side * 10 + step), seen: side === 3 ? 9 : 0 };
    const restructured = [
      items.toSpliced(at + random.below(2), 0, added),
      items.toSpliced(at, 1),
      items.with(at, added),
      items.toSpliced(at, 1).toSpliced(to, 0, items[at] as Item),
      items.toReversed(),
    ];
    items =
      restructured[random.below(10)] ?? edit(items, at, SETTINGS[random.below(4)] as Setting, side);
  }
  return items;
}

/** Merges by the hidden identities, in no particular order. Returns null if the changes contradict each other. */
function mergeByIdentity(base: Item[], theirs: Item[], mine: Item[]): Item[] | null {
  const merged = [...theirs, ...mine].filter(({ identity }) => identity >= base.length);
  for (const old of base) {
    const kept = [...theirs, ...mine].filter(({ identity }) => identity === old.identity);
    const item = { ...old };
    for (const setting of SETTINGS) {
      const changed = kept.filter((one) => one[setting] !== old[setting]);
      if (changed.length > 0 && changed.length === kept.length) return null;
      item[setting] = (changed[0] ?? old)[setting];
    }
    if (kept.length === 2) merged.push(item);
  }
  return merged;
}

describe.each(Object.entries(FORMATS))('an unseen merge of %s', (_, format) => {
  function generate(seed: number) {
    const random = seededRandom(seed);
    const shape = SHAPES[seed % SHAPES.length] as (item: Item) => Row;
    const base = Array.from({ length: 3 + random.below(3) }, (_, i) => newItem(i));
    return { random, base, print: (items: Item[]) => format(items.map(shape)) };
  }

  /** Orders the items as `text` does, by repeatedly taking the one that continues it furthest. */
  function orderLike(text: string, items: Item[], print: (items: Item[]) => string): Item[] {
    const ordered: Item[] = [];
    const measure = (item: Item) =>
      [...print([...ordered, item]), ''].findIndex((char, i) => char !== text[i]);
    for (const rest = [...items]; rest.length > 0; ) {
      const lengths = rest.map(measure);
      ordered.push(...rest.splice(lengths.indexOf(Math.max(...lengths)), 1));
    }
    return ordered;
  }

  test('stops, or leaves every change on the item that it was made on', () => {
    const wrongSeeds: number[] = [];
    let merges = 0;
    for (let seed = 0; seed < SEEDS; seed++) {
      const { random, base, print } = generate(seed);
      const [theirs, mine] = [mutate(random, base, 2), mutate(random, base, 3)];
      const merged = mergeUnseen(print(base), print(theirs), print(mine));
      if (merged === null) continue;
      merges++;
      const expected = mergeByIdentity(base, theirs, mine);
      if (!expected || merged !== print(orderLike(merged, expected, print))) wrongSeeds.push(seed);
    }
    expect(wrongSeeds).toEqual([]);
    expect(merges).toBeGreaterThan(SEEDS / 20);
  });

  test('keeps an edit beside counters and timestamps that change in place', () => {
    for (let seed = 0; seed < 30; seed++) {
      const { random, base, print } = generate(seed);
      const theirs = base.map((item) => ({
        ...item,
        load: random.below(9),
        seen: random.below(9),
      }));
      const change = [random.below(base.length), seed % 2 ? 'weight' : 'mode', 3] as const;
      const merged = mergeUnseen(print(base), print(theirs), print(edit(base, ...change)));
      expect(merged, `seed ${seed}`).toBe(print(edit(theirs, ...change)));
    }
  });
});

test.each([
  [
    'a field is added to a section that was commented out',
    'db:\n  host: a\ncache:\n  host: b\n',
    'db:\n  host: a\ncache:\n  host: b\n  port: 1\n',
    'db:\n  host: a\n#cache:\n#  host: b\n',
  ],
  ['both sides add a property', 'a=1\nb=1\n', 'timeout=1\na=1\nb=1\n', 'a=1\nb=1\ntimeout=2\n'],
  ['a heading is inserted above the edit', '[a]\nx=1\ny=1', '[a]\n[b]\nx=1\ny=1', '[a]\nx=1\ny=2'],
  ['a heading is replaced', 'Host a\n x 1\n y 1', 'Host b\n x 1\n y 1', 'Host a\n x 1\n y 2'],
  [
    'comments that name items are swapped',
    '#a\nw=1\n#b\nw=1',
    '#b\nw=1\n#a\nw=1',
    '#a\nw=1\n#b\nw=0',
  ],
  [
    'the only item is replaced',
    '[{"shard":1,"w":1}]',
    '[{"shard":2,"w":1}]',
    '[{"shard":1,"w":0}]',
  ],
  [
    'a removed item has been renumbered',
    'n0.q=a\nn1.q=b\nn1.w=1\nn2.q=c\n',
    'n0.q=a\nn1.q=c\nn1.w=1\n',
    'n0.q=a\nn1.q=b\nn1.w=1\n',
  ],
  [
    'numbered JSON fields pass to another item',
    '{"n.0.host":"a","n.0.w":1}',
    '{"n.0.host":"b","n.0.w":1}',
    '{"n.0.host":"a","n.0.w":0}',
  ],
  [
    'a parallel list is reordered',
    '{"hosts":["a","b"],"w":[1,1]}',
    '{"hosts":["b","a"],"w":[1,1]}',
    '{"hosts":["a","b"],"w":[1,0]}',
  ],
  [
    'a date that names an item changes',
    '- day: 2026-01-01\n  w: 1',
    '- day: 2026-01-02\n  w: 1',
    '- day: 2026-01-01\n  w: 0',
  ],
  [
    'a database number changes',
    '[{"host":"a","db":1,"w":1}]',
    '[{"host":"a","db":2,"w":1}]',
    '[{"host":"a","db":1,"w":0}]',
  ],
  [
    'a port within a line changes',
    '- q: a\n  to: {port: 1}\n  w: 1',
    '- q: a\n  to: {port: 2}\n  w: 1',
    '- q: a\n  to: {port: 1}\n  w: 0',
  ],
  ['a parallel YAML list changes', 'h:\n- a\nw:\n- 1', 'h:\n- b\nw:\n- 1', 'h:\n- a\nw:\n- 0'],
  ['a prefix passes to another host', 'p.host=a\np.w=1', 'p.host=b\np.w=1', 'p.host=a\np.w=0'],
  ['a tuple is replaced', '[["a",1],["b",1]]', '[["a",1],["c",1]]', '[["a",1],["b",0]]'],
  [
    'a nested name changes',
    '[{"w":1,"m":{"n":"a"}}]',
    '[{"w":1,"m":{"n":"b"}}]',
    '[{"w":0,"m":{"n":"a"}}]',
  ],
])('stops if %s', (_, base, theirs, mine) => {
  expect(mergeUnseen(base, theirs, mine)).toBeNull();
});

// The other client changes every 77 to 78.
test.each([
  ['a new name of an item', '- host: a\n  hits: 77\n', '- host: b\n  hits: 77\n'],
  [
    'an item that starts with a counter',
    '[{"n":77,"host":"a","w":1}]',
    '[{"n":77,"host":"a","w":0}]',
  ],
  ['a section that starts with a counter', 's:\n  n: 77\n  mode: a\n', 's:\n  n: 77\n  mode: b\n'],
  [
    'an inserted item',
    '[{"id":1,"n":77},{"id":2,"n":77}]',
    '[{"id":1,"n":77},{"id":3},{"id":2,"n":77}]',
  ],
  ['a line after a generated comment', '# run 77\na=1\n', '# run 77\nb=1\na=1\n'],
  [
    'a line among repeated names',
    'n 77\nallow a\ndeny b\nallow c',
    'n 77\nallow a\ndeny b\nallow c\ndeny d',
  ],
  [
    'an item with a counter within a line',
    '- host: a\n  w: 1\n  s: {n: 77}',
    '- host: a\n  w: 0\n  s: {n: 77}',
  ],
  [
    'an item with a commented counter',
    '[[s]]\nhost=a\nw=1\nn=77 // live',
    '[[s]]\nhost=a\nw=0\nn=77 // live',
  ],
  ['a number in a list', '[77,1]', '[77,2]'],
])('merges %s beside a writer', (_, base, mine) => {
  const tick = (text: string) => text.replaceAll('77', '78');
  expect(mergeUnseen(base, tick(base), mine)).toBe(tick(mine));
});
