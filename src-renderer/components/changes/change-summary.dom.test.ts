import { flushSync } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { CompareSummary } from '#contract/compare/compare.ts';

import { renderInApp } from '#testing/app.ts';
import ChangeSummary from './ChangeSummary.svelte';
import DeferredSummary from './DeferredSummary.svelte';

test.each([
  ['pool: 10', '20', 'pool: 10 · 20'],
  [null, 'debug: true', '(none) · debug: true'],
  ['debug: true', null, 'debug: true · (none)'],
])(
  'a row shows %s and %s in the order of the sides, and only speaks their names',
  (left, right, shown) => {
    const sides = { left: '/shop/staging/', right: '/shop/production/' };
    const summary = { left, right, lines: 1 };
    const { view } = renderInApp(ChangeSummary, { summary, isChanged: true, sides });
    const spoken = [...view.querySelectorAll('.sr-only')];
    expect(spoken.map((name) => name.textContent)).toEqual([sides.left, sides.right]);
    for (const name of spoken) name.remove();
    expect(view.textContent.replace(/\s+/g, ' ').trim()).toBe(shown);
  },
);

test('a comparison of two clusters names the side that is not valid', () => {
  const summary = { left: 'n: 1', right: '2', lines: 1, brokenFormat: 'JSON' as const };
  const sides = { left: 'staging', right: 'production' };
  const { view } = renderInApp(ChangeSummary, { summary, isChanged: true, sides });
  expect(view.textContent).toMatch(/^\s*not valid JSON on the right/);
});

test('a deferred summary is requested only while its row is visible', () => {
  let setVisible = (_: boolean) => {};
  class Observer {
    constructor(notify: (entries: object[]) => void) {
      setVisible = (isIntersecting) => notify([{ isIntersecting }]);
    }
    observe() {}
    disconnect() {}
  }
  vi.stubGlobal('IntersectionObserver', Observer);
  onTestFinished(() => void vi.unstubAllGlobals());
  const waiting = new Set<(summary: CompareSummary) => void>();
  const add = (_: unknown, deliver: (summary: CompareSummary) => void) => {
    waiting.add(deliver);
    return () => void waiting.delete(deliver);
  };
  const { view } = renderInApp(DeferredSummary, { requests: { add }, item: 7 });
  const counts = [false, true, false, true].map((isVisible) => {
    setVisible(isVisible);
    return waiting.size;
  });
  expect(counts).toEqual([0, 1, 0, 1]);
  for (const deliver of waiting) deliver({ left: 'n: 1', right: '2', lines: 1 });
  flushSync();
  expect(view.textContent.replace(/\s+/g, ' ').trim()).toBe('n: 1 → 2');
});
