import { expect, test } from 'vitest';
import type { FilterDecoder } from '#common/changes/change-filter.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import { describeHidden } from '#lib/hidden.ts';
import { batchOf, event, utf8 } from '../testing/bench.ts';
import { EventFilter } from './event-filter.ts';
import { EventLog } from './event-log.ts';

const decoder: FilterDecoder = {
  needs: () => false,
  match: async (items) => items.map(() => false),
  summarizeAll: async (changes) => changes.map((one) => plainSummaryOf(one.key, one)),
};

const change = (revision: number, before: string, after: string) =>
  event(revision, { name: '/c', createRevision: 1, prevValue: utf8(before), value: utf8(after) });

async function search(text: string): Promise<number[]> {
  const log = new EventLog();
  const events = [
    event(1, { name: '/a' }),
    event(2, { name: '/a', createRevision: 1, prevValue: utf8('v') }),
    event(3, { name: '/a', createRevision: 1, prevValue: utf8('v'), value: utf8('on') }),
    event(4, { name: '/b' }),
    event(5, { name: '/b', type: 'delete' }),
    event(6, { name: '/a', createRevision: 1, prevValue: utf8('on'), value: utf8('created') }),
    event(7, { name: '/hidden' }),
    change(8, 'token: a', 'token: b'),
    change(9, '{"a":1}', '{"a":2,}'),
    change(10, '{"a":1}', '{ "a": 1 }'),
    event(11, { name: '/password' }),
  ];
  log.push(batchOf(...events), 0, 1);
  const filter = new EventFilter('all', text, decoder, [describeHidden(utf8('/hidden'), 'key')]);
  while (!filter.scanNewEvents(log, () => true)) await filter.decodeNext(log);
  return Array.from({ length: filter.length }, (_, i) => filter.seqAt(i));
}

test.each([
  ['Created', [1, 4, 6, 11]],
  ['创建', [1, 4, 11]],
  ['created /b', [4]],
  ['changed', [2, 3, 6, 8, 9, 10]],
  ['修改 on', [3, 6]],
  ['delete', [5]],
  ['删除', [5]],
  ['same value', [2]],
  ['"same value"', [2]],
  ['值未变', [2]],
  ['未变', [2]],
  ['unknown', [5]],
  ['earlier', [1]],
  ['same deleted', []],
  ['masked', [8, 11]],
  ['已遮盖 token', [8]],
  ['no longer valid JSON', [9]],
  ['"no longer valid"', [9]],
  ['no longer valid YAML', []],
  ['formatting', [10]],
])('the filter %s finds the rows that show it', async (text, rows) => {
  expect(await search(text)).toEqual(rows);
});

test.each(['let', 'de', 'ame', 'order'])(
  'the filter %s is too little of a label to match it',
  async (text) => {
    expect(await search(text)).toEqual([]);
  },
);
