// @module-tag integration
import { expect, it, onTestFinished } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import type { SelectionStep } from '#contract/compare/compare.ts';
import { COMPARE_KINDS, COMPARE_PAGE_ROWS } from '#contract/compare/kinds.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import { Differences } from './differences.ts';
import { GroupedRows } from './grouped-rows.ts';

const { signal } = new AbortController();
const side = { prefix: Buffer.from('/'), values: new ValueDecoder(null) };
const filter = { kinds: [...COMPARE_KINDS], text: '' };
const mark = (name: string, isOn: boolean) => ({ name: Buffer.from(name), isOn });

async function added(names: readonly string[]): Promise<Differences> {
  const differences = await Differences.open({ left: side, right: side });
  onTestFinished(() => differences.close());
  const rowOf = (name: string) => ({ ...KeyValue.create(), value: Buffer.from(name) });
  await differences.add(
    names.map((name) => ({ name: Buffer.from(name), left: null, right: rowOf(name) })),
  );
  await differences.finish();
  return differences;
}

async function grouped(differences: Differences, text = ''): Promise<string[]> {
  const rows = await GroupedRows.from(differences.filtered({ ...filter, text }, signal));
  const lines: string[] = [];
  for (let page = 0; page * COMPARE_PAGE_ROWS < rows.length; page++) {
    for (const row of await rows.page(page)) {
      lines.push(`${Buffer.from(row.name)}${'kind' in row ? ` (${row.keys})` : ''}`);
    }
  }
  await rows.close();
  return lines;
}

it('omits the headings of three or more consecutive folders with one key each', async () => {
  const differences = await added(['a/1', 'b/1', 'c/1', 'd/1', 'd/2', 'e/1', 'f/1']);
  expect((await grouped(differences)).join()).toBe(
    'a/1,b/1,c/1,d/ (2),d/1,d/2,e/ (1),e/1,f/ (1),f/1',
  );
});

it('lists the keys of a folder together, although a subfolder sorts between them', async () => {
  const differences = await added(['a/1', 'a/b/1', 'a/z']);
  expect(await grouped(differences)).toEqual(['a/ (2)', 'a/1', 'a/z', 'a/b/ (1)', 'a/b/1']);
  expect(await grouped(differences, 'B/ 1')).toEqual(['a/b/ (1)', 'a/b/1']);
});

it('counts a folder that spans many blocks, and finds each value', async () => {
  expectToCross('compare: many differences');
  const differences = await added(Array.from({ length: 12_000 }, (_, i) => `a/${100_000 + i}`));
  const lines = await grouped(differences);
  expect([lines.length, lines[0], lines.at(-1)]).toEqual([12_001, 'a/ (12000)', 'a/111999']);
  const { right = null } = (await differences.at(11_111)) ?? {};
  expect(right && String(await differences.valueOf(right))).toBe('a/111111');
});

it('selects by folder, with exceptions', async () => {
  const differences = await added(['a/1', 'a/2', 'a/b/1', 'c/1']);
  const names = async (isAll: boolean) => {
    const keys = [mark('a/2', isAll), mark('c/1', !isAll)];
    const selection = { filter, isAll, folders: [mark('a/', !isAll)], keys };
    const { right } = await differences.preview(selection, 10, signal);
    return right.names.map(String);
  };
  expect(await names(false)).toEqual(['a/1', 'c/1']);
  expect(await names(true)).toEqual(['a/2', 'a/b/1']);
});

it('keeps what earlier steps selected under other filters, and reports it in the rows', async () => {
  const differences = await added(['a/x1', 'a/x2', 'a/y1', 'b/x1', 'b/y1']);
  const step = (text: string) => ({
    filter: { ...filter, text },
    isAll: null,
    folders: [],
    keys: [],
  });
  const earlier = [
    { ...step('x'), isAll: true, keys: [mark('a/x2', false)] },
    { ...step('y'), folders: [mark('b/', true)] },
  ];
  const names = async (last: SelectionStep) => {
    const { right } = await differences.preview({ ...last, earlier }, 10, signal);
    return right.names.map(String);
  };
  expect(await names(step('nothing'))).toEqual(['a/x1', 'b/x1', 'b/y1']);
  expect(await names({ ...step('b/'), isAll: false })).toEqual(['a/x1']);

  const rows = await GroupedRows.from(
    differences.filtered({ ...filter, text: 'a/' }, signal, earlier),
  );
  onTestFinished(() => rows.close());
  const states = (await rows.page(0)).map((row) => ('kind' in row ? row.selected : row.isSelected));
  expect(states).toEqual([1, true, undefined, undefined]);
});

it.each([
  ['right', '250', { left: 'rate: 100', right: '250' }],
  ['left', '100', { left: 'rate: 250', right: '100' }],
] as const)(
  'previews the write to the %s side of the key with the value %s',
  async (to, word, summary) => {
    const differences = await Differences.open({ left: side, right: side });
    onTestFinished(() => differences.close());
    const rate = (n: number) => ({ ...KeyValue.create(), value: Buffer.from(`{"rate":${n}}`) });
    await differences.add([
      { name: Buffer.from('a'), left: rate(250), right: rate(100) },
      { name: Buffer.from('b'), left: rate(3), right: rate(4) },
    ]);
    await differences.finish();
    const selection = {
      filter: { ...filter, words: [word] },
      isAll: true,
      folders: [],
      keys: [],
    };
    const selected = (await Array.fromAsync(differences.selected(selection, signal))).flat();
    const summaries = await Promise.all(selected.map((one) => differences.summaryOf(one, to)));
    expect(summaries).toMatchObject([summary]);
  },
);
