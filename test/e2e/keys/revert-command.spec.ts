import { inFull } from '../../support/full.ts';
import { copied, expect, goTo, inShell, screenshots, test } from '../fixtures.ts';

const FOLDER = '/service/orders-production/';

test(
  'the command of a revert does the same as its dialog',
  inFull,
  async ({ page, target: { client } }) => {
    const id = (name: string) => page.getByTestId(name);
    const names = ['config', 'history', 'initialize', 'status'];
    for (const name of names) await client.put(FOLDER + name, `first ${name}`);
    for (const name of names) await client.delete(FOLDER + name);
    await client.put(`${FOLDER}config`, 'default');
    const damaged = await client.local('/');
    await goTo(page, 'history');
    await id('history-only').getByRole('radio', { name: 'Deletions' }).click();
    await expect(id('history-entry')).toHaveCount(names.length);
    for (const row of [0, 2, 3]) await id('history-tick').nth(row).check();
    await id('history-revert').click();
    await id('revert-key').first().getByRole('radio', { name: 'Overwrite' }).click();
    await expect(id('revert-run')).toHaveText('Revert 3 keys');

    await id('revert-code-show').click();
    await screenshots(page, 'revert-command');
    await id('revert-code-popover').getByRole('button').last().click();
    const command = await copied(page);
    await page.keyboard.press('Escape');
    await id('revert-run').click();
    await expect(id('bulk-outcome')).toContainText('3 keys reverted');
    const byDialog = await client.local('/');
    await id('revert-undo').click();
    await expect(id('revert-form')).toHaveAttribute('data-phase', 'undone');
    expect(await client.local('/')).toEqual(damaged);

    expect(inShell(`${command} --yes`)).toBe('3 keys reverted\n');
    expect(inShell(`${command} --yes`)).toBe('0 keys reverted\n');
    expect(await client.local('/')).toEqual(byDialog);
  },
);
