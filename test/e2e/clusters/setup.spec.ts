import { writeFile } from 'node:fs/promises';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, healthy, ownApp, screenshots, test } from '../fixtures.ts';

test(
  'changes the flags and resets the data, and the open view follows',
  {
    tag: [inFull.tag, ownApp.tag],
  },
  async ({ page }, info) => {
    const resetTo = async (key: string) => {
      const file = info.outputPath('keys.json');
      await writeFile(file, JSON.stringify({ [key]: 'on' }));
      await page.getByTestId('cluster-menu').click();
      await page.getByTestId('menu-reset').click();
      await page.getByTestId('reset-source').getByText('From a file').click();
      await page.getByTestId('reset-path').fill(file);
      await expectAccessible(page, 'reset-cluster');
      await screenshots(page, 'reset-cluster');
      await page.getByTestId('reset-do').click();
      await expect(page.getByTestId('reset-cluster')).toBeHidden({ timeout: 60_000 });
      await expect(page.getByText(key).first()).toBeVisible();
    };
    await healthy(page);
    await goTo(page, 'keys');
    await resetTo('planted-first');
    // Both seeds end at the same revision, so only the reset itself shows that the keys have changed.
    await resetTo('planted-second');
    await expect(page.getByText('planted-first')).toHaveCount(0);

    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-cluster-settings').click();
    await page.getByTestId('cluster-settings-flags').fill('--max-txn-op=1000');
    await page.getByTestId('cluster-settings-do').click();
    await expect(page.getByTestId('cluster-settings')).toContainText('Did you mean --max-txn-ops?');
    await expectAccessible(page, 'cluster-settings');
    await screenshots(page, 'cluster-settings');
    await page.getByTestId('cluster-settings-flags').fill('--max-txn-ops=1000');
    await page.getByTestId('cluster-settings-do').click();
    await expect(page.getByTestId('cluster-settings')).toBeHidden({ timeout: 60_000 });
    await healthy(page);
    await expect(page.getByText('planted-second').first()).toBeVisible();
  },
);
