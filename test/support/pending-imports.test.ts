import { aroundAll, expect, test, vi } from 'vitest';

const onLoad = vi.fn();

aroundAll(async (runFile) => {
  await runFile();
  expect(onLoad).toHaveBeenCalledOnce();
});

test('finishes a lazy import before its test file ends', () => {
  // The query prevents the reuse of a module that an earlier file has loaded.
  const uncached = './longest-first.ts?lazy';
  void import(uncached).then(onLoad);
  expect(onLoad).not.toHaveBeenCalled();
});
