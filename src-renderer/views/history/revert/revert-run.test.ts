import { expect, it } from 'vitest';
import type { RevertCheck } from '#contract/history/history.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { filterOf, queryOf } from '../query.ts';
import { RevertRun } from './revert-run.svelte.ts';

function previewUpTo(checked: number) {
  const fake = new FakeClient();
  const run = new RevertRun(fake.client, 'c1', {
    revision: 2,
    filter: filterOf(queryOf({})),
  });
  const counts = { ...NO_COUNTS, writes: checked };
  const progress = { scanned: checked, total: 400, isDone: checked === 400 };
  const check: RevertCheck = { ...counts, ...progress, sample: [], revision: 3, digest: '' };
  run.startCheck();
  const preview = fake.lastStream('history.revertCheck');
  preview.push(check);
  return { fake, run, preview };
}

it('reports the progress of a preview, and never runs an unfinished one', () => {
  const { run, preview } = previewUpTo(100);
  expect(run.share).toBe(0.25);
  preview.end(null);
  expect(run.canRun).toBe(false);
});

it('sends an early cancellation as soon as the operation has an ID', () => {
  const { fake, run, preview } = previewUpTo(400);
  preview.end(null);
  run.run();
  run.cancel();
  const counts = { changed: 0, conflicts: 0, transactions: 0, uncertain: 0, leaseEnded: 0 };
  const started = {
    ...counts,
    id: 'b1',
    revision: 0,
    conflictSample: [],
    ended: null,
    canUndo: false,
  };
  fake.lastStream('history.revert').push(started);
  expect(fake.lastCall('keys.bulkCancel').input).toMatchObject({ id: 'b1' });
});
