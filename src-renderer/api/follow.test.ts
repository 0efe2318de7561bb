import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError, type ContractClient, type StreamHandlers } from './client.ts';
import { follow, followNewest, REOPEN_MS } from './follow.ts';

type Handlers = StreamHandlers<'clusters.follow'>;

/** Records the handlers of each opened stream, so that the test can act as the main process. */
function openings() {
  const opened: Handlers[] = [];
  let closed = 0;
  const client = {
    open: (_name: string, _input: object, handlers: Handlers) => {
      opened.push(handlers);
      return { close: () => closed++ };
    },
  } as unknown as ContractClient;
  return { client, opened, closed: () => closed };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('follow reopens a stream after it ends, until it is closed', () => {
  const { client, opened, closed } = openings();
  const ends: (string | undefined)[] = [];
  const stream = follow(
    client,
    'clusters.follow',
    {},
    { onItems: () => {}, onEnd: (error) => ends.push(error?.code) },
  );
  opened[0]?.onEnd?.(new ContractCallError('Unavailable', 'gone'));
  vi.advanceTimersByTime(REOPEN_MS - 1);
  expect(opened).toHaveLength(1);
  vi.advanceTimersByTime(1);
  expect(opened).toHaveLength(2);
  opened[1]?.onEnd?.(null);
  expect(ends).toEqual(['Unavailable', undefined]);
  stream.close();
  vi.advanceTimersByTime(10 * REOPEN_MS);
  expect(opened).toHaveLength(2);
  expect(closed()).toBe(1);
});

test('follow does not reopen a stream after a final error', () => {
  const { client, opened } = openings();
  const isFinal = (error: ContractCallError | null) => error?.code === 'NotFound';
  follow(client, 'clusters.follow', {}, { onItems: () => {}, isFinal });
  opened[0]?.onEnd?.(new ContractCallError('NotFound', 'no such cluster'));
  vi.advanceTimersByTime(10 * REOPEN_MS);
  expect(opened).toHaveLength(1);
});

test('followNewest reports only the newest state of a batch, and ignores an empty batch', () => {
  const { client, opened } = openings();
  const shown: unknown[] = [];
  followNewest(client, 'clusters.follow', {}, { onState: (state) => void shown.push(state) });
  const [old, newest]: [never[], never[]] = [[], []];
  void opened[0]?.onItems([old, newest]);
  void opened[0]?.onItems([]);
  expect(shown).toEqual([newest]);
  expect(shown[0]).toBe(newest);
});
