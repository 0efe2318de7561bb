import { inFull } from '../support/full.ts';
import { expect, goTo, healthy, screenshots, test } from './fixtures.ts';
import { electronOf } from './hosts.ts';

/** The test injects a bug into the built chunk of the leases view, so that its first run throws. */
const CHUNK = /\/assets\/.*\.js$/;
const MARK = 'leases-grant';

test(
  'a view that throws shows the error, and the other views keep working',
  inFull,
  async ({ page, app }, testInfo) => {
    test.skip(testInfo.project.name.startsWith('electron'), 'its files come by no network');
    let planted = 0;
    await app.page.route(CHUNK, async (route) => {
      const response = await route.fetch();
      const source = await response.text();
      const name = /export\{([\w$]+) as default\}/.exec(source)?.[1];
      if (name === undefined || !source.includes(MARK)) return route.fulfill({ response });
      planted++;
      const defect = `let ran=0;function planted(...args){
      if(ran++===0)throw new Error("planted defect");return ${name}(...args)}`;
      const body = source.replace(`${name} as default`, 'planted as default');
      return route.fulfill({ response, body: `${body}\n${defect}` });
    });
    await page.reload();
    await healthy(page);
    await goTo(page, 'leases');
    const broke = page.getByTestId('view-broke');
    await expect(broke).toContainText('planted defect');
    expect(planted).toBe(1);
    await screenshots(page, 'view-broke');

    // The rest of the app keeps working.
    await goTo(page, 'overview');
    await healthy(page);
    await expect(page.getByTestId('nodes')).toBeVisible();
    await goTo(page, 'leases');
    await expect(page.getByTestId(MARK)).toBeVisible();
    // Other views may still be preloading.
    await app.page.unrouteAll({ behavior: 'wait' });
  },
);

test('a reload keeps the current view', inFull, async ({ page }) => {
  await goTo(page, 'storage');
  const before = page.url();
  await page.reload();
  await healthy(page);
  expect(page.url()).toBe(before);
  await expect(page.getByTestId('nav-storage')).toHaveAttribute('aria-current', 'page');
});

test('a browser that is too old gets the minimum versions', async ({ page }) => {
  test.skip(electronOf(page) !== undefined, 'Electron brings its own browser');
  const old = await page.context().newPage();
  await old.addInitScript(`for (const { prototype } of [Map, WeakMap]) {
    delete prototype.getOrInsert;
    delete prototype.getOrInsertComputed;
  }`);
  await old.goto(page.url());
  await expect(old.locator('body')).toHaveText(/^This browser is too old.*Chrome 145.*26\.2\.$/);
});
