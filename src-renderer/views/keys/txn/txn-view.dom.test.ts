import { expect, test } from 'vitest';
import { memoryStorage } from '#lib/text-storage.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import TxnView from './TxnView.svelte';
import { TxnDraft } from './txn-draft.svelte.ts';
import { RecentTxns } from './txn-recent.svelte.ts';

test('a transaction withdraws the Redo of an earlier undo', async () => {
  const draft = new TxnDraft();
  draft.addOperation('success', 'put', '/a');
  const { app, click } = renderInApp(TxnView, {
    client: new FakeClient().client,
    clusterId: 'c1',
    recent: new RecentTxns(memoryStorage(), 'c1'),
    draft,
    clientSettings: summary(),
    refusal: null,
    onclose: () => {},
  });
  app.toasts.done('Undone', { label: 'Redo', run: () => {} });
  await click('txn-run');
  expect(app.toasts.current).toBeNull();
});
