import { flushSync } from 'svelte';
import { expect, onTestFinished, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { settled } from '#testing/app.ts';
import { servedView } from '../testing/served-view.ts';

/** Opens `/jobs/b` in the preview tab. `search` returns the tabs once the rows for its text are complete. */
async function setUp() {
  const { model } = await servedView(['/app/a', '/jobs/a', '/jobs/b'], { key: '/jobs/b' });
  onTestFinished(() => model.dispose());
  const { browser, tabs } = model;
  const search = async (text: string) => {
    browser.search.type(text);
    flushSync();
    browser.search.flush();
    const { results } = browser;
    await expect.poll(() => !results.isPlanning && results.scan.state !== 'running').toBe(true);
    await settled();
    return tabs.list.map(({ name }) => name);
  };
  return { model, search };
}

test('a search closes the preview only if it hides that key', async () => {
  const { model, search } = await setUp();
  for (const text of ['/jo', 'obs', 'obs b', '']) expect(await search(text)).toEqual(['/jobs/b']);
  expect(await search('/app/')).toEqual([]);
  expect(model.browser.opened.key).toBeNull();
});

test('a kept tab stays, and so does a key that is opened outside the rows', async () => {
  const { model, search } = await setUp();
  model.tabs.keep(utf8Encode('/jobs/b'));
  expect(await search('/app/')).toEqual(['/jobs/b']);
  model.browser.openKey(utf8Encode('/jobs/a'));
  await model.browser.refresh(true);
  await settled();
  expect(model.tabs.active?.name).toBe('/jobs/a');
});
