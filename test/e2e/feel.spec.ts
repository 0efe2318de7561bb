import { inFull } from '../support/full.ts';
import { cutOff, expectAccessible, outOfReach, stumbles, tabWalk } from './a11y.ts';
import { expect, goTo, screenshots, sidebarViews, test } from './fixtures.ts';

test('the page gets no focus frame when Enter opens another view', async ({
  page,
  target: { client },
}) => {
  await goTo(page, 'watch');
  await page.getByTestId('watch-all').click();
  await expect(page.getByTestId('watch-status')).toHaveText('Live');
  await client.put('/only', 'one');
  await page.getByTestId('watch-event').click();
  await page.getByTestId('watch-open-key').press('Enter');
  await expect(page.getByTestId('key-name')).toHaveText('/only');
  const main = page.getByRole('main');
  await expect(main).toBeFocused();
  expect(await main.evaluate((part) => getComputedStyle(part, '::after').borderStyle)).toBe('none');
});

test(
  'keyboard navigation moves the focus and shows it',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/only', 'one');
    const main = page.getByRole('main');
    const isMarked = (part: Element) => getComputedStyle(part, '::after').borderStyle === 'solid';
    await page.getByTestId('cluster-menu').focus();
    await page.keyboard.press('Control+4');
    await expect(page.getByTestId('leases-view')).toBeVisible();
    await expect(main).toBeFocused();
    expect(await main.evaluate(isMarked)).toBe(true);
    // In the palette, Tab moves through the list and does not reach the view behind it.
    await page.keyboard.press('Control+k');
    const chosen = page.getByTestId('palette').getByRole('option', { selected: true });
    const first = await chosen.innerText();
    await page.keyboard.press('Tab');
    await expect(page.getByTestId('palette-input')).toBeFocused();
    await expect(chosen).not.toHaveText(first);
    await page.keyboard.press('Shift+Tab');
    await expect(chosen).toHaveText(first, { useInnerText: true });
    await page.keyboard.press('Control+2');
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('palette')).toBeHidden();
    await expect(page.getByTestId('leases-view')).toBeVisible();
    // In the keys view, the arrow keys work in the list immediately.
    await page.keyboard.press('Control+2');
    await expect(page.getByTestId('key-row')).toHaveCount(1);
    await page.keyboard.press('ArrowDown');
    await expect(page.getByTestId('keys-list')).toBeFocused();
    await expect(page.getByTestId('key-name')).toHaveText('/only');
    await page.keyboard.press('Control+3');
    await expect(page.getByTestId('watch-view')).toBeVisible();
    await page.keyboard.press('w');
    await page.keyboard.type('/a/');
    await page.keyboard.press('Enter');
    const pane = page.getByTestId('watch-pane');
    await expect(pane).toBeFocused();
    expect(await pane.evaluate(isMarked)).toBe(true);
    // The button disappears with its watch. The focus moves to the next tab, not to that tab's close button.
    await page.keyboard.press('w');
    await page.keyboard.type('/b/');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('watch-session')).toHaveCount(2);
    await page.getByRole('button', { name: 'Close /b/' }).press('Enter');
    await expect(page.getByTestId('watch-session')).toHaveCount(1);
    await expect(page.getByTestId('watch-session').locator('[aria-current=true]')).toBeFocused();
  },
);

test(
  'the shortcut sheet lists the current shortcuts and disables them while it is open',
  inFull,
  async ({ page }) => {
    await goTo(page, 'watch');
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/a/');
    await page.getByTestId('watch-key').press('Enter');
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    await expect(page.getByTestId('watch-waiting')).toBeVisible();
    await page.keyboard.press('Control+/');
    const sheet = page.getByTestId('shortcut-sheet');
    await expect(sheet).toContainText('Pause or resume');
    await expect(sheet).toContainText('Focus next region');
    await expectAccessible(page, 'shortcut-sheet');
    await screenshots(page, 'shortcuts');
    await page.keyboard.press('w');
    await page.keyboard.press('Shift+X');
    await page.keyboard.press('Escape');
    await expect(sheet).toBeHidden();
    await expect(page.getByRole('form', { name: 'New watch' })).toBeHidden();
    await expect(page.getByTestId('watch-session')).toHaveCount(1);
    // The focus has not moved, so Space still pauses.
    await page.keyboard.press('Space');
    await expect(page.getByTestId('watch-status')).toHaveText('Paused');
  },
);

test('a destructive dialog focuses Cancel first and restores the focus when it closes', async ({
  page,
}) => {
  const menu = page.getByTestId('cluster-menu');
  await menu.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('menuitem', { name: 'Remove' }).press('Enter');
  await expect(page.getByTestId('remove-cluster')).toBeVisible();
  await expect(
    page.getByTestId('remove-cluster').getByRole('button', { name: /Cancel/ }),
  ).toBeFocused();
  await expectAccessible(page, 'remove-cluster');
  await page.keyboard.press('Escape');
  await expect(page.getByTestId('remove-cluster')).toBeHidden();
  await expect(menu).toBeFocused();
});

test(
  'every Tab stop has a name and a focus indicator, and F6 moves between regions',
  inFull,
  async ({ page }) => {
    for (const view of await sidebarViews(page)) {
      await goTo(page, view);
      await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
      expect(await stumbles(page), view).toEqual([]);
      const stops = await tabWalk(page);
      expect(
        stops.filter((stop) => !stop.isMarked || stop.name === ''),
        view,
      ).toEqual([]);
      const regions = new Set(stops.map((stop) => stop.region));
      // Notes and logs may have no controls, but the surrounding regions always do.
      for (const region of ['title', 'cluster-list', 'nav']) expect(regions).toContain(region);
    }
    await goTo(page, 'watch');
    await page.getByTestId('nav-watch').focus();
    await page.keyboard.press('F6');
    await expect(page.locator('main :focus')).toBeVisible();
    await page.keyboard.press('Shift+F6');
    await expect(page.getByTestId('nav-watch')).toBeFocused();
    // After switching views, the focus is in the new view, not at the top of the document.
    await page.keyboard.press('F6');
    await page.keyboard.press('Control+2');
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Keys');
    await expect(page.locator('main:focus, main :focus')).toHaveCount(1);
  },
);

test(
  'the Watch view can be operated by keyboard alone',
  inFull,
  async ({ page, target: { client } }) => {
    await page.keyboard.press('Control+3');
    await expect(page.getByTestId('watch-view')).toBeVisible();
    await page.keyboard.press('w');
    await page.keyboard.type('/k/');
    await page.keyboard.press('Enter');
    const pane = page.getByTestId('watch-pane');
    await expect(pane.getByTestId('watch-status')).toHaveText('Live');
    for (let i = 0; i < 60; i++) await client.put(`/k/${i}`, `line ${i}`);
    await expect(pane.getByTestId('watch-count')).toHaveText('60 events');
    expect(await stumbles(page)).toEqual([]);
    await pane.getByTestId('watch-list').focus();
    await page.keyboard.press('Home');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await expect(pane.getByTestId('watch-detail')).toContainText('/k/1');
    await expect(pane.getByTestId('watch-status')).toHaveText('Paused while you read');
    await client.put('/k/later', 'x');
    await expect(pane.getByTestId('watch-held')).toContainText('1 ');
    expect(await stumbles(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
    await expect(pane.getByTestId('watch-count')).toHaveText('61 events');
    await expect(pane.getByTestId('watch-event').last()).toContainText('/k/later');
    await page.keyboard.press('w');
    await page.keyboard.type('/second/');
    await page.keyboard.press('Enter');
    await expect(pane).toHaveAccessibleName(/\/second\//);
    await page.keyboard.press('[');
    await expect(pane).toHaveAccessibleName(/\/k\//);
    await page.keyboard.press('Shift+P');
    await expect(
      page.getByTestId('watch-session').getByText('Paused', { exact: true }),
    ).toHaveCount(2);
    await page.keyboard.press('Shift+X');
    await expect(page.getByTestId('watch-session')).toHaveCount(1);
    client.close();
  },
);

test(
  'no control is out of reach and no header is cut off in a small window or at 200% zoom',
  inFull,
  async ({ page, target: { client } }) => {
    await client.put('/reach/a', '1');
    await client.grant(600);
    const sizes = [
      [640, 400],
      [1000, 700],
    ] as const;
    const check = async (where: string) => {
      for (const [width, height] of sizes) {
        await page.setViewportSize({ width, height });
        expect(await outOfReach(page), `${where}, ${width} pixels wide`).toEqual([]);
        expect(await cutOff(page), `${where}, ${width} pixels wide`).toEqual([]);
      }
    };
    for (const view of await sidebarViews(page)) {
      await goTo(page, view);
      await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
      await check(view);
    }
    await goTo(page, 'raft');
    await page.getByTestId('open-lab').click();
    await check('the fault lab');
    await goTo(page, 'leases');
    await page.getByTestId('lease-row').first().click();
    await expect(page.getByTestId('lease-drawer')).toBeVisible();
    await check('a lease');
    // Open two watches and an event in one of them.
    await goTo(page, 'watch');
    await page.getByTestId('watch-all').click();
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/reach/');
    await page.getByTestId('watch-key').press('Enter');
    await expect(page.getByTestId('watch-session')).toHaveCount(2);
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    await client.put('/reach/a', 'written now');
    await expect(page.getByTestId('watch-event').last().getByText('written now')).toBeVisible();
    await page.getByTestId('watch-event').last().click();
    const detail = page.getByTestId('watch-detail');
    await expect(detail).toBeVisible();
    await check('an event of a watch');
    expect((await detail.boundingBox())?.height).toBeGreaterThan(100);
    for (const [key, testid] of [
      ['x', 'txn-view'],
      ['b', 'history-view'],
      ['o', 'history-view'],
    ] as const) {
      await goTo(page, 'keys');
      await page.keyboard.press(key);
      await expect(page.getByTestId(testid)).toBeVisible();
      await check(testid);
      await page.keyboard.press('Escape');
    }
    await goTo(page, 'keys');
    // A dialog that scrolls still focuses its first field.
    await page.setViewportSize({ width: 640, height: 400 });
    await page.getByTestId('keys-new').click();
    await expect(page.getByTestId('create-key')).toBeFocused();
    await page.keyboard.press('Escape');
    await page.setViewportSize({ width: 1280, height: 800 });
  },
);

test(
  'a key is read, edited, renamed and deleted by keyboard alone at 200% zoom',
  inFull,
  async ({ page, target: { client } }) => {
    const textAt = async (key: string) => (await client.get(key)).kvs[0]?.value.toString();
    await client.put('/large/text', 'before');
    const before = page.viewportSize() ?? { width: 1280, height: 800 };
    await page.setViewportSize({ width: 640, height: 400 });
    await goTo(page, 'keys');
    await page.getByTestId('keys-search').fill('/large/');
    await expect(page.getByTestId('keys-say')).toContainText('1 key starts with /large/');
    await page.getByTestId('keys-search').press('ArrowDown');
    await expect(page.getByTestId('key-pane')).toContainText('before');
    await page.keyboard.press('e');
    const editor = page.getByTestId('key-pane').getByRole('textbox', { name: /value/i });
    await expect(editor).toBeFocused();
    await expect(editor).toBeInViewport();
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.type('after');
    await expect(editor).toBeInViewport();
    await expect(page.getByTestId('changes-review')).toBeInViewport({ ratio: 1 });
    await page.keyboard.press('ControlOrMeta+s');
    await page.keyboard.press('ControlOrMeta+s');
    await expect(page.getByTestId('keys-list')).toBeFocused();
    expect(await textAt('/large/text')).toBe('after');

    await page.keyboard.press('F2');
    await expectAccessible(page, 'one-key-dialog');
    await expect(page.getByTestId('one-key-name')).toBeFocused();
    await page.keyboard.type('/large/name');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('keys-list')).toBeFocused();
    await expect(page.getByTestId('key-name')).toContainText('/large/name');

    // Esc closes an unchanged edit, and the arrow keys still control the list.
    await page.keyboard.press('e');
    await expect(editor).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('keys-list')).toBeFocused();
    await expect(page.getByTestId('value-pane')).toContainText('after');
    expect(await textAt('/large/text')).toBeUndefined();
    expect(await textAt('/large/name')).toBe('after');

    // Deleting the last listed key removes the list, so the focus moves to its pane, where Ctrl+Z works.
    await page.keyboard.press('Delete');
    await page.getByRole('button', { name: 'Delete key' }).press('Enter');
    await expect(page.locator('section.pane:focus')).toBeVisible();
    expect(await textAt('/large/name')).toBeUndefined();
    await expect(page.getByTestId('toast')).toContainText('Deleted /large/name');
    await page.keyboard.press('ControlOrMeta+z');
    await expect.poll(() => textAt('/large/name')).toBe('after');
    await page.setViewportSize(before);
    client.close();
  },
);

test(
  'Escape during IME composition neither clears the field nor closes the dialog',
  inFull,
  async ({ page }) => {
    const input = await page.context().newCDPSession(page);
    await goTo(page, 'keys');
    for (const [key, field] of [
      ['/', 'keys-search'],
      ['n', 'create-key'],
    ] as const) {
      await page.getByRole('main').press(key);
      await expect(page.getByTestId(field)).toBeFocused();
      await input.send('Input.imeSetComposition', {
        text: 'かぎ',
        selectionStart: 2,
        selectionEnd: 2,
      });
      // Send Escape as an input method forwards it, with key code 229 and no action of its own.
      const press = { type: 'rawKeyDown', key: 'Escape', windowsVirtualKeyCode: 229 } as const;
      await input.send('Input.dispatchKeyEvent', press);
      await input.send('Input.insertText', { text: '鍵' });
      await expect(page.getByTestId(field)).toHaveValue('鍵');
      await expect(page.getByTestId(field)).toBeFocused();
      await page.getByTestId(field).fill('');
    }
  },
);

test('selected items have an outline in forced-colours mode', inFull, async ({ page }) => {
  await page.emulateMedia({ forcedColors: 'active' });
  await goTo(page, 'leases');
  const filters = page.getByTestId('leases-view').getByRole('radio');
  for (const [chosen, other] of [
    [page.getByTestId('nav-leases'), page.getByTestId('nav-keys')],
    [filters.first(), filters.last()],
  ] as const) {
    await expect(chosen).toHaveCSS('outline-style', 'solid');
    await expect(other).toHaveCSS('outline-style', 'none');
  }
  await page.emulateMedia({ forcedColors: 'none' });
});

test(
  'the Watch view has no layout shifts while events arrive, are paused and resume',
  inFull,
  async ({ page, target: { client } }) => {
    await goTo(page, 'watch');
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/');
    await page.getByTestId('watch-key').press('Enter');
    const pane = page.getByTestId('watch-pane');
    await expect(pane.getByTestId('watch-status')).toHaveText('Live');
    await client.put('/first', 'x');
    await expect(pane.getByTestId('watch-event')).toHaveCount(1);
    await page.evaluate(() => {
      const shifts: string[] = [];
      Object.assign(window, { shifts });
      new PerformanceObserver((list) => {
        for (const entry of list.getEntries() as (PerformanceEntry & {
          hadRecentInput: boolean;
          value: number;
          sources: { node: Node | null }[];
        })[]) {
          // Only a notice or a detail that the user requested may shift the layout.
          if (entry.hadRecentInput || entry.value < 0.001) continue;
          // A reused row shows another event, whose summary and revision have other widths. The cell itself must not move.
          const isInCell = ({ node }: { node: Node | null }) =>
            node?.parentElement?.closest('[data-testid=watch-change], .revision');
          if (entry.sources.every(isInCell)) continue;
          const nodes = entry.sources.map(({ node }) => node?.parentElement?.className).join(', ');
          shifts.push(`${entry.value.toFixed(4)} ${nodes}`);
        }
      }).observe({ type: 'layout-shift' });
    });
    for (let i = 0; i < 100; i++) await client.put(`/jump/${i % 7}`, `${i}`.repeat(1 + (i % 40)));
    await expect(pane.getByTestId('watch-count')).toHaveText('101 events');
    await page.keyboard.press('Space');
    for (let i = 0; i < 20; i++) await client.put(`/jump/${i}`, 'held');
    await expect(pane.getByTestId('watch-held')).toContainText('20 ');
    await page.keyboard.press('Space');
    await expect(pane.getByTestId('watch-count')).toHaveText('121 events');
    const shifts = await page.evaluate(() => (window as unknown as { shifts: string[] }).shifts);
    expect(shifts).toEqual([]);
    client.close();
  },
);

test('a click outside a dialog returns the focus to its opener', inFull, async ({ page }) => {
  const opener = page.getByTestId('nav-keys');
  await opener.focus();
  await page.keyboard.press('Control+/');
  const sheet = page.getByTestId('shortcut-sheet');
  await expect(sheet).toBeVisible();
  await page.mouse.click(2, 2);
  await expect(sheet).toBeHidden();
  await expect(opener).toBeFocused();
});
