import { readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import type { Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, putMany, runCode, screenshots, test } from '../fixtures.ts';
import { savedBy } from '../saved.ts';
import { importFrom } from './editing.ts';

const KEYS = 150;

async function exportAs(page: Page, format: string): Promise<string> {
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-export').click();
  await page.getByTestId('export-format').getByRole('radio', { name: format }).click();
  const { path } = await savedBy(page, () => page.getByTestId('export-start').click());
  await expect(page.getByTestId('export-state')).toHaveAttribute('data-state', 'done');
  return path;
}

/** Drops a file onto the view without opening a dialog first. */
async function drop(page: Page, path: string): Promise<void> {
  const dataTransfer = await page.evaluateHandle(
    ([name, text]) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([text], name));
      return transfer;
    },
    [basename(path), await readFile(path, 'utf8')] as const,
  );
  await page.getByTestId('keys-view').dispatchEvent('drop', { dataTransfer });
  await expect(page.getByTestId('import-form')).toHaveAttribute('data-phase', 'checked');
}

test.describe('key export and import', () => {
  test.skip(!hasEtcd, 'etcdctl is not on PATH');

  test('lists the keys that are only in the cluster unticked, and deletes the ticked ones', async ({
    page,
    target: { nodes, client },
  }, info) => {
    const names = () => etcdctl(nodes, 'get', '/g', '--prefix', '--keys-only').stdout.match(/\S+/g);
    for (const key of ['/g/kept', '/g/old', '/g/older', '/g2/sibling']) await client.put(key, '1');
    const lease = etcdctl(nodes, 'lease', 'grant', '600').stdout.split(' ')[1] ?? '';
    etcdctl(nodes, 'put', '/g/lock', 'held', '--lease', lease);
    const before = names();
    const path = info.outputPath('app.yaml');
    await writeFile(path, '/g/kept: "1"\n/g/new: "1"\n');
    await goTo(page, 'keys');
    await importFrom(page, path);
    await expect(page.getByTestId('import-extra-key')).toHaveText(['/g/old', '/g/older']);
    await expect(
      page.getByTestId('import-extra').getByRole('checkbox', { checked: true }),
    ).toHaveCount(0);
    await expect(page.getByTestId('import-run')).toHaveText('Import 1 key');
    await page.getByRole('checkbox', { name: 'Delete /g/older' }).check();
    await expect(page.getByTestId('import-run')).toHaveText('Import 1 key, delete 1');
    await page.getByTestId('import-overwrite').check();
    const folder = page.getByTestId('import-folder');
    await expect(folder).toHaveValue('/g/');
    await folder.fill('/g2');
    await folder.press('Enter');
    await expect(page.getByTestId('import-mismatch')).toContainText('no key below /g2/');
    await expect(page.getByTestId('import-run')).toBeDisabled();
    await screenshots(page, 'import-mismatch');
    await folder.fill('/g/');
    await folder.press('Enter');
    await expect(page.getByTestId('import-run')).toHaveText('Import 1 key, delete 1');
    await expectAccessible(page, 'import-dialog');
    await screenshots(page, 'import-extra');
    await page.getByTestId('import-run').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('1 key deleted, 1 written');
    expect(names()).toEqual(['/g/kept', '/g/lock', '/g/new', '/g/old', '/g2/sibling']);
    await page.getByTestId('import-undo').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('Undone');
    expect(names()).toEqual(before);
    await page.getByTestId('import-close').click();

    // A list that is cut short is counted completely before all its keys are deleted.
    await putMany(client, 250, (i) => [`/g/z/${i}`, '1']);
    await importFrom(page, path);
    await expect(page.getByTestId('import-extra-key')).toHaveCount(200);
    await page.getByTestId('import-delete-all').click();
    await expect(page.getByTestId('import-run')).toHaveText('Import 1 key, delete 252');
    await page.getByRole('checkbox', { name: 'Delete /g/older' }).uncheck();
    await page.getByTestId('import-run').click();
    await expect(page.getByTestId('bulk-outcome')).toContainText('251 keys deleted, 1 written');
    expect(names()).toEqual(['/g/kept', '/g/lock', '/g/new', '/g/older', '/g2/sibling']);
    etcdctl(nodes, 'lease', 'revoke', lease);
  });

  test(
    'round-trips keys through files, previews conflicts, undoes an import and reports invalid lines',
    inFull,
    async ({ page, target: { nodes, client } }, info) => {
      const all = () => etcdctl(nodes, 'get', '/f/', '--prefix', '-w', 'fields').stdout;
      const values = () =>
        all()
          .split('\n')
          .filter((line) => /^"(Key|Value)"/.test(line));
      const lastOf = (key: string) =>
        etcdctl(nodes, 'get', '--print-value-only', key).stdout.trim();
      await putMany(client, KEYS, (i) => [`/f/${i}`, `value ${i}\n`]);
      etcdctl(nodes, 'put', '/f/bytes', '\u0001\u0002 ünïcode');
      const before = values();
      await goTo(page, 'keys');
      await page.getByTestId('keys-search').fill('/f/');
      await expect(page.getByTestId('keys-say')).toContainText(`${KEYS + 1}`);

      for (const format of ['JSON Lines', 'YAML']) {
        const path = await exportAs(page, format);
        if (format === 'YAML') await expectAccessible(page, 'export-dialog');
        if (format === 'YAML') await screenshots(page, 'export');
        const named = info.outputPath(format === 'YAML' ? 'keys.yaml' : 'keys.jsonl');
        await writeFile(named, await readFile(path));
        // The copied command also writes an importable file.
        if (format === 'YAML') {
          await rm(named);
          await runCode(page, 'export-code', 'raftdeck', dirname(named));
        }
        await page.keyboard.press('Escape');
        expect(etcdctl(nodes, 'del', '/f/', '--prefix').code).toBe(0);
        // An empty prefix can be imported into.
        await page.getByTestId('keys-more').click();
        await page.getByTestId('menu-refresh').click();
        await expect(page.getByTestId('keys-none')).toBeVisible();
        await (format === 'YAML' ? drop : importFrom)(page, named);
        await expect(page.getByTestId('import-adds')).toContainText(`${KEYS + 1} keys`);
        await expectAccessible(page, 'import-dialog');
        await page.getByTestId('import-run').click();
        await expect(page.getByTestId('bulk-outcome')).toContainText(`${KEYS + 1} keys written`);
        await page.getByTestId('import-close').click();
        expect(values()).toEqual(before);
      }

      // Existing keys are skipped unless overwriting is requested, and the import can be undone.
      const path = info.outputPath('some.jsonl');
      const lines = ['1', '2', 'new'].map((name) =>
        JSON.stringify({ key: `/f/${name}`, value: 'from file' }),
      );
      await writeFile(path, `${lines.join('\n')}\n`);
      await importFrom(page, path);
      await expect(page.getByTestId('import-adds')).toContainText('1 key');
      await expect(page.getByTestId('import-skipped')).toContainText('2 keys');
      await expect(page.getByTestId('import-conflicts')).toContainText('2 keys');
      await page.getByTestId('import-overwrite').check();
      await expect(page.getByTestId('import-changes')).toContainText('2 keys');

      // The user can decide for each existing key, and the generated code reflects the choices.
      const imported = () => ['1', '2', 'new'].map((name) => lastOf(`/f/${name}`));
      const keepSecond = async () => {
        const second = page.getByTestId('import-choice').filter({ hasText: '/f/2' });
        await second.getByRole('radio', { name: 'Keep' }).click();
        await expect(page.getByTestId('import-skipped')).toContainText('1 key');
      };
      await keepSecond();
      await screenshots(page, 'import');
      await runCode(page, 'import-code', 'raftdeck', dirname(path));
      expect(imported()).toEqual(['from file', 'value 2', 'from file']);
      await page.keyboard.press('Escape');
      await client.put('/f/1', 'value 1\n');
      expect(etcdctl(nodes, 'del', '/f/new').code).toBe(0);

      for (const way of ['code', 'button']) {
        await importFrom(page, path);
        await page.getByTestId('import-overwrite').check();
        await keepSecond();
        await page.getByTestId('import-run').click();
        await expect(page.getByTestId('bulk-outcome')).toContainText('2 keys written');
        expect(imported()).toEqual(['from file', 'value 2', 'from file']);
        if (way === 'code') {
          await runCode(page, 'import-undo-code', 'raftdeck', dirname(path));
        } else {
          await page.getByTestId('import-undo').click();
          await expect(page.getByTestId('bulk-outcome')).toContainText(
            'Undone: 1 key deleted, 1 restored',
          );
        }
        await page.getByTestId('import-close').click();
        expect(values()).toEqual(before);
      }

      // An invalid file is rejected, with errors listed by line.
      await writeFile(path, '{"key":"/f/x","value":"1"}\nnot json\n{"key":"/f/x","value":"2"}\n');
      await importFrom(page, path);
      await expect(page.getByTestId('import-faults')).toContainText('2 errors');
      await expect(page.getByTestId('import-fault-list')).toContainText('line 2');
      await expect(page.getByTestId('import-run')).toBeDisabled();
      await screenshots(page, 'import-faults');
      await page.getByTestId('import-skip').check();
      await expect(page.getByTestId('import-run')).toBeEnabled();
      await page.keyboard.press('Escape');
      expect(values()).toEqual(before);

      // etcdctl's output format is detected. For a bare key-value pair, the user can choose the format.
      const dump = etcdctl(nodes, 'get', '/f/1', '-w', 'json').stdout;
      await writeFile(path, dump);
      await importFrom(page, path);
      await expect(page.getByTestId('import-format')).toHaveValue('etcdctl');
      await page.getByTestId('import-prefix').fill('/copy');
      await page.getByTestId('import-prefix').press('Enter');
      await expect(page.getByTestId('import-new')).toContainText('/copy/f/1');
      await screenshots(page, 'import-etcdctl');
      await page.keyboard.press('Escape');
      const [{ key, value }] = JSON.parse(dump).kvs;
      await writeFile(path, JSON.stringify({ key, value }));
      await importFrom(page, path);
      await expect(page.getByTestId('import-run')).toBeDisabled();
      await screenshots(page, 'import-doubt');
      await expect(page.getByTestId('import-reading-etcdctl')).toContainText('/f/1');
      await page.getByTestId('import-reading-etcdctl').getByRole('button').click();
      await expect(page.getByTestId('import-format')).toHaveValue('etcdctl');
    },
  );

  test(
    'imports a file in the encoding that the user chooses, and previews it',
    inFull,
    async ({ page, target: { nodes } }, info) => {
      const path = info.outputPath('cities.csv');
      await writeFile(path, Buffer.from('/city/a;Berlin\n/city/b;Wroc\xb3aw\n', 'latin1'));
      await goTo(page, 'keys');
      await importFrom(page, path);
      await expect(page.getByTestId('import-run')).toBeDisabled();
      await expect(page.getByTestId('import-needs-encoding')).toContainText('Line 2');
      await expectAccessible(page, 'import-dialog');
      await expect(page.getByRole('dialog')).not.toContainText('revision 0');
      await screenshots(page, 'import-encoding');
      await page.getByTestId('import-encoding').selectOption('windows-1252');
      await expect(page.getByTestId('import-example')).toContainText('Wroc³aw');
      await page.getByTestId('import-encoding').selectOption('windows-1250');
      await expect(page.getByTestId('import-example')).toContainText('Wrocław');
      await page.getByTestId('import-run').click();
      await expect
        .poll(() => etcdctl(nodes, 'get', '--print-value-only', '/city/b').stdout)
        .toBe('Wrocław\n');
    },
  );
});
