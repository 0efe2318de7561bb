import type { Page } from '@playwright/test';
import { TestClient } from '../../support/client.ts';
import { RAFTDECK, removeDir, tempDir } from '../../support/cluster.ts';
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
import { keepToasts } from '../holds.ts';
import { launchApp, openInBrowser, serve } from '../hosts.ts';
import { changeAllListed, keyAction, saveChanges } from './editing.ts';
import { holdJournalAt, releaseJournal } from './journal-hold.ts';

const KEYS = 1_000;
/** Both moves stall after this key, about halfway. */
const HELD_KEY = '/old/500';

const heldTest = test.extend({
  app: async ({ dataDir }, use, { project }) => {
    const app = await launchApp(project.name, dataDir, holdJournalAt(dataDir, HELD_KEY));
    await use(app);
    await app.close();
  },
});

/** Starts moving all keys under /old/ and waits until the move stalls. */
async function beginToMove(page: Page, client: TestClient): Promise<void> {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/old/');
  await changeAllListed(page, 'move');
  await page.getByTestId('bulk-to').fill('/new/');
  await page.getByTestId('bulk-check').click();
  await page.getByTestId('bulk-run').click();
  await expect(page.getByTestId('bulk-form')).toContainText(/Changed so far: [1-9]/);
  await expect.poll(async () => (await client.get(HELD_KEY)).kvs).toEqual([]);
}

/** Returns the key counts under the old and the new prefix. */
async function counts(client: TestClient): Promise<number[]> {
  return [(await client.local('/old/')).size, (await client.local('/new/')).size];
}

heldTest(
  'a move continues after its tab closes, and can be undone from History',
  {
    tag: [inFull.tag, ownApp.tag],
  },
  async ({ page, dataDir, target: { client } }) => {
    await putMany(client, KEYS, (i) => [`/old/${i}`, `value ${i}`]);
    await beginToMove(page, client);
    await page.reload();
    await expect(page.getByTestId('operations-notice')).toContainText(
      '“Move /old/ → /new/” is running',
    );
    await page.getByTestId('operations-show').click();
    const operation = page.getByTestId('history-detail');
    await expect(operation).toHaveAttribute('data-state', 'running');
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'operations');
    releaseJournal(dataDir);
    await expect(operation).toHaveAttribute('data-state', 'done');
    await expect.poll(() => counts(client)).toEqual([0, KEYS]);

    await client.put('/new/7', 'changed since');
    await page.getByTestId('operation-undo').click();
    await expect(page.getByTestId('plan-notUndone')).toContainText('1 key');
    await page.getByTestId('revert-run').click();
    await page.getByTestId('revert-close').click();
    await expect(operation).toContainText('Undo: Move /old/ → /new/');
    await expect(operation).toHaveAttribute('data-state', 'done');
    await expect(page.getByTestId('left-keys')).toContainText('/new/7');
    await expect.poll(() => counts(client)).toEqual([KEYS - 1, 1]);
    const rows = page.getByTestId('history-entry');
    await expect(rows.nth(1)).toHaveAttribute('data-state', 'partlyUndone');
    await page.getByTestId('operation-forget').click();
    await expect(rows).toHaveCount(0);
  },
);

test('a move can be resumed after the app was killed', inFull, async () => {
  const dataDir = tempDir();
  const killed = await serve(dataDir, RAFTDECK, holdJournalAt(dataDir, HELD_KEY));
  const { page } = await openInBrowser(killed);
  await healthy(page);
  const nodes = await endpoints(page);
  const client = new TestClient(`http://${nodes[0]}`);
  await putMany(client, KEYS, (i) => [`/old/${i}`, `value ${i}`]);
  await beginToMove(page, client);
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
  releaseJournal(dataDir);

  const app = await openInBrowser(await serve(dataDir));
  await healthy(app.page);
  await app.page.getByTestId('cluster-menu').click();
  await app.page.getByTestId('menu-guard').click();
  await goTo(app.page, 'keys');
  await expect(app.page.getByTestId('operations-notice')).toContainText('was interrupted');
  await app.page.getByTestId('operations-show').click();
  await app.page.getByTestId('operation-resume').click();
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
  await keepToasts(page);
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
  await expect(toast).toContainText('Nothing was undone, because a key has been written again');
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
