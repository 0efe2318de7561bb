import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { ElectionWait } from './election-wait.ts';
import { RemoteError } from './errors.ts';

test('retries stop at half the timeout, so that a late write has enough time left', async () => {
  const clock = new FakeClock({ autoAdvance: true });
  const rule = { code: 'NoLeader', outcome: 'unsent', elsewhere: true, endpoint: '' } as const;
  const sentAtMs: number[] = [];
  const refused = async () => {
    sentAtMs.push(clock.nowMs());
    clock.advance(100);
    throw new RemoteError(rule, 'no leader');
  };
  const call = new ElectionWait(60_000, clock).around(refused, 1_000, () => true);
  await expect(call).rejects.toMatchObject({ code: 'NoLeader' });
  expect(sentAtMs).toEqual([0, 200, 400]);
});
