import { expect, test } from 'vitest';
import { describeHidden } from '#lib/hidden.ts';
import { batchOf, event, utf8 } from '../testing/bench.ts';
import { EventFilter } from './event-filter.ts';
import { EventLog } from './event-log.ts';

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
  ];
  log.push(batchOf(...events), 0, 1);
  const filter = new EventFilter('all', text, undefined, [describeHidden(utf8('/hidden'), 'key')]);
  while (!filter.scanNewEvents(log, () => true)) await filter.decodeNext(log);
  return Array.from({ length: filter.length }, (_, i) => filter.seqAt(i));
}

test.each([
  ['Created', [1, 4, 6]],
  ['创建', [1, 4]],
  ['created /b', [4]],
  ['changed', [2, 3, 6]],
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
])('the filter %s finds the rows that show it', async (text, rows) => {
  expect(await search(text)).toEqual(rows);
});

test.each(['let', 'de', 'ame'])(
  'the filter %s is too little of a label to match it',
  async (text) => {
    expect(await search(text)).toEqual([]);
  },
);
