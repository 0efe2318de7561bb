import type { Page } from '@playwright/test';
import { TestClient } from '../../support/client.ts';
import { removeDir, tempDir } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { stumbles } from '../a11y.ts';
import {
  endpoints,
  expect,
  goTo,
  healthy,
  ownApp,
  putMany,
  screenshots,
  test,
} from '../fixtures.ts';
import { openInBrowser, serve } from '../hosts.ts';
import { keyAction, saveChanges } from './editing.ts';

const KEYS = 3_000;
/**
 * Delays each of the move's 47 transactions, so that it outlasts a reload on a busy machine by far. The tests remove
 * the delay as soon as the move may finish.
 */
const SYNC_MS = 700;

/** Injects a disk sync delay on all nodes. A delay of 0 removes it. */
async function slowDown(nodes: readonly string[], syncDelayMs: number): Promise<void> {
  for (const node of nodes) {
    const client = new TestClient(`http://${node}`);
    await client.setFaults({ disk: { syncDelayMs } });
    client.close();
  }
}

/** Starts moving all keys under /old/ and waits until some have moved. */
async function beginToMove(page: Page): Promise<void> {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/old/');
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-bulk-move').click();
  await page.getByTestId('bulk-to').fill('/new/');
  await page.getByTestId('bulk-check').click();
  await page.getByTestId('bulk-run').click();
  await expect(page.getByTestId('bulk-form')).toContainText(/Changed so far: [1-9]/);
}

/** Returns the key counts under the old and the new prefix. */
async function counts(client: TestClient): Promise<number[]> {
  return [(await client.local('/old/')).size, (await client.local('/new/')).size];
}

// The test has its own app, because the slow disks are still reported after the delay is removed.
test('a move continues after its tab closes, and can be undone from History', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, target: { nodes, client } }) => {
  await putMany(client, KEYS, (i) => [`/old/${i}`, `value ${i}`]);
  await slowDown(nodes, SYNC_MS);
  await beginToMove(page);
  await page.reload();
  await expect(page.getByTestId('operations-notice')).toContainText(
    '“Move /old/ → /new/” is running',
  );
  await page.getByTestId('operations-show').click();
  const operation = page.getByTestId('history-detail');
  await expect(operation).toHaveAttribute('data-state', 'running');
  expect(await stumbles(page)).toEqual([]);
  await screenshots(page, 'operations');
  await slowDown(nodes, 0);
  await expect(operation).toHaveAttribute('data-state', 'done');
  await expect.poll(() => counts(client)).toEqual([0, KEYS]);

  await client.put('/new/7', 'changed since');
  await page.getByTestId('operation-undo').click();
  await expect(page.getByTestId('revert-skipped')).toContainText('1 key');
  await page.getByTestId('revert-run').click();
  await page.getByTestId('revert-close').click();
  await expect(operation).toContainText('Undo: Move /old/ → /new/');
  await expect(operation).toHaveAttribute('data-state', 'done');
  await expect(page.getByTestId('left-keys')).toContainText('/new/7');
  await expect.poll(() => counts(client)).toEqual([KEYS - 1, 1]);
  const rows = page.getByTestId('history-entry');
  await expect(rows.nth(1)).toHaveAttribute('data-state', 'partlyUndone');
  await page.getByTestId('operation-put-away').click();
  await expect(rows).toHaveCount(0);
});

test('a move can be resumed after the app was killed', inFull, async () => {
  const dataDir = tempDir();
  const killed = await serve(dataDir);
  const { page } = await openInBrowser(killed);
  await healthy(page);
  const nodes = await endpoints(page);
  const client = new TestClient(`http://${nodes[0]}`);
  await putMany(client, KEYS, (i) => [`/old/${i}`, `value ${i}`]);
  await slowDown(nodes, SYNC_MS);
  await beginToMove(page);
  killed.process.kill('SIGKILL');
  // The UI no longer shows anything as healthy, and its timers stop.
  await expect(page.getByTestId('connection-lost')).toBeVisible();
  await expect(page.getByTestId('cluster-health')).toHaveText('');
  await expect(page.getByTestId('cluster-latency')).toBeHidden();
  await page.keyboard.press('Escape');
  await goTo(page, 'overview');
  await expect(page.getByTestId('overview-sentence')).toContainText(
    /^\s*Current status unknown\. As of/,
  );
  await page.context().close();

  const app = await openInBrowser(await serve(dataDir));
  // The nodes survived with their slow disks, which the app may already report.
  await expect(app.page.getByTestId('cluster-health')).toHaveAttribute(
    'data-health',
    /^(healthy|degraded)$/,
  );
  await slowDown(nodes, 0);
  await app.page.getByTestId('cluster-menu').click();
  await app.page.getByTestId('menu-guard').click();
  await goTo(app.page, 'keys');
  await expect(app.page.getByTestId('operations-notice')).toContainText('was interrupted');
  await app.page.getByTestId('operations-show').click();
  await app.page.getByTestId('operation-go-on').click();
  await app.page.getByTestId('guard-name').fill('dev');
  await app.page.keyboard.press('Enter');
  await expect(app.page.getByTestId('history-detail')).toHaveAttribute('data-state', 'done');
  await expect.poll(() => counts(client)).toEqual([0, KEYS]);
  client.close();
  await app.close();
  removeDir(dataDir);
});

test('undoes a create, a save and a delete, from the toast and from History', async ({
  page,
  target: { client },
}) => {
  const key = '/registry-of-shops/deployments/production-europe-west/checkout-service';
  const stored = async () => (await client.get(key)).kvs[0]?.value.toString();
  const toast = page.getByTestId('toast');
  await goTo(page, 'keys');
  await page.getByTestId('keys-new').click();
  await expect(page.getByTestId('dialog-cluster')).toHaveText('dev');
  await page.getByTestId('create-key').fill(key);
  await page.getByTestId('create-value').fill('one');
  await page.getByTestId('create-submit').click();
  await toast.getByRole('button', { name: 'Undo' }).click();
  await expect(page.getByTestId('key-row')).toHaveCount(0);
  await toast.getByRole('button', { name: 'Redo' }).click();
  await page.getByTestId('key-row').click();

  await page.getByTestId('key-edit').click();
  await expect(page.getByTestId('draft-input')).toBeFocused();
  await page.keyboard.press('ControlOrMeta+A');
  await page.keyboard.insertText('two');
  await saveChanges(page);
  await expect(toast).toContainText('Saved');
  expect(await stored()).toBe('two');
  await toast.getByRole('button', { name: 'Undo' }).click();
  await expect.poll(stored).toBe('one');
  await expect(page.getByTestId('value-pane')).toContainText('one');

  await keyAction(page, 'delete');
  await screenshots(page, 'delete-named');
  await page.getByTestId('delete-submit').click();
  await expect(toast).toContainText('Deleted');
  await client.put(key, 'theirs');
  await toast.getByRole('button', { name: 'Undo' }).click();
  await expect(toast).toContainText('Cannot undo: The key was written again later');
  expect(await stored()).toBe('theirs');

  await toast.getByRole('button', { name: 'Close' }).click();
  await goTo(page, 'history');
  await page.getByRole('radio', { name: 'My changes' }).click();
  const titles = ['Delete', 'Undo: Save', 'Save', 'Redo: Create', 'Undo: Create', 'Create'];
  await expect(page.getByTestId('history-entry')).toContainText(
    titles.map((title) => new RegExp(`ed\\s+${title}\\s+/.*/checkout-service`)),
  );
  await expect(page.getByTestId('bulk-outcome')).toContainText('1 key deleted');
  await screenshots(page, 'operations-edits');
});
