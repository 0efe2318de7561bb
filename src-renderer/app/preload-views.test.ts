import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { MAIN_VIEWS, PRELOAD_DELAY_MS, preload } from './preload-views.ts';
import { VIEW_NAMES } from './view-registry.ts';

const idleCallbacks: (() => void)[] = [];

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('requestIdleCallback', (run: () => void) => idleCallbacks.push(run));
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('preloads only views that exist', () => {
  expect(VIEW_NAMES).toEqual(expect.arrayContaining(MAIN_VIEWS));
});

test('loads one view in each idle period, even after a failure, until it is stopped', async () => {
  const loaded: string[] = [];
  const views = ['a', 'b', 'c'].map((name) => ({
    load: () => {
      loaded.push(name);
      return Promise.reject(new Error('offline'));
    },
  }));
  const afterIdle = async () => {
    idleCallbacks.shift()?.();
    await vi.advanceTimersByTimeAsync(0);
    return loaded.join();
  };
  const stop = preload(views);
  expect(await afterIdle()).toBe('');
  await vi.advanceTimersByTimeAsync(PRELOAD_DELAY_MS);
  expect([await afterIdle(), await afterIdle()]).toEqual(['a', 'a,b']);
  stop();
  expect(await afterIdle()).toBe('a,b');
});
