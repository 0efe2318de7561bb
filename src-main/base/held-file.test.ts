import { expect, it } from 'vitest';
import { retryWhileHeld, retryWhileHeldSync } from './held-file.ts';

/** Returns an operation that fails `times` times, like a rename while a virus scanner holds the file. */
function heldFor(times: number, code = 'EPERM') {
  let left = times;
  return () => {
    if (left-- > 0) throw Object.assign(new Error(code), { code });
    return 'moved';
  };
}

it('retries on Windows until the file is no longer held', async () => {
  const act = heldFor(2, 'EBUSY');
  expect(await retryWhileHeld(async () => act(), 'win32')).toBe('moved');
  expect(retryWhileHeldSync(heldFor(1), 'win32')).toBe('moved');
});

it('throws for other error codes, on other platforms, and if the file stays held', async () => {
  const act = heldFor(1, 'ENOENT');
  await expect(retryWhileHeld(async () => act(), 'win32')).rejects.toThrow('ENOENT');
  expect(() => retryWhileHeldSync(heldFor(1), 'linux')).toThrow('EPERM');
  expect(() => retryWhileHeldSync(heldFor(Number.POSITIVE_INFINITY), 'win32')).toThrow('EPERM');
});
