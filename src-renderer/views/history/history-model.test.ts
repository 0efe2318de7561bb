import { expect, it, onTestFinished } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import type { HistoryEntry } from '#contract/history/history.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { HistoryModel } from './history-model.svelte.ts';
import { queryOf } from './query.ts';

/** Opens the history of a cluster that was compacted at its newest revision, 9. */
async function open() {
  const fake = new FakeClient();
  const page = { newest: 9, compactedAt: 9, after: 9, upTo: 9, entries: [], isConfirmed: true };
  fake.answer('history.page', () => page);
  const operations = new OperationsModel(fake.client, 'c1', () => {}, true);
  onTestFinished(() => operations.dispose());
  const model = new HistoryModel(operations, queryOf({}));
  await model.start({ nowMs: 0, visit: null, span: null, selected: 0 });
  return { fake, model };
}

it('makes no request until the revision changes', async () => {
  const { fake, model } = await open();
  await model.poll(9, 60_000);
  expect(fake.calls).toHaveLength(1);
  await model.poll(10, 61_000);
  expect(fake.calls).toHaveLength(2);
});

it('continues with net changes without asking, and replays every change on request', async () => {
  const { fake, model: other } = await open();
  const refusal = { code: 'Expensive', message: 'too much' } as const;
  const net = { revision: 600, isNet: true, counts: { created: 0, changed: 1, deleted: 0 } };
  const pageOf = (after: number, upTo: number, entries: object[]) => ({
    newest: 900,
    compactedAt: 0,
    isConfirmed: true,
    after,
    upTo,
    entries: entries as HistoryEntry[],
  });
  fake.answer('history.page', ({ upTo = 900, ifExpensive }) => {
    if (upTo === 900)
      return { ...pageOf(800, 900, [{ revision: 900 }]), isBeforeExpensive: true as const };
    if (ifExpensive !== 'once') return { ...pageOf(1, upTo, [net]), refusal };
    return pageOf(1, upTo, [{ revision: 600 }, { revision: 500 }]);
  });
  const model = new HistoryModel(other.operations, queryOf({}));
  const ids = () => model.rows.map(({ id }) => id);
  await model.start({ nowMs: 0, visit: null, span: null, selected: 0 });
  expect([ids(), model.error]).toEqual([['900', '600'], null]);
  expect(model.log?.net).toEqual({ upTo: 800, refusal: ContractCallError.from(refusal) });
  await model.replayAll();
  expect([ids(), model.log?.net]).toEqual([['900', '600', '500'], null]);
});

it('reports an operation that it could not describe', async () => {
  const { fake, model } = await open();
  fake
    .lastStream('keys.operations')
    .push([{ id: 'b1', kind: 'delete', progress: { transactions: 1 } }]);
  model.describe(model.operations.all ?? []);
  const timeout = new Error('the member is not responding');
  fake.lastCall('history.operation').reject(timeout);
  await expect.poll(() => model.error).toBe(timeout);
});

it('moves the start of the last 10 minutes while the view stays open', async () => {
  const { fake, model: other } = await open();
  const entries = [{ revision: 9 }, { revision: 8 }] as HistoryEntry[];
  const page = { newest: 9, compactedAt: 0, after: 7, upTo: 9, entries, isConfirmed: true };
  fake.answer('history.page', () => page);
  const starts = [null, 7, 8, null];
  fake.answer('history.revisions', ({ acceptsLater }) =>
    acceptsLater ? [null] : starts.splice(0, 1),
  );
  const model = new HistoryModel(other.operations, queryOf({ since: '10m' }));
  await model.start({ nowMs: 0, visit: null, span: null, selected: 0 });
  const listed = async (nowMs: number) => {
    await model.movePeriod(nowMs);
    return model.since === 'unknown' ? 'unknown' : model.rows.map(({ id }) => id);
  };
  expect(await listed(1_000)).toBe('unknown');
  expect(await listed(60_000)).toEqual(['9', '8']);
  expect(await listed(120_000)).toEqual(['9']);
  expect(await listed(180_000)).toBe('unknown');
});
