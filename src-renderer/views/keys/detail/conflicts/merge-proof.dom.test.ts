/** Runs with the component tests, because only Svelte's browser build caches the merge that a draft derives. */
import { describe, expect, test } from 'vitest';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { holdVersion } from '../../changes/held-version.ts';
import { describeChanges, findDisplacedEdit, findNearest } from '../../changes/shown-changes.ts';
import {
  edit,
  FORMATS,
  type Format,
  generateCase,
  type Item,
  SEEDS,
  SETTINGS,
} from '../../testing/merge-cases.ts';
import { RELEASED_MERGES } from '../../testing/released-merges.ts';
import { Draft } from '../drafts/draft.svelte.ts';

/** The fields that the review shows without scrolling. */
const VISIBLE_FIELDS = 7;

const detail = (text: string, modRevision: number) =>
  ({ key: utf8Encode('/k'), value: utf8Encode(text), modRevision }) as KeyDetail;

function draftOf(base: string, theirs: string, mine: string): Draft {
  const draft = new Draft(detail(base, 1));
  draft.type(mine);
  draft.latest = { theirs: detail(theirs, 2) };
  return draft;
}

function textOf(draft: Draft | null): string | null {
  return draft?.bytes.ok ? utf8Decode(draft.bytes.bytes) : null;
}

/** Returns what Merge and save would write without a confirmation, or null if it stops. */
function mergeUnseen(base: string, theirs: string, mine: string): string | null {
  return textOf(draftOf(base, theirs, mine).merged);
}

for (const [name, format] of Object.entries(FORMATS)) {
  describe(`a merge of ${name}`, () => checkMerges(name, format));
}

function checkMerges(name: string, format: Format): void {
  const seeds = Array.from({ length: SEEDS }, (_, seed) => seed);
  const generate = () =>
    seeds.map((seed) => {
      const one = generateCase(format, seed);
      const draft = draftOf(one.print(one.base), one.print(one.theirs), one.print(one.mine));
      return { ...one, seed, draft, released: RELEASED_MERGES[name]?.[seed] ?? '' };
    });
  let generated: ReturnType<typeof generate> | undefined;
  const listCases = () => (generated ??= generate());
  const seedsOf = (cases: { seed: number }[]) => cases.map(({ seed }) => seed);

  test('needs a confirmation, or leaves every change on the item that it was made on', () => {
    const unseen = listCases().filter(
      ({ draft, isNamed }) => isNamed && !draft.isDoubtful && draft.merged,
    );
    const wrong = unseen.filter(
      ({ draft, theirs, isCorrect }) => !isCorrect(textOf(draft.merged), theirs),
    );
    expect(seedsOf(wrong)).toEqual([]);
    expect(unseen.length).toBeGreaterThan(seeds.length / 40);
  });

  test('needs a confirmation or a decision wherever 0.9.0 stopped', () => {
    const stopped = listCases().filter(({ released }) => 'rs'.includes(released));
    const isUnseen = ({ draft }: { draft: Draft }) => draft.proposal !== null && !draft.isDoubtful;
    expect(seedsOf(stopped.filter(isUnseen))).toEqual([]);
  });

  test('shows the name of the item if an edit would land on another one', () => {
    for (const { seed, draft, base, theirs, mine, labelOf, isCorrect } of listCases()) {
      if (draft.proposal === null || isCorrect(textOf(draft.proposal), theirs)) continue;
      // The user's own move or replacement of an item is visible in the user's change.
      if (mine.some(({ identity }, i) => identity !== base[i]?.identity)) continue;
      const displaced = base.filter(
        (item, i) => item !== mine[i] && item.identity !== theirs[i]?.identity,
      );
      const held = holdVersion(draft, null);
      const changes = held ? describeChanges(draft.key, held) : [];
      const middle = held ? findNearest(changes, held) : 0;
      const first = Math.min(
        middle - Math.floor(VISIBLE_FIELDS / 2),
        changes.length - VISIBLE_FIELDS,
      );
      const shown = changes
        .slice(Math.max(0, first))
        .slice(0, VISIBLE_FIELDS)
        .flatMap(({ name, from, to }) => [name.split('.')[0]?.replace(/^s/, ''), from, to])
        .concat((held && findDisplacedEdit(draft.text, held)?.to.replace(/^s|\.\w+$/g, '')) || null)
        .flatMap((text) => text?.split(/[^\w.-]+/));
      const labels = displaced
        .flatMap((item) => [item, theirs[base.indexOf(item)] ?? item])
        .map(labelOf);
      const isRevealed = labels.some((label) => shown.includes(label));
      expect(isRevealed || displaced.length === 0, `seed ${seed}: ${shown}`).toBe(true);
    }
  });

  test('saves whatever 0.8.0 merged correctly after one confirmation, while its writer continues', () => {
    const failed = listCases().filter(({ base, theirs, mine, print, isCorrect, released }) => {
      if (!'rb'.includes(released)) return false;
      const draft = draftOf(print(base), print(theirs), print(mine));
      const held = holdVersion(draft, null);
      if (held?.isDoubtful)
        draft.confirmation = { text: draft.text, seen: held, merged: held.proposal?.text ?? '' };
      if (!draft.isApplied && !isCorrect(textOf(draft.merged), theirs)) return true;
      const later = theirs.map((item) => rewrite(item, base[item.identity]));
      draft.latest = { theirs: detail(print(later), 3) };
      return !draft.isApplied && !isCorrect(textOf(draft.merged), later);
    });
    expect(seedsOf(failed)).toEqual([]);
  });

  test('keeps an edit beside counters and timestamps that change in place', () => {
    for (const seed of seeds.slice(0, 30)) {
      const { random, base, print, isNamed } = generateCase(format, seed);
      if (!isNamed) continue;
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
}

/** Gives new values to the settings that the other client has changed before. */
function rewrite(item: Item, old: Item | undefined): Item {
  const changed = SETTINGS.filter((setting) => old !== undefined && item[setting] !== old[setting]);
  return { ...item, ...Object.fromEntries(changed.map((setting) => [setting, 5])) };
}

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
    'a failover swaps nested hosts',
    '{"a":{"conn":{"host":"x"},"w":1},"b":{"conn":{"host":"y"},"w":1}}',
    '{"a":{"conn":{"host":"y"},"w":1},"b":{"conn":{"host":"x"},"w":1}}',
    '{"a":{"conn":{"host":"x"},"w":1},"b":{"conn":{"host":"y"},"w":0}}',
  ],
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
