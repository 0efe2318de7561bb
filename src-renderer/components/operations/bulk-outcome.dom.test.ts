import { expect, test } from 'vitest';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import BulkOutcome from './BulkOutcome.svelte';

test.each([true, undefined])('warns of an incomplete check if that is %s', async (flag) => {
  const counts = { changed: 3, conflicts: 0, uncertain: 0, leaseEnded: 0 };
  const progress = { ...counts, ended: 'done', mayRestoreDeleted: flag } as BulkProgress;
  const { client } = new FakeClient();
  const props = { progress, verb: 'undo', writesPerKey: 1, client, clusterId: 'c1' } as const;
  const outcome = await renderInApp(BulkOutcome, props).find('bulk-outcome');
  expect(outcome.parentElement?.textContent?.includes('could not check')).toBe(flag === true);
});
