/** Tests that an edit changes only what the user changed. */
import { expect, test } from 'vitest';
import { type Random, seededRandom } from '#base/prng.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { Draft } from './draft.svelte.ts';
import { DraftJournal } from './draft-journal.ts';

const key = utf8Encode('/k');
const detail = (text: string, modRevision = 1) =>
  ({ key, value: utf8Encode(text), modRevision }) as KeyDetail;
const savedText = ({ bytes }: Draft) => (bytes.ok ? utf8Decode(bytes.bytes) : null);

const STRINGS = String.raw`""|"a"|"a"|" a  b "|"\u5317\/"|"\\"|"\\\""|"{ [ , : ] }"|"\ud83d"|"北京"`
  .split('|')
  .concat('"\u00a0\u2028\ufeff"');
const SCALARS = [...STRINGS, ...'12345678901234567890 1.50 -0 1E+400 true null'.split(' ')];

function pick<T>(random: Random, items: readonly T[]): T {
  return items[random.below(items.length)] as T;
}

/** Returns the tokens of a random object or array. Its few names often repeat. */
function containerTokens(random: Random, depth: number): string[] {
  const isObject = random.below(2) === 0;
  const members = Array.from({ length: random.below(4) }, (_, i) => [
    ...(i > 0 ? [','] : []),
    ...(isObject ? [pick(random, STRINGS), ':'] : []),
    ...(depth > 0 && random.below(3) === 0
      ? containerTokens(random, depth - 1)
      : [pick(random, SCALARS)]),
  ]);
  return isObject ? ['{', ...members.flat(), '}'] : ['[', ...members.flat(), ']'];
}

test('Format keeps every JSON token, the line ending and the final newline', () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = seededRandom(seed);
    const tokens = containerTokens(random, 3);
    const ending = pick(random, ['\n', '\r\n']);
    const last = pick(random, ['', ending]);
    const spaces = pick(random, [[''], ['', ' ', '\t', ending]]);
    const stored = tokens.reduce((text, token) => text + pick(random, spaces) + token) + last;
    const draft = new Draft(detail(stored));
    expect(savedText(draft), `seed ${seed}`).toBe(stored);
    draft.reformat();
    expect(draft.note, `seed ${seed}`).toBeNull();
    let rest = savedText(draft) ?? '';
    const gap = stored.includes('\r\n') ? /^(?:\r\n)? */ : /^\n? */;
    for (const token of tokens) {
      rest = rest.replace(gap, '');
      expect(rest.slice(0, token.length), `seed ${seed}`).toBe(token);
      rest = rest.slice(token.length);
    }
    expect(rest, `seed ${seed}`).toBe(last);
  }
});

test.each([
  ['yaml', 'mode:   0640\nzip: 01234\nrate: 0.12345678901234567891\nhost: {{ db_host }}\n', null],
  ['xml', '<a><sep> </sep></a>', null],
  ['json', '\ufeff{"a":1}', 'formatRefused'],
  ['json', '{"a":1,}', 'formatRefused'],
])('Format does not change the %s in %j', (mode, stored, note) => {
  const draft = new Draft(detail(stored));
  draft.reformat();
  expect([draft.mode, savedText(draft), draft.note]).toEqual([mode, stored, note]);
});

test.each([
  ['lf', 'a\nb\nc\n'],
  ['crlf', 'a\r\nb\r\nc\r\n'],
] as const)('mixed line endings become %s on request, also after a reload', (ending, saved) => {
  const draft = new Draft(detail('a\r\nb\nc\r'));
  expect([draft.mode, draft.hasMixedLines, draft.changesLineEndings]).toEqual(['hex', true, false]);
  draft.editAsText(ending);
  expect([savedText(draft), draft.changesLineEndings]).toEqual([saved, true]);

  const items = new Map<string, string>();
  const store = {
    getItem: (name: string) => items.get(name) ?? null,
    setItem: (name: string, text: string) => void items.set(name, text),
  };
  const journal = new DraftJournal(store, 'c');
  journal.write(new Map([['k', draft.record()]]));
  const record = journal.read().get('k');
  expect(record && savedText(Draft.restore(record))).toBe(saved);
});

test('a new key keeps its CRLF after a reload', () => {
  const draft = Draft.ofNewKey(key, utf8Encode('a\r\nb'), undefined);
  expect(savedText(Draft.restore(draft.record()))).toBe('a\r\nb');
});

test("a merge keeps the other client's line endings", () => {
  const draft = new Draft(detail('a\nb\n'));
  draft.type('a\nmine\n');
  draft.latest = { theirs: detail('a\r\nb\n', 2) };
  draft.startMerge();
  expect(draft.merge?.model).toBeNull();
  draft.merge = null;
  draft.latest = { theirs: detail('a\r\nb\r\n', 3) };
  draft.startMerge();
  expect(draft.merge).toMatchObject({ model: { conflicts: 0 } });
  draft.rebase();
  expect(savedText(draft)).toBe('a\r\nmine\r\n');
});
