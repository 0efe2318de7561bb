import { expect, onTestFinished, test, vi } from 'vitest';
import { CodedError } from '#base/errors.ts';
import * as prompt from '../prompt.ts';
import { warnIfExpensive } from './expensive-replay.ts';

test.each([
  ['replays once on a terminal', true, 'once'],
  ['lets the replay of a script resume', false, undefined],
])('after the warning, %s', async (_, isTerminal, expected) => {
  const spy = vi.spyOn(prompt, 'isOnTerminal').mockReturnValue(isTerminal);
  onTestFinished(() => spy.mockRestore());
  const output = { out: vi.fn(), err: vi.fn(), write: vi.fn() };
  const replay = vi.fn().mockRejectedValueOnce(new CodedError('Expensive', 'it is large'));
  await warnIfExpensive(output, replay);
  expect(replay.mock.calls).toEqual([['copy'], [expected]]);
  expect(output.err.mock.calls).toEqual([['Warning: it is large.\n']]);
});
