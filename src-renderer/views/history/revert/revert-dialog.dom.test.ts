import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import { renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { filterOf, queryOf } from '../query.ts';
import RevertDialog from './RevertDialog.svelte';

test('shows "Reading" until the first transaction is written', async () => {
  const fake = new FakeClient();
  const target = { revision: 5, filter: filterOf(queryOf({})), verb: 'revert' as const };
  const props = { client: fake.client, cluster: summary(), target, onclose: () => {} };
  const dialog = renderInApp(RevertDialog, props);
  const preview = fake.lastStream('history.revertCheck');
  preview.push({ restores: 1, deletes: 0, uncertain: 0, sample: [], isDone: true } as never);
  preview.end(null);
  await dialog.click('revert-run');
  const form = await dialog.find('revert-form');
  for (const [transactions, text] of ['Reading…', 'Writing…'].entries()) {
    fake.lastStream('history.revert').push({ transactions, changed: 0, conflicts: 0 } as never);
    flushSync();
    expect(form.textContent).toContain(text);
  }
});
