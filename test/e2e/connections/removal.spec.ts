import type { Page } from '@playwright/test';
import { connectToApp } from '#hosts/control/client.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, goTo, screenshots, test } from '../fixtures.ts';

/** Returns the keys of the stored drafts and the names of the Web Storage entries that contain a cluster's id. */
function storedFor(page: Page, id: string): Promise<string[]> {
  return page.evaluate(`(async () => {
    const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await done(indexedDB.open('raftdeck-drafts'));
    const drafts = await done(database.transaction('drafts').objectStore('drafts').getAllKeys());
    database.close();
    const names = [...drafts.map((key) => 'draft ' + key), ...Object.keys(localStorage), ...Object.keys(sessionStorage)];
    return names.filter((name) => name.includes(${JSON.stringify(id)}));
  })()`);
}

async function draftLater(page: Page, key: string): Promise<void> {
  await page.getByTestId('keys-new').click();
  await page.getByTestId('create-key').fill(key);
  await page.getByTestId('create-later').click();
  await expect(page.getByTestId('create-dialog')).toBeHidden();
}

/** Connects, collects a draft for each key, and returns the cluster's id once the drafts are stored. */
async function connectWithDrafts(page: Page, address: string, keys: string[]): Promise<string> {
  await addRemote(page, address, 'payments-production-eu-west-1');
  await goTo(page, 'keys');
  for (const key of keys) await draftLater(page, key);
  const id = /#\/c\/([^/]+)/.exec(page.url())?.[1] ?? '';
  const drafts = async () => (await storedFor(page, id)).filter((name) => name.startsWith('draft'));
  await expect.poll(drafts).toHaveLength(keys.length);
  return id;
}

test(
  'removing a cluster deletes its drafts, also if the page was closed meanwhile',
  inFull,
  async ({ page, dataDir, target: { nodes } }) => {
    const [address = ''] = nodes;
    const first = await connectWithDrafts(page, address, ['/a', '/b', '/c']);
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-remove').click();
    await expect(page.getByTestId('remove-drafts')).toContainText('3 unsaved changes');
    await expect(page.getByTestId('remove-undo')).toHaveText('none');
    await screenshots(page, 'remove-connection');
    await page.getByTestId('remove-do').click();
    await expect.poll(() => storedFor(page, first)).toEqual([]);

    const second = await connectWithDrafts(page, address, ['/a']);
    const url = page.url();
    // An earlier release left this entry, and recorded no removal.
    await page.evaluate("localStorage.setItem('raftdeck.txns.r-0123456789ab', '[]')");
    await page.goto('about:blank');
    const client = await connectToApp(dataDir);
    await client?.call('clusters.remove', { clusterId: second, deleteData: false });
    client?.close();
    await page.goto(url);
    await expect(page.getByTestId('leftovers')).toBeVisible();
    await expect.poll(() => storedFor(page, second)).toEqual([]);
    await screenshots(page, 'leftovers');
    await page.getByTestId('leftovers-delete').click();
    await expect(page.getByTestId('leftovers')).toBeHidden();
    expect(await storedFor(page, 'r-0123456789ab')).toEqual([]);
  },
);
