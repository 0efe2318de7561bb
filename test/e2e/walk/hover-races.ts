// Lets the writer change, delete or re-create a key between a hover, which reads its value ahead, and the click.
import { expect } from '@playwright/test';
import { watchValues, wrongValues } from '../keys/wrong-values.ts';
import type { Stage } from './live-scenes.ts';
import { LIVE_PREFIX } from './live-values.ts';

const FOLDER = `${LIVE_PREFIX}hover/`;
const WRITES = ['changes', 'deletes', 're-creates'] as const;
/** The click comes before the list has heard of the write, or after. */
const RACES = WRITES.flatMap((write) => [true, false].map((isNoticed) => ({ write, isNoticed })));
/** The pane learns of a write within a few round trips. */
const CURRENT_MS = 15_000;

/** Plays every race in the list and in the tree, in a seeded order, and fails unless the pane shows what is stored. */
export async function raceHovers({ driver, user, writer, route }: Stage): Promise<void> {
  const { page, gateway } = driver;
  await page.evaluate(watchValues);
  for (const kind of ['flat', 'tree']) {
    const names = user.shuffle(RACES.map((_, i) => `${kind}${i}`));
    const folder = `${FOLDER}${kind}/`;
    // The cursor's next row is read without a hover, so it is never one of these.
    for (const name of names) await writer.put(`${folder}${name}`, `of-${name} old`);
    for (const name of names) await writer.put(`${folder}${name}-next`, 'next');
    await user.goTo(`${route}?search=${folder}`);
    await driver.step(`show the ${kind} list`, () =>
      page
        .getByTestId('keys-kind')
        .getByRole('radio')
        .nth(kind === 'flat' ? 0 : 1)
        .click(),
    );
    for (const [i, { write, isNoticed }] of RACES.entries()) {
      const [name, key] = [names[i], `${folder}${names[i]}`];
      const cell = page.locator(`[role$=grid] [title="${key}"]`);
      const row = page.getByRole('row').filter({ has: page.locator(`[title="${key}"]`) });
      await expect(row).toContainText('old');
      await driver.step(`hover over ${key}`, async () => {
        gateway.forgetRevisions();
        await cell.hover();
        await expect.poll(() => gateway.newestRevision('keys.get')).toBeGreaterThan(0);
      });
      await driver.step(`another client ${write} it, and the user clicks`, async () => {
        if (write !== 'changes') await writer.delete(key);
        if (write !== 'deletes') await writer.put(key, `of-${name} new`);
        // The row of a deleted key stays while the pointer is on the list.
        const notice = write === 'deletes' ? row.getByTestId('row-deleted') : row.getByText('new');
        if (isNoticed) await expect(notice).toBeVisible({ timeout: CURRENT_MS });
        await cell.click();
      });
      const pane = page.getByTestId('key-pane');
      const current =
        write === 'deletes' ? pane.getByTestId('key-gone') : pane.getByText(`of-${name} new`);
      await expect(current, `Wrong value: ${key} is outdated`).toBeVisible({ timeout: CURRENT_MS });
      const wrong = await page.evaluate(wrongValues);
      if (wrong.length > 0) throw new Error(`Wrong value: ${wrong.join(', ')}`);
    }
  }
  await driver.step('show the flat list', () =>
    page.getByTestId('keys-kind').getByRole('radio').first().click(),
  );
  await user.goTo(`${route}?prefix=`);
}
