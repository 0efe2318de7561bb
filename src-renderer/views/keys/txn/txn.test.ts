import { describe, expect, it } from 'vitest';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { chooseLease, type OpRow, TxnDraft } from './txn-draft.svelte.ts';
import { MAX_RECENT, RecentTxns } from './txn-recent.svelte.ts';
import { TxnRun } from './txn-run.svelte.ts';

describe('TxnDraft', () => {
  it('builds a transaction from its rows, with bytes for values and numbers for revisions', () => {
    const draft = new TxnDraft();
    draft.addCompare('a');
    draft.addCompare('b\\x00');
    Object.assign(draft.compare[1] ?? {}, { target: 'value', operator: '!=', value: '7' });
    draft.addOperation('success', 'put', 'a');
    Object.assign(draft.success[0] ?? {}, { value: '1', lease: 'ff' });
    draft.addOperation('failure', 'delete', 'p/');
    Object.assign(draft.failure[0] ?? {}, { isPrefix: true });
    const { transaction } = draft;
    expect(transaction).toEqual({
      kind: 'txn',
      compare: [
        { key: utf8Encode('a'), target: 'mod', operator: '=', value: 0 },
        { key: utf8Encode('b\0'), target: 'value', operator: '!=', value: utf8Encode('7') },
      ],
      success: [{ kind: 'put', key: utf8Encode('a'), value: utf8Encode('1'), lease: 'ff' }],
      failure: [{ kind: 'delete', key: utf8Encode('p/'), prefix: true }],
    });
  });

  it.each([
    ['/db/host', 'pg.internal', { kind: 'put', value: 'pg.internal' }],
    ['/db/password', 'marzipan', { kind: 'get', value: '' }],
    ['/db/url', 'postgres://shop:marzipan@pg/shop', { kind: 'get', value: '' }],
  ])('prefills the value of %s only if its row has no mask', (key, value, row) => {
    const draft = new TxnDraft();
    draft.preset({ key: utf8Encode(key), value: utf8Encode(value), modRevision: 7 } as KeyDetail);
    expect(draft.success).toMatchObject([{ key, ...row }]);
  });

  it('takes values as they are typed, although keys have escapes', () => {
    const value = utf8Encode('C:\\x64\\bin');
    const draft = new TxnDraft();
    draft.preset({ key: utf8Encode('/path'), value, modRevision: 7, lease: null } as KeyDetail);
    Object.assign(draft.compare[0] ?? {}, { target: 'value', value: 'C:\\x64\\bin' });
    expect(draft.transaction).toMatchObject({ compare: [{ value }], success: [{ value }] });
  });

  it('keeps a filled-in lease for its own key, and a typed lease for any key', () => {
    const draft = new TxnDraft();
    const detail = { key: utf8Encode('/lock'), value: utf8Encode('a'), modRevision: 7 };
    draft.preset({ ...detail, lease: 'ff' } as KeyDetail);
    const leaseFor = (key: string) => {
      (draft.success[0] as OpRow).key = key;
      return (draft.transaction?.success[0] as { lease?: string } | undefined)?.lease;
    };
    expect([leaseFor('/lock'), leaseFor('/other')]).toEqual(['ff', undefined]);
    expect(draft.text.success).toMatchObject([{ key: '/other', lease: '' }]);
    expect(leaseFor('/lock')).toBe('ff');
    chooseLease(draft.success[0] as OpRow, 'ab');
    expect(leaseFor('/third')).toBe('ab');
    draft.load(draft.text);
    expect([leaseFor('/third'), leaseFor('/fourth')]).toEqual(['ab', undefined]);
  });

  it('builds no transaction while a row is invalid', () => {
    const draft = new TxnDraft();
    expect(draft.transaction).toBeNull();
    const compare = draft.addCompare('');
    const put = draft.addOperation('success', 'put', 'k');
    expect(draft.problems).toEqual(new Map([[compare, 'noKey']]));
    Object.assign(draft.compare[0] ?? {}, { key: 'k', value: '-1' });
    Object.assign(draft.success[0] ?? {}, { lease: 'x' });
    expect(draft.problems).toEqual(
      new Map([
        [compare, 'notNumber'],
        [put, 'notHex'],
      ]),
    );
    Object.assign(draft.success[0] ?? {}, { lease: '', value: '\\n' });
    draft.remove(compare);
    const wanted = { kind: 'put', key: utf8Encode('k'), value: utf8Encode('\\n') };
    expect(draft.transaction).toMatchObject({ success: [wanted] });
  });
});

it('a transaction is sent as entered, and added to the recent list after it runs', async () => {
  const fake = new FakeClient();
  const recent = new RecentTxns(memoryStorage(), 'c1');
  const run = new TxnRun(fake.client, 'c1', recent);
  const draft = new TxnDraft();
  draft.addOperation('failure', 'get', 'k');
  const running = run.run(draft);
  const failure = [{ kind: 'get', key: utf8Encode('k') }];
  const [call] = fake.calls;
  expect(call?.input).toEqual({
    clusterId: 'c1',
    compare: [],
    success: [],
    failure,
    undoable: true,
  });
  call?.resolve({ succeeded: false, revision: 3, results: [] });
  await running;
  expect([run.done?.operations, recent.list.length]).toEqual([failure, 1]);
});

describe('recent transactions', () => {
  const text = (key: string) => {
    const draft = new TxnDraft();
    draft.addCompare(key);
    return draft.text;
  };

  it('are stored newest first, deduplicated and limited', () => {
    const kept = memoryStorage();
    const recent = new RecentTxns(kept, 'c');
    for (let i = 0; i < MAX_RECENT + 5; i++) {
      recent.add({ atMs: i, succeeded: true, text: text(`k${i}`) });
    }
    recent.add({ atMs: 99, succeeded: false, text: text('k20') });
    const again = new RecentTxns(kept, 'c');
    expect(again.list).toHaveLength(MAX_RECENT);
    expect(again.list[0]).toMatchObject({ atMs: 99, succeeded: false });
    expect(again.list.filter((one) => one.text.compare[0]?.key === 'k20')).toHaveLength(1);
    expect(new RecentTxns(kept, 'other').list).toEqual([]);
  });

  it.each(['{', '{"a":1}', '[1, null, {"atMs": 1}]', '[{"atMs":1,"succeeded":true,"text":{}}]'])(
    'are empty if storage contains %s',
    (broken) => {
      expect(new RecentTxns(memoryStorage({ 'raftdeck.txns.c': broken }), 'c').list).toEqual([]);
    },
  );
});
