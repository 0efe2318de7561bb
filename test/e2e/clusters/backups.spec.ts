import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { removeDir, TestCluster, tempDir } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import {
  addRemote,
  expect,
  goTo,
  inShell,
  ownApp,
  runCode,
  screenshots,
  test,
} from '../fixtures.ts';

test(
  'the cron line creates a backup, and the restore commands restore it',
  inFull,
  async ({ page }) => {
    test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
    const dir = tempDir();
    const etcd = await TestCluster.start({ engine: 'etcd', count: 2, fastElections: true });
    try {
      await etcd.at(0).client.put('/kept', 'yes');
      await addRemote(page, etcd.endpoints.join(','));
      await goTo(page, 'storage');
      const state = page.getByTestId('backup-state');
      await expect(state).toContainText('no record of a backup');
      await runCode(page, 'backup-code', 'etcdctl', dir);
      expect(readdirSync(dir)).toEqual(['snapshot.db']);
      await page.getByTestId('backup-open-schedule').click();
      await page.getByTestId('backup-folder').fill(join(dir, 'my backups'));
      await expectAccessible(page, 'schedule-dialog');
      const line = await page.getByTestId('backup-schedule').locator('code').innerText();
      await page.keyboard.press('Escape');
      // cron provides almost no environment.
      execFileSync('/bin/sh', ['-c', line.replace('0 * * * * ', '')], { env: {} });
      await expect(state).toContainText('The last good backup is');
      expect(await stumbles(page, '[data-testid=storage-backups]')).toEqual([]);
      await screenshots(page, 'backups');

      await etcd.at(0).client.put('/kept', 'changed after the backup');
      await etcd.kill();
      await page.getByTestId('restore-open').click();
      await page.getByTestId('menu-restore-in-place').click();
      const commands = page.getByTestId('backup-restore').locator('code');
      await expect(commands).toHaveCount(2);
      await expectAccessible(page, 'in-place-dialog');
      await screenshots(page, 'backups-restore');
      await expect(commands.first()).toContainText('--bump-revision');
      // Debian's etcdctl 3.4 is older than that flag.
      if ((await commands.first().innerText()).startsWith('etcdctl')) {
        await page.getByRole('checkbox', { name: 'Raise the revision' }).uncheck();
      }
      const lines = await commands.allInnerTexts();
      for (const command of lines) inShell(command, dir);
      rmSync(join(dir, 'my backups'), { recursive: true });
      await expect(state).toContainText('no longer in its folder');

      for (const [i, member] of etcd.members.entries()) {
        member.setFlag('data-dir', join(dir, `m${i}.restored`));
      }
      await etcd.start();
      await expect(async () => {
        expect(`${(await etcd.at(1).client.get('/kept')).kvs[0]?.value}`).toBe('yes');
      }).toPass();
    } finally {
      await etcd.dispose();
      removeDir(dir);
    }
  },
);

test(
  '"Back up now" reports a failure, saves a backup, and deletes no older one',
  inFull,
  async ({ page, target }, info) => {
    await target.client.put('/kept', 'yes');
    await goTo(page, 'storage');
    const state = page.getByTestId('backup-state');
    const [file, folder] = [info.outputPath('file'), info.outputPath('my backups')];
    writeFileSync(file, '');
    const schedule = async (path: string) => {
      await page.getByTestId('backup-open-schedule').click();
      await page.getByTestId('backup-folder').fill(path);
      await page.getByTestId('backup-keep').fill('1');
      await page.keyboard.press('Escape');
    };
    await schedule(file);
    await page.getByTestId('backup-now').click();
    await expect(state).toContainText('cannot write to');

    await schedule(folder);
    await page.getByTestId('backup-now').click();
    await expect(state).toContainText('The last good backup is');
    await expect(state).not.toContainText('failed');

    await goTo(page, 'overview');
    await goTo(page, 'storage');
    await page.getByTestId('backup-open-schedule').click();
    await expect(page.getByTestId('backup-keep')).toHaveValue('1');
    await page.keyboard.press('Escape');
    const first = await state.locator('.mono').innerText();
    await page.getByTestId('backup-now').click();
    await expect(state).not.toContainText(first);
    expect(readdirSync(folder).filter((name) => name.endsWith('.db'))).toHaveLength(2);
  },
);

test(
  'a local cluster is restored in place by the app',
  { tag: [inFull.tag, ownApp.tag] },
  async ({ page, target }, info) => {
    await target.client.put('/kept', 'yes');
    await goTo(page, 'storage');
    await page.getByTestId('backup-open-schedule').click();
    await page.getByTestId('backup-folder').fill(info.outputPath('backups'));
    await page.getByTestId('backup-dialog-now').click();
    await expect(page.getByTestId('backup-state')).toContainText('The last good backup is');
    await target.client.put('/kept', 'changed after the backup');
    await page.getByTestId('restore-open').click();
    await page.getByTestId('menu-restore-in-place').click();
    await expect(page.getByTestId('backup-verdict')).toContainText('Every page is readable');
    await expect(page.getByTestId('backup-origin')).toBeHidden();
    await expectAccessible(page, 'restore-local-dialog');
    await page.getByTestId('restore-local-do').click();
    await expect(page.getByTestId('restore-local-dialog')).toBeHidden({ timeout: 60_000 });
    await expect(async () => {
      expect(`${(await target.client.get('/kept')).kvs[0]?.value}`).toBe('yes');
    }).toPass();
  },
);
