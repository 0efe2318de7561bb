// @module-tag integration

import { expect, test } from 'vitest';
import { type Random, seededRandom } from '#base/prng.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { checkJson, tokensOf } from '#lib/text/json-text.ts';
import { inFull } from '#test/support/full.ts';
import { Draft } from '../drafts/draft.svelte.ts';
import { type Choice, listChoices, MergeModel } from './merge.svelte.ts';

/** Edits `base` in the editor, merges with `theirs`, and returns what a save would store. */
function save(base: string, theirs: string, edit: (text: string) => string): string | null {
  const detail = (text: string, modRevision: number) =>
    ({ key: utf8Encode('/k'), value: utf8Encode(text), modRevision }) as KeyDetail;
  const draft = new Draft(detail(base, 1));
  draft.type(edit(draft.text));
  draft.latest = { theirs: detail(theirs, 2) };
  draft.startMerge();
  expect(draft.merge?.model?.open).toBe(0);
  draft.finishMerge();
  return draft.bytes.ok ? utf8Decode(draft.bytes.bytes) : null;
}

const LONG = `"note":"${'x'.repeat(60)}"`;

test.each([
  ['short', '{"host":"a","ttl":60}', '{"host":"b","ttl":60}'],
  ['long', `{"host":"a","ttl":60,${LONG}}`, `{"host":"b","ttl":60,${LONG}}`],
  ['long and then indented', `{"host":"a","ttl":60,${LONG}}`, `{\n\t"ttl": 60,\n\t${LONG}\n}\n`],
  ['minified by them', '{\n  "host": "a",\n  "ttl": 60\n}', '{"host":"b","ttl":60}'],
  ['CRLF', '{\r\n "a": 1,\r\n "ttl": 60\r\n}\r\n', '{\r\n "a": 2,\r\n "ttl": 60\r\n}\r\n'],
  ['reordered', '{"host": "a", "ttl": 60}', '{"ttl": 60, "host": "b"}'],
  ['duplicated', '{"a":1,"a":2,"ttl":60}', '{"a":1,"a":9007199254740993,"ttl":60}'],
  ['escaped', '{"北":"/","ttl":60}', String.raw`{"\u5317":"\/","ttl":60}`],
  ['array', '[{"id":1},{"id":2,"ttl":60}]', '[{"id":1},{"id":2,"ttl":60},{"id":3}]'],
])('an edit of %s JSON changes nothing else in the stored value', (_, base, theirs) => {
  expect(save(base, theirs, (text) => text.replace('60', '30'))).toBe(theirs.replace('60', '30'));
});

test('offers both sides for the items of an array, but not for a field, whose name would repeat', () => {
  const model = new MergeModel('{"a":1,"b":[1]}', '{"a":2,"b":[2]}', '{"a":3,"b":[3]}');
  expect(model.decisions.map((one) => listChoices(one).includes('both'))).toEqual([false, true]);
});

test.each([
  ['{}', '{"a":1}', '{"b":2}', '{"a":1,"b":2}'],
  ['{"a":1,"b":2}', '{"b":2}', '{"a":1}', '{}'],
  ['{"a":1}', '{\n  "a": 2\n}', '{"a":1,"b":[1]}', '{\n  "a": 2,\n  "b": [\n    1\n  ]\n}'],
  ['{"a":1,"b":2}', '{"a":3,"b":2}', '{\n "b": 2,\n "a": 1\n}', '{\n "b": 2,\n "a": 3\n}'],
])('merges %j, %j and %j', (base, theirs, mine, text) => {
  expect(new MergeModel(base, theirs, mine)).toMatchObject({ text, conflicts: 0 });
});

test.each([
  ['{"a":{"n":1}}', '{"a":{"n":2}}', '{"a":{"n":3}}', 'a.n'],
  ['{"a":{"n":1},"b":1}', '{"b":1}', '{"a":{"n":3},"b":1}', 'a'],
  ['{"id":1}', '{"id":9007199254740992}', '{"id":9007199254740993}', 'id'],
  // The user's edit must not land in the element that has taken the place of theirs.
  [
    '[{"h":1,"w":1},{"h":2,"w":1}]',
    '[{"h":2,"w":1,"x":1},{"h":3}]',
    '[{"h":1,"w":5},{"h":2,"w":1}]',
    '[0]',
  ],
])('reports one conflict for %j, %j and %j', (base, theirs, mine, path) => {
  const open = new MergeModel(base, theirs, mine).decisions.filter(({ choice }) => choice === null);
  expect(open.map(({ members }) => members?.path)).toEqual([path]);
});

test('typing at the end of a value resolves its own conflict, and not the next one', () => {
  const model = new MergeModel('{"a":1,"b":1}', '{"a":2,"b":2}', '{"a":3,"b":3}');
  model.edit('{"a":30,"b":3}', [{ from: 6, to: 6, insert: '0' }]);
  expect(model.decisions.map(({ choice }) => choice)).toEqual(['edited', null]);
  model.choose(1, 'theirs');
  expect(model.text).toBe('{"a":30,"b":2}');
});

test('invalid and very deep JSON is merged by lines', () => {
  const deep = (n: number) => `${'['.repeat(3_000)}${n}${']'.repeat(3_000)}`;
  expect(new MergeModel(deep(1), deep(2), deep(1)).text).toBe(deep(2));
  expect(new MergeModel('{\na\n\nb', '{\nA\n\nb', '{\na\n\nB').text).toBe('{\nA\n\nB');
});

/** A scalar's spelling, or the members of a container. The names in an array are empty. */
type Value = string | { isList: boolean; members: [name: string, value: Value][] };

const NAMES = String.raw`"a"|"b"|"c"|"d"|"\u5317"|"{ ,:"|""`.split('|');
const SCALARS = String.raw`1.50|-0|1E+400|12345678901234567890|null|"\/\""|"[ "|"北"`.split('|');
const LAYOUTS = [
  { comma: ',', colon: ':', indent: null },
  { comma: ', ', colon: ': ', indent: null },
  { comma: ' , ', colon: ' : ', indent: null },
  { comma: ',', colon: ': ', indent: '    ' },
  { comma: ',', colon: ' : ', indent: '\t' },
] as const;

const pick = <T>(random: Random, items: readonly T[]) => items[random.below(items.length)] as T;

function generate(random: Random, depth: number): Value {
  if (depth > 2 || (depth > 0 && random.below(2) === 0)) return pick(random, SCALARS);
  const isList = random.below(3) === 0;
  const members = Array.from({ length: 1 + random.below(4) }, (): [string, Value] => [
    isList ? '' : pick(random, NAMES),
    generate(random, depth + 1),
  ]);
  return { isList, members };
}

/** Changes, removes, adds and reorders members. A container keeps at least one. */
function mutate(random: Random, value: Value): Value {
  if (typeof value === 'string') return random.below(4) === 0 ? generate(random, 2) : value;
  const members = value.members
    .filter((_, i) => i === value.members.length - 1 || random.below(6) > 0)
    .map(([name, inner]): [string, Value] => [name, mutate(random, inner)]);
  const added: [string, Value] = [value.isList ? '' : pick(random, NAMES), generate(random, 2)];
  if (random.below(3) === 0) members.splice(random.below(members.length + 1), 0, added);
  return { ...value, members: random.below(8) === 0 ? members.reverse() : members };
}

function print(value: Value, layout: (typeof LAYOUTS)[number], depth = 0): string {
  if (typeof value === 'string') return value;
  const { comma, colon, indent } = layout;
  const line = (level: number) => (indent === null ? '' : `\n${indent.repeat(level)}`);
  const members = value.members.map(
    ([name, inner]) => line(depth + 1) + (name && name + colon) + print(inner, layout, depth + 1),
  );
  const inside = members.join(comma) + line(depth);
  return value.isList ? `[${inside}]` : `{${inside}}`;
}

test('a change by one side gives exactly the text of that side', inFull, () => {
  for (let seed = 0; seed < 400; seed++) {
    const random = seededRandom(seed);
    const value = generate(random, 0);
    const base = print(value, pick(random, LAYOUTS));
    const changed = `${print(mutate(random, value), pick(random, LAYOUTS))}\n`;
    const results = [new MergeModel(base, changed, base), new MergeModel(base, base, changed)];
    expect(
      results.map(({ text }) => text),
      `seed ${seed}: ${base}`,
    ).toEqual([changed, changed]);
  }
});

test('edits to different members are both kept, in the stored layout', () => {
  for (let seed = 0; seed < 400; seed++) {
    const random = seededRandom(seed);
    const [a, b] = [generate(random, 0), generate(random, 0)];
    const [theirs, mine] = [mutate(random, a), mutate(random, b)];
    const [before, stored] = [pick(random, LAYOUTS), pick(random, LAYOUTS)];
    const join = (x: Value, y: Value, layout = before) =>
      print(
        {
          isList: false,
          members: [
            ['"x"', x],
            ['"y"', y],
          ],
        },
        layout,
      );
    const model = new MergeModel(join(a, b), join(theirs, b, stored), join(a, mine));
    expect([model.text, model.conflicts], `seed ${seed}`).toEqual([join(theirs, mine, stored), 0]);
  }
});

test('any sequence of choices gives valid JSON, and choosing one side everywhere gives its content', () => {
  /** Ignores the order, because that of the members of an object is merged without a choice. */
  const sortCharacters = (text: string) => [...[...tokensOf(text)].join('')].sort().join('');
  for (let seed = 0; seed < 400; seed++) {
    const random = seededRandom(seed);
    const value = generate(random, 0);
    const [base = '', theirs = '', mine = ''] = [
      value,
      mutate(random, value),
      mutate(random, value),
    ].map((one) => print(one, pick(random, LAYOUTS)));
    const model = new MergeModel(base, theirs, mine);
    for (let step = 0; step < 10; step++) {
      expect(checkJson(model.text).ok, `seed ${seed}: ${model.text}`).toBe(true);
      const choice = pick<Choice>(random, ['theirs', 'mine', 'both', 'base']);
      model.choose(random.below(model.decisions.length), choice);
    }
    for (const [side, text] of Object.entries({ base, theirs, mine })) {
      for (const index of model.decisions.keys()) model.choose(index, side as Choice);
      expect(sortCharacters(model.text), `seed ${seed}, ${side}`).toBe(sortCharacters(text));
    }
  }
});
