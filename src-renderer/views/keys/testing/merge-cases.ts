/** Generates two concurrent changes to a list of items in many formats, and knows their correct merge. */
import { stringify } from 'yaml';
import { type Random, seededRandom } from '#base/prng.ts';

/** The merge is not told which field shows `identity`. */
export interface Item {
  identity: number;
  weight: number;
  mode: number;
  load: number;
  seen: number;
  check: number;
}
type Row = Record<string, string | number>;
export type Format = (rows: Row[]) => string;
export type Setting = Exclude<keyof Item, 'identity'>;

export const SETTINGS: Setting[] = ['weight', 'mode', 'load', 'seen', 'check'];
export const SEEDS = 140;

function settingsOf({ weight, mode, load, seen, check }: Item): Row {
  const lastCheck =
    ['200 OK in 12 ms', '850µs', '5/100', '1.2 GiB', '0/30001A0', 'timed out'][check] ?? '';
  return {
    seen: `2026-01-01T10:00:0${seen}Z`,
    mode: 'abcdef'.charAt(mode),
    weight,
    load,
    lastCheck,
  };
}

const SHAPES: ((item: Item) => Row)[] = [
  (item) => ({ host: `10.0.0.${item.identity}`, port: 80, ...settingsOf(item) }),
  (item) => ({ ...settingsOf(item), name: `n${item.identity}` }),
  (item) => ({ id: item.identity, ...settingsOf(item) }),
  (item) => ({ host: 'localhost', port: 8_000 + item.identity, ...settingsOf(item) }),
  (item) => ({ queue: `q${item.identity}`, ...settingsOf(item) }),
  (item) => ({ plan: 'free', tenant: 100 + item.identity, ...settingsOf(item) }),
  (item) => ({ plan: 'free', ...settingsOf(item), owner: `team-${item.identity}` }),
];

const lines = (row: Row, print: (name: string, value: unknown) => string) =>
  Object.entries(row)
    .map(([name, value]) => `${print(name, value)}\n`)
    .join('');
const pairs = (row: Row, lead = '') => lines(row, (name, value) => `${lead}${name}=${value}`);
const each = (print: (row: Row, i: number) => string) => (rows: Row[]) => rows.map(print).join('');
const titleOf = (row: Row) =>
  String(
    row.tenant ??
      row.owner ??
      row.queue ??
      row.name ??
      row.id ??
      (row.port === 80 ? row.host : row.port),
  );

export const FORMATS: Record<string, Format> = {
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

const newItem = (identity: number): Item => ({
  identity,
  weight: 1,
  mode: 0,
  load: 0,
  seen: 0,
  check: 0,
});

export function edit(items: Item[], at: number, setting: Setting, value: number): Item[] {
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

/** Orders the items as `text` does, by repeatedly taking the one that continues it furthest. */
function orderLike(text: string, items: Item[], print: (items: Item[]) => string): Item[] {
  const ordered: Item[] = [];
  const measure = (item: Item) =>
    [...print([...ordered, item]), ''].findIndex((char, i) => char !== text[i]);
  for (const rest = [...items]; rest.length > 0;) {
    const lengths = rest.map(measure);
    ordered.push(...rest.splice(lengths.indexOf(Math.max(...lengths)), 1));
  }
  return ordered;
}

export interface MergeCase {
  random: Random;
  base: Item[];
  theirs: Item[];
  mine: Item[];
  /** False if no rule could know which field names the item. */
  isNamed: boolean;
  print: (items: Item[]) => string;
  /** Returns the value of the field that names an item. */
  labelOf: (item: Item) => string;
  /** Returns whether a text is the merge of `mine` with these items of the other client. */
  isCorrect: (text: string | null, theirs: Item[]) => boolean;
}

export function generateCase(format: Format, seed: number): MergeCase {
  const random = seededRandom(seed);
  const shape = SHAPES[seed % SHAPES.length] as (item: Item) => Row;
  const base = Array.from({ length: 3 + random.below(3) }, (_, i) => newItem(i));
  const [moved, mine] = [mutate(random, base, 2), mutate(random, base, 3)];
  // In a third of the cases, a health checker has also written.
  const theirs = seed % 3 === 0 ? moved.map((item) => ({ ...item, check: 4 })) : moved;
  const print = (items: Item[]) => format(items.map(shape));
  const isCorrect = (text: string | null, items: Item[]) => {
    const expected = mergeByIdentity(base, items, mine);
    return text !== null && expected !== null && text === print(orderLike(text, expected, print));
  };
  const labelOf = (item: Item) => titleOf(shape(item));
  const isNamed = !('plan' in shape(newItem(0)));
  return { random, base, theirs, mine, isNamed, print, labelOf, isCorrect };
}
