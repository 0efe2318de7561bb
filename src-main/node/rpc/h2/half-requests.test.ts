import { expect, test } from 'vitest';
import { HalfRequests } from './half-requests.ts';

test('above the limit, fails only the partial requests of the connection that holds the most', () => {
  const half = new HalfRequests(100);
  const failed: string[] = [];
  const call = (peer: string) => {
    const it = {
      peer,
      end: () => {
        failed.push(peer);
        half.hold(it, 0);
      },
    };
    return it;
  };
  const [one, two, innocent] = [call('a'), call('a'), call('b')];
  half.hold(one, 30);
  half.hold(two, 30);
  half.hold(innocent, 40);
  expect(failed).toEqual([]);
  half.hold(innocent, 41);
  expect(failed).toEqual(['a', 'a']);
  // The bytes that the failed calls held have been released.
  half.hold(innocent, 100);
  half.hold(innocent, 0);
  half.hold(call('c'), 100);
  expect(failed).toEqual(['a', 'a']);
});
