import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { MAX_TOASTS, TOAST_MS, Toasts } from './toasts.svelte.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('a success toast closes automatically, and a failure toast stays until it is closed', () => {
  const toasts = new Toasts();
  toasts.failed('Not saved');
  toasts.done('Saved');
  expect(toasts.current?.text).toBe('Saved');
  vi.advanceTimersByTime(TOAST_MS);
  expect(toasts.current?.text).toBe('Not saved');
  toasts.close(toasts.current?.id ?? 0);
  expect(toasts.current).toBeNull();
});

it('only the newest failure toasts are kept, and the newest is shown first', () => {
  const toasts = new Toasts();
  for (let i = 0; i < 2 * MAX_TOASTS; i++) toasts.failed(String(i));
  const shown: string[] = [];
  while (toasts.current !== null) {
    shown.push(toasts.current.text);
    toasts.close(toasts.current.id);
  }
  expect(shown).toEqual(Array.from({ length: MAX_TOASTS }, (_, i) => `${2 * MAX_TOASTS - 1 - i}`));
});

it('a failure keeps the name of the cluster that was shown, and replaces only its own repetition', () => {
  let shown = 'staging';
  const toasts = new Toasts(() => ({ name: shown }));
  toasts.failed('Too many drafts');
  shown = 'production';
  toasts.failed('Too many drafts');
  toasts.failed('Too many drafts');
  toasts.failed('Settings not saved', undefined, { clusterId: null });
  const clusters: (string | undefined)[] = [];
  while (toasts.current !== null) {
    clusters.push(toasts.current.about?.cluster);
    toasts.close(toasts.current.id);
  }
  expect(clusters).toEqual([undefined, 'production', 'staging']);
});
