import { expect, it } from 'vitest';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import { nextSteps } from './operation.ts';

const FAILED: BulkProgress = {
  id: 'b1',
  ended: 'failed',
  changed: 2304,
  conflicts: 0,
  conflictSample: [],
  transactions: 18,
  revision: 19,
  uncertain: 0,
  leaseEnded: 0,
  canUndo: true,
};

it('reports the keys whose outcome is unknown, which the count of changed keys omits', () => {
  expect(nextSteps(FAILED, '')).not.toContain('may have changed');
  expect(nextSteps({ ...FAILED, uncertain: 1536 }, '')).toContain(
    'Up to 1536 keys more may have changed.',
  );
});

it('does not present the last progress as complete if the final report is missing', () => {
  expect(nextSteps({ ...FAILED, ended: null }, '')).toContain('More keys may have changed.');
});
