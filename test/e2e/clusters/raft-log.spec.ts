import { inFull } from '../../support/full.ts';
import { stumbles } from '../a11y.ts';
import { expect, goTo, test } from '../fixtures.ts';

test(
  'the log explains an entry by keyboard, and holds still while it is read or paused',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/config/rate', 'planted-value');
    await goTo(page, 'raft');
    const [grid, entry, note] = [
      page.getByTestId('log-grid'),
      page.getByTestId('log-entry'),
      page.getByTestId('log-note'),
    ];
    const newest = page.getByTestId('log-n1').locator('[data-state="committed"]').last();
    const shownIndex = async () => Number(await newest.getAttribute('data-index'));
    await page.getByTestId('raft-n1').getByRole('button').click();
    const commit = page.getByTestId('member-details').locator('dd').nth(1);
    const liveIndex = async () => Number((await commit.innerText()).replaceAll(',', ''));
    /** Writes, and waits until the view has received the write. */
    const write = async () => {
      await client.put('/config/rate', 'planted-value');
      const { raftIndex } = await client.status();
      await expect.poll(liveIndex).toBeGreaterThanOrEqual(raftIndex);
    };
    await write();

    await page.getByTestId('log-pause').focus();
    await page.keyboard.press('Tab');
    await expect(grid).toBeFocused();
    await page.keyboard.press('End');
    await expect(entry).toContainText(/Entry \d+ on n1\s+puts \/config\/rate\./);
    await page.keyboard.press('ArrowDown');
    await expect(entry).toContainText('on n2');
    await expect(page.getByTestId('view-raft')).not.toContainText('planted-value');
    expect(await stumbles(page)).toEqual([]);

    const holds = [
      { begin: async () => {}, end: () => page.keyboard.press('Shift+Tab') },
      { begin: () => grid.hover(), end: () => page.mouse.move(0, 0) },
      {
        begin: () => page.getByTestId('log-pause').click(),
        end: () => page.getByTestId('log-pause').click(),
      },
    ];
    for (const { begin, end } of holds) {
      await begin();
      await expect(note).toContainText('Paused');
      const held = await shownIndex();
      await write();
      expect(await shownIndex()).toBe(held);
      await end();
      await expect.poll(shownIndex).toBeGreaterThan(held);
    }
  },
);
