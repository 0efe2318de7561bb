import { createRawSnippet } from 'svelte';
import { expect, it } from 'vitest';
import { fakeApp, renderInApp } from '#testing/app.ts';
import Fold from './Fold.svelte';

it('mounts its content only while it is open, and remembers its state by name', async () => {
  const app = fakeApp();
  const children = createRawSnippet(() => ({ render: () => '<p>content</p>' }));
  const visit = (name: string) =>
    renderInApp(Fold, { name, title: 'Checks', children, testid: 'fold' }, app);

  const first = visit('checks');
  expect(first.view.textContent).not.toContain('content');
  await first.click('fold-toggle');
  expect(first.view.textContent).toContain('content');
  expect(visit('events').view.textContent).not.toContain('content');

  const second = visit('checks');
  expect(second.view.textContent).toContain('content');
  await second.click('fold-toggle');
  expect(first.view.textContent).not.toContain('content');
  expect(visit('checks').view.textContent).not.toContain('content');
});
