import { expect, it } from 'vitest';
import { CodedError } from '#base/errors.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import { escaped } from '../../output/escaped-output.ts';
import type { Target } from '../target/cluster.ts';
import { nextSteps, runOperation } from './operation.ts';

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

it('prints the hint of an error that interrupts an operation, and ends with the error as JSON', async () => {
  const error = { code: 'NoSpace', message: 'the database is full', hint: 'free some space' };
  const follow = async (_name: string, _input: unknown, onItem: (item: unknown) => unknown) => {
    await onItem(FAILED);
    throw new CodedError(error.code, error.message, { hint: error.hint });
  };
  const target = { client: { follow }, clusterId: 'dev', again: '' } as unknown as Target;
  let stderr = '';
  const err = (text: string) => {
    stderr += text;
  };
  const output = escaped({ out: () => {}, err, write: async () => true }, true);
  const plan = { places: 1, done: 'copied', kept: 0 } as const;
  const input = { clusterId: 'dev', id: 'b1' };
  expect(await runOperation(target, 'keys.goOn', input, plan, { json: true }, output)).toBe(1);
  expect(stderr.trimEnd().split('\n')).toEqual([
    'raftdeck: the database is full',
    'hint: free some space',
    'The operation was interrupted. To resume, run: raftdeck keys resume b1',
    'To undo, run: raftdeck keys undo b1',
    JSON.stringify({ ok: false, error }),
  ]);
});
