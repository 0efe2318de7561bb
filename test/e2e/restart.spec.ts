/** What the app restores at its next start, in a new browser profile. */
import { copyFileSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { endpoints, expect, goTo, healthy, ownApp, screenshots, test } from './fixtures.ts';
import { launchApp } from './hosts.ts';

/** A headless browser never grants the permission. */
const RECORD_NOTIFICATIONS = `{
  window.shown = [];
  window.Notification = class extends Notification {
    static permission = 'granted';
    constructor(title, options) {
      super(title, options);
      shown.push(options.body);
    }
  };
} null`;

async function inNewApp(dataDir: string, work: (page: Page) => Promise<void>): Promise<void> {
  const app = await launchApp(test.info().project.name, dataDir);
  try {
    await work(app.page);
  } finally {
    await app.close();
  }
}

async function openSnapshot(page: Page, path: string, by: 'path' | 'upload'): Promise<void> {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('add-snapshot').click();
  if (by === 'upload') await page.getByTestId('snapshot-file').setInputFiles(path);
  else {
    await page.getByTestId('snapshot-path').fill(path);
    await page.getByTestId('snapshot-submit').click();
  }
  await expect(page.getByTestId('snapshot-checksum')).toContainText('Verified');
}

async function put(node: string, key: string, value: string): Promise<void> {
  const client = new TestClient(`http://${node}`);
  await client.put(key, value).finally(() => client.close());
}

test.describe('a restart', inFull, () => {
  test(
    'reopens the snapshots and the last place, and reports lost files once',
    ownApp,
    async ({ dataDir }) => {
      test.skip(!hasEtcd, 'etcdctl is not on PATH');
      const file = (name: string) => join(dataDir, `${name}.db`);
      const workspace = () => readFileSync(join(dataDir, 'workspace.json'), 'utf8');
      await inNewApp(dataDir, async (page) => {
        await healthy(page);
        const [node = ''] = await endpoints(page);
        await put(node, '/app/a', 'private value');
        etcdctl('--endpoints', node, 'snapshot', 'save', file('kept'));
        for (const name of ['missing', 'changed', 'uploaded', 'closed']) {
          copyFileSync(file('kept'), file(name));
          await openSnapshot(page, file(name), name === 'uploaded' ? 'upload' : 'path');
        }
        await page.getByTestId('snapshot-close').click();
        await openSnapshot(page, file('kept'), 'path');
        await goTo(page, 'keys');
        await page.getByTestId('key-row').click();
        await expect.poll(workspace).toContain('key=%2Fapp%2Fa');
      });
      expect(workspace()).not.toContain('private value');
      rmSync(file('missing'));
      utimesSync(file('changed'), 1, 1);

      await inNewApp(dataDir, async (page) => {
        await expect(page.getByTestId('key-pane')).toContainText('private value');
        await expect(page.getByTestId(/^sidebar-.*\.db$/)).toHaveText(['kept.db']);
        await expect(page).toHaveTitle(/kept\.db/);
        await expect(page.getByTestId('snapshots-lost').locator('p')).toHaveText([
          /missing\.db .* no longer exists/,
          /changed\.db .* has changed/,
          /uploaded\.db .* path is unknown/,
        ]);
        expect(workspace()).not.toMatch(/(missing|changed|uploaded|closed)\.db/);
        expect(await stumbles(page, '[data-testid=snapshots-lost]')).toEqual([]);
        await screenshots(page, 'snapshots-lost');
      });
    },
  );

  test('notifies from a saved watch before Watch is opened', ownApp, async ({ dataDir }) => {
    let node = '';
    await inNewApp(dataDir, async (page) => {
      await healthy(page);
      [node = ''] = await endpoints(page);
      await page.evaluate(RECORD_NOTIFICATIONS);
      await goTo(page, 'watch');
      await page.getByTestId('watch-all').click();
      await page.getByTestId('watch-more').click();
      await page.getByTestId('menu-rules').click();
      await page.getByTestId('rule-threshold').fill('1');
      await page.getByTestId('rule-add').click();
      await page.keyboard.press('Escape');
      await goTo(page, 'leases');
      await expect
        .poll(() => readFileSync(join(dataDir, 'workspace.json'), 'utf8'))
        .toContain('dev/leases');
    });
    await inNewApp(dataDir, async (page) => {
      await healthy(page);
      await page.evaluate(RECORD_NOTIFICATIONS);
      // Nothing outside Watch shows when its stream has opened.
      const notified = async () => {
        await put(node, '/demo/a', '1');
        return page.evaluate('window.shown');
      };
      await expect.poll(notified).toEqual(['PUT /demo/a']);
      await expect(page).toHaveURL(/leases/);
    });
  });
});
