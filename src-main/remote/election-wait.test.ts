import { expect, onTestFinished, test, vi } from 'vitest';
import { ElectionWait } from './election-wait.ts';
import { RemoteError } from './errors.ts';

test('a call waits for half of its time at most, so that a late write has enough left', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const rule = { code: 'NoLeader', outcome: 'unsent', elsewhere: true, endpoint: '' } as const;
  const sentAtMs: number[] = [];
  const refused = async () => {
    sentAtMs.push(performance.now());
    now.mockReturnValue(performance.now() + 200);
    throw new RemoteError(rule, 'no leader');
  };
  const call = new ElectionWait(60_000).around(refused, 1_000, () => true);
  await expect(call).rejects.toMatchObject({ code: 'NoLeader' });
  expect(sentAtMs).toEqual([0, 200, 400]);
});
