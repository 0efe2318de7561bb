import { expect, test } from 'vitest';

import { renderInApp } from '#testing/app.ts';
import ChangeSummary from './ChangeSummary.svelte';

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
