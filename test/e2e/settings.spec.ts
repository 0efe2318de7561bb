import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { unzip } from '#services/testing/unzip.ts';
import { inFull } from '../support/full.ts';
import { expectAccessible } from './a11y.ts';
import { expect, goTo, healthy, ownApp, screenshots, test } from './fixtures.ts';
import { launchApp } from './hosts.ts';
import { savedBy } from './saved.ts';

async function choose(page: Page, setting: string, name: string): Promise<void> {
  await page.getByTestId(`settings-${setting}`).getByRole('radio', { name }).click();
}

async function runFromPalette(page: Page, query: string): Promise<void> {
  await page.keyboard.press('Control+k');
  await page.keyboard.type(query);
  await page.keyboard.press('Enter');
}

test(
  'settings take effect and survive a restart',
  { tag: [inFull.tag, ownApp.tag] },
  async ({ page, app, dataDir }, testInfo) => {
    await page.keyboard.press('Control+,');
    await expectAccessible(page, 'settings');
    await screenshots(page, 'settings');
    await choose(page, 'theme', 'Dark');
    await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
    await choose(page, 'density', 'Comfortable');
    await choose(page, 'start', 'Start none');
    await choose(page, 'language', '简体中文');
    await expect(page.getByTestId('settings')).toContainText('本地集群');
    await screenshots(page, 'settings-zh');
    await choose(page, 'language', 'English');
    const isDesktop = testInfo.project.name.startsWith('electron');
    await expect(page.getByTestId('settings-tray')).toBeEnabled({ enabled: isDesktop });
    await expect(page.getByTestId('settings-folder')).toHaveText(dataDir);
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('settings')).toBeHidden();

    // The next launch loads the settings and starts no cluster.
    await app.close();
    const again = await launchApp(testInfo.project.name, dataDir);
    try {
      await expect(again.page.locator('html')).toHaveAttribute('data-theme', 'dark');
      const health = again.page.getByTestId('cluster-health');
      await expect(health).toHaveAttribute('data-health', 'stopped');
    } finally {
      await again.close();
    }
  },
);

test('stopping a cluster needs confirmation, unless that is disabled', inFull, async ({ page }) => {
  await runFromPalette(page, 'Stop cluster');
  await expectAccessible(page, 'stop-dialog');
  await expect(page.getByTestId('stop-dialog')).toContainText('3 nodes will stop');
  await screenshots(page, 'stop-cluster');
  await page.keyboard.press('Escape');
  await healthy(page);
  await page.getByTestId('open-settings').click();
  await page.getByTestId('settings-confirm').uncheck();
  await page.keyboard.press('Escape');
  await runFromPalette(page, 'Stop cluster');
  const health = page.getByTestId('cluster-health');
  await expect(health).toHaveAttribute('data-health', 'stopped');
});

test('diagnostics are listed, saved, and free of secrets', inFull, async ({ page, dataDir }) => {
  await goTo(page, 'logs');
  await page.getByTestId('logs-more').click();
  await page.getByTestId('menu-logs-diagnostics').click();
  const files = page.getByTestId('diagnostics-file');
  await expect(files.filter({ hasText: 'clusters/dev/n1.log' })).toBeVisible();
  await expectAccessible(page, 'diagnostics');
  await screenshots(page, 'diagnostics');
  const { path } = await savedBy(page, () => page.getByTestId('diagnostics-save').click());
  const texts = unzip(readFileSync(path));
  expect([...texts.keys()]).toContain('settings.json');
  const definition = readFileSync(join(dataDir, 'clusters', 'dev', 'cluster.json'), 'utf8');
  const { token } = JSON.parse(definition) as { token: string };
  const all = [...texts.values()].join('\n');
  expect(all).toContain('"name": "dev"');
  expect(all).not.toContain(token);
});

test('About shows the versions and the third-party licences', inFull, async ({ page }) => {
  await runFromPalette(page, 'About');
  const about = page.getByTestId('about');
  await expect(about).toContainText(`Node.js`);
  await expect(about).toContainText('MIT');
  await about.getByText('Third-party licences').click();
  await expect(about.getByRole('textbox')).toHaveValue(/Kubernetes Authors.*\nsvelte \d/s);
  await expectAccessible(page, 'about');
  await screenshots(page, 'about');
});

test('the web UI can be installed as a PWA', inFull, async ({ page }, testInfo) => {
  test.skip(testInfo.project.name.startsWith('electron'), 'It is one.');
  const devtools = await page.context().newCDPSession(page);
  const { data, errors } = await devtools.send('Page.getAppManifest');
  expect(errors).toEqual([]);
  expect(JSON.parse(data ?? '')).toMatchObject({ name: 'Raftdeck' });
  const { installabilityErrors } = await devtools.send('Page.getInstallabilityErrors');
  const ids = installabilityErrors.map(({ errorId }) => errorId);
  // All test pages are incognito.
  expect(ids.filter((id) => id !== 'in-incognito')).toEqual([]);
});
