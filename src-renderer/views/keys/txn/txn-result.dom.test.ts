import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import TxnResult from './TxnResult.svelte';
import type { TxnDraft } from './txn-draft.svelte.ts';
import type { RecentTxns } from './txn-recent.svelte.ts';
import { TxnRun } from './txn-run.svelte.ts';

function running() {
  const fake = new FakeClient();
  const run = new TxnRun(fake.client, 'c1', {} as RecentTxns);
  const result = renderInApp(TxnResult, { run, client: fake.client, clusterId: 'c1' });
  const transaction = { compare: [], success: [], failure: [] };
  void run.run({ transaction, text: '' } as unknown as TxnDraft);
  return { ...result, call: fake.lastCall('keys.txn') };
}

test.each([
  ['TooLarge', 'applied', 'was applied, but its result could not be read'],
  ['TooLarge', 'notApplied', 'nothing was changed'],
  ['Unavailable', 'notApplied', 'nothing was changed'],
  ['NoLeader', 'unknown', 'may or may not have been applied'],
  ['Cancelled', 'unknown', 'may or may not have been applied'],
] as const)('the result of %s with the outcome %s says "%s"', async (code, outcome, text) => {
  const { app, call, find } = running();
  call.reject(ContractCallError.from({ code, message: 'no', outcome }));
  await settled();
  expect((await find('txn-error')).textContent).toContain(text);
  expect(app.toasts.current).toBeNull();
});

test('leaving the editor does not cancel the transaction, and its failure is reported', async () => {
  const { app, call, close } = running();
  close();
  expect(call.signal).toBeUndefined();
  call.reject(new ContractCallError('NoSpace', 'no space'));
  await settled();
  expect(app.toasts.current?.text).toBe('Running the transaction in dev failed. No space.');
});
