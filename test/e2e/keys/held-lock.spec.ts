import { writeFile } from 'node:fs/promises';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expect, goTo, screenshots, test } from '../fixtures.ts';
import { changeAllListed, importFrom, keyAction } from './editing.ts';

test.skip(!hasEtcd, 'etcdctl is not on PATH');

test(
  'the dialogs write a key without its lease only on request',
  inFull,
  async ({ page, etcd3, target: { client, nodes } }, info) => {
    const lease = etcdctl(nodes, 'lease', 'grant', '600').stdout.split(' ')[1] ?? '';
    await client.put('/app/config', '1');
    etcdctl(nodes, 'put', '/app/leader', 'one', '--lease', lease);
    const stored = () => etcd3.getAll().prefix('/').keys();
    await goTo(page, 'keys');
    await page.getByTestId('key-row').filter({ hasText: 'leader' }).click();

    await keyAction(page, 'copy');
    await page.keyboard.type('former');
    await expect(page.getByTestId('one-key-submit')).toBeDisabled();
    await screenshots(page, 'leased-duplicate');
    await page.getByTestId('one-key-leased').check();
    await expect(page.getByTestId('one-key-submit')).toBeEnabled();
    await page.keyboard.press('Escape');

    await changeAllListed(page, 'copy');
    await page.getByTestId('bulk-from').fill('/app/');
    await page.getByTestId('bulk-to').fill('/copy/');
    await page.getByTestId('bulk-check').click();
    await expect(page.getByTestId('bulk-run')).toHaveText('Copy 1 key');
    await screenshots(page, 'leased-copy');
    await page.getByTestId('plan-leased').check();
    await expect(page.getByTestId('plan-leased')).toBeFocused();
    await expect(page.getByTestId('bulk-run')).toHaveText('Copy 2 keys');
    await page.keyboard.press('Escape');

    const file = info.outputPath('keys.jsonl');
    await writeFile(file, '{"key":"/app/session","value":"1","lease":"7"}\n');
    await importFrom(page, file);
    await expect(page.getByText('Include 1 key with a lease')).toBeVisible();
    await expect(page.getByTestId('import-run')).toBeDisabled();
    await screenshots(page, 'leased-import');
    await page.getByTestId('plan-leased').check();
    await page.getByTestId('import-run').click();
    await page.getByTestId('import-close').click();

    await page.getByRole('tab', { name: 'History' }).click();
    etcdctl(nodes, 'lease', 'revoke', lease);
    await page.getByTestId('key-name').click();
    await page.keyboard.press('r');
    await expect(page.getByTestId('history-row').first()).toHaveAttribute('data-kind', 'delete');
    await page.getByTestId('history-row').nth(1).click();
    await page.getByTestId('history-restore').click();
    await expect(page.getByTestId('past-leased')).toBeVisible();
    await expect(page.getByTestId('past-restore-do')).toBeDisabled();
    await screenshots(page, 'leased-restore');
    await page.getByTestId('past-leased').check();
    await page.getByTestId('past-restore-do').click();
    await expect.poll(stored).toEqual(['/app/config', '/app/leader', '/app/session']);
  },
);
