import { expect, test, vi } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { warnIfExpensive } from './expensive-replay.ts';

test('warns, and then replays without resuming', async () => {
  const output = { out: vi.fn(), err: vi.fn(), write: vi.fn() };
  const replay = vi.fn().mockRejectedValueOnce(new CodedError('Expensive', 'it is large'));
  await warnIfExpensive(output, replay);
  expect(replay.mock.calls).toEqual([['copy'], ['once']]);
  expect(output.err.mock.calls).toEqual([['Warning: it is large.\n']]);
});
