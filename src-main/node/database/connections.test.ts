import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { untilDone } from './connections.ts';
import { isLost } from './errors.ts';

const withCode = (code: string, syscall: string) =>
  Object.assign(new Error(`${code}: ${syscall}`), { code, syscall });

test.each([
  [withCode('ECONNRESET', 'read'), true],
  [withCode('ENOENT', 'connect'), true],
  [new Error('Connection terminated unexpectedly'), true],
  [withCode('ENOSPC', 'write'), false],
  [withCode('EACCES', 'open'), false],
  [new DOMException('This operation was aborted', 'AbortError'), false],
])('classifies %s as a lost connection: %s', (error, expected) => {
  expect(isLost(error)).toBe(expected);
});

test('reports a full disk immediately, without a retry', async () => {
  let tries = 0;
  const full = withCode('ENOSPC', 'write');
  const work = () => {
    tries++;
    return Promise.reject(full);
  };
  await expect(untilDone(work, new FakeClock())).rejects.toBe(full);
  expect(tries).toBe(1);
});
