import { expect, test } from 'vitest';
import { EntryAction, LogTail } from '#proto/raftdeck/inspect.ts';
import { InternalRequest } from '#proto/raftdeck/internal.ts';
import { EntryType } from '#proto/raftdeck/raft.ts';
import { RaftLog } from '../../raft/log.ts';
import { MAX_DECODED_BYTES, MAX_ENTRIES, MAX_KEY_BYTES, MAX_TERMS, tailOf } from './log-tail.ts';

const NOTHING = Buffer.alloc(0);
const key = Buffer.from('/config/rate');
const value = Buffer.from('planted-secret');

function encoded($case: string, request: object): Buffer {
  const entry = InternalRequest.fromPartial({ request: { $case, value: request } as never });
  return Buffer.from(InternalRequest.encode(entry).finish());
}

/** Returns a log that is compacted up to entry 10. */
function logOf(entries: { term?: number; data?: Buffer; type?: EntryType }[]): RaftLog {
  const complete = entries.map((entry, i) => ({
    term: 2,
    data: NOTHING,
    type: EntryType.NORMAL,
    index: 11 + i,
    ...entry,
  }));
  return new RaftLog({ index: 10, term: 1 }, complete, 10, 10);
}

const op = ($case: string, request: object) => ({ request: { $case, value: request } });
const nested = op('requestTxn', { failure: [op('requestPut', { key, value })] });

test.each([
  ['put', { key, value }, EntryAction.PUT, key],
  ['deleteRange', { key }, EntryAction.DELETE, key],
  ['deleteRange', { key, rangeEnd: Buffer.from('z') }, EntryAction.DELETE_RANGE, key],
  ['txn', { success: [op('requestRange', { key: value }), nested] }, EntryAction.TRANSACTION, key],
  ['leaseGrant', { TTL: 5 }, EntryAction.GRANT_LEASE, NOTHING],
  ['userAdd', { name: 'planted', password: 'planted' }, EntryAction.CHANGE_ACCESS, NOTHING],
  ['login', { user: 'planted', tokenPrefix: 'planted' }, EntryAction.LOG_IN, NOTHING],
])(
  'describes %s without its value, and with its key only on request',
  (name, request, action, shown) => {
    const log = logOf([{ data: encoded(name, request) }]);
    const tail = tailOf(log, 5, true);
    expect(tail.entries).toEqual([{ index: 11, term: 2, action, key: shown, isKeyCut: false }]);
    expect(Buffer.from(LogTail.encode({ ...tail, events: [] }).finish()).includes('planted')).toBe(
      false,
    );
    expect(tailOf(log, 5, false).entries).toMatchObject([{ action, key: NOTHING }]);
  },
);

test('reports the start of each term, also before the described entries', () => {
  const log = logOf([2, 2, 2, 4, 7, 7].map((term) => ({ term })));
  expect(tailOf(log, 1, true)).toMatchObject({
    terms: [
      { index: 11, term: 2 },
      { index: 14, term: 4 },
      { index: 15, term: 7 },
    ],
    lastIndex: 16,
    commit: 10,
    entries: [{ index: 16, action: EntryAction.START_TERM }],
  });
  expect(tailOf(logOf([]), 5, true)).toEqual({ terms: [], lastIndex: 10, commit: 10, entries: [] });
});

test('limits the entries, the terms and the length of a key', () => {
  const data = encoded('put', { key: Buffer.alloc(MAX_KEY_BYTES + 1, 'k'), value });
  const log = logOf(Array.from({ length: 300 }, (_, i) => ({ term: 2 + i, data })));
  const { entries, terms } = tailOf(log, 1_000, true);
  expect([entries.length, terms.length]).toEqual([MAX_ENTRIES, MAX_TERMS]);
  expect(entries.at(-1)).toMatchObject({
    index: 310,
    key: { length: MAX_KEY_BYTES },
    isKeyCut: true,
  });
});

test('decodes large entries over several requests, newest first', () => {
  const data = encoded('put', { key, value: Buffer.alloc(MAX_DECODED_BYTES / 2) });
  const log = logOf([{ data }, { data }, { data }]);
  const indexes = () => tailOf(log, 5, true).entries.map(({ index }) => index);
  expect([indexes(), indexes()]).toEqual([
    [12, 13],
    [11, 12, 13],
  ]);
});
