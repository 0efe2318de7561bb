/** Types in the viewer through Chromium's input pipeline, including its clipboard and its input method. */

import type { Page } from '@playwright/test';
import { inFull } from '../../support/full.ts';
import { expect, goTo, test } from '../fixtures.ts';

const ROUTES = 'name: checkout\nhost: checkout.staging.svc\n';

async function show(page: Page, key: string): Promise<void> {
  await goTo(page, 'keys');
  await page.getByTestId('key-row').filter({ hasText: key }).click();
  await expect(page.getByTestId('key-value')).toBeVisible();
}

async function doubleClick(page: Page, word: string): Promise<void> {
  const line = page.getByTestId('key-value').locator('.cm-line', { hasText: word });
  const { x, y } = await line.evaluate((element, word) => {
    const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    while (texts.nextNode() && !texts.currentNode.textContent?.includes(word));
    const at = texts.currentNode.textContent?.indexOf(word) ?? 0;
    const range = new Range();
    range.setStart(texts.currentNode, at + 1);
    const { left, top, height } = range.getBoundingClientRect();
    return { x: left, y: top + height / 2 };
  }, word);
  await page.mouse.dblclick(x, y);
}

/** Saves with the keyboard and one click. */
async function save(page: Page): Promise<void> {
  await page.keyboard.press('ControlOrMeta+s');
  await page.getByTestId('changes-save').click();
  await expect(page.getByTestId('changes-dialog')).toBeHidden();
}

test('replacing a word and saving it takes four steps', inFull, async ({ page, etcd3 }) => {
  await etcd3.put('routes').value(ROUTES);
  await show(page, 'routes');

  await doubleClick(page, 'staging');
  await page.keyboard.type('develop');
  await save(page);

  expect(await etcd3.get('routes').string()).toBe(ROUTES.replace('staging', 'develop'));

  // In an empty value too, the letters are text instead of shortcuts.
  await etcd3.put('flag').value('');
  await page.mouse.move(0, 0);
  await show(page, 'flag');
  await expect(page.getByTestId('value-pane')).toContainText('The value is empty');
  await page.getByTestId('value-pane').click();
  await page.keyboard.type('true');
  await save(page);
  expect(await etcd3.get('flag').string()).toBe('true');
});

test(
  'no hint shows a key that would be typed, and no button moves',
  inFull,
  async ({ page, etcd3 }) => {
    await etcd3.put('routes').value(ROUTES);
    await show(page, 'routes');
    const hints = page.getByTestId('keys-view').locator('kbd').filter({ visible: true });
    await expect(hints).toHaveText(['N', '/', 'E']);
    const box = await page.getByTestId('keys-new').boundingBox();

    await doubleClick(page, 'staging');
    await expect(hints).toHaveCount(0);
    await expect(page.getByTestId('open-palette').locator('kbd')).toBeVisible();
    expect(await page.getByTestId('keys-new').boundingBox()).toEqual(box);

    await page.getByTestId('keys-list').focus();
    await expect(hints).toHaveCount(3);
    await page.keyboard.press('/');
    await expect(hints).toHaveCount(0);
  },
);

test('every kind of input starts the edit at the selection', inFull, async ({ page, etcd3 }) => {
  const stored = String.raw`{"city":"\u5317","word":"staging"}`;
  await etcd3.put('app').value(stored);
  await show(page, 'app');
  const { keyboard } = page;
  const session = await page.context().newCDPSession(page);
  const compose = (text: string) =>
    session.send('Input.imeSetComposition', {
      text,
      selectionStart: text.length,
      selectionEnd: text.length,
    });
  const commit = (text: string) => session.send('Input.insertText', { text });
  const burst = 'nse/1?h';
  const inputs: [result: string, act: () => Promise<unknown>][] = [
    // No key waits for the previous one to be handled.
    [
      burst,
      () =>
        Promise.all(
          [...burst].map((key) =>
            session.send('Input.dispatchKeyEvent', { type: 'keyDown', key, text: key }),
          ),
        ),
    ],
    // Windows reports AltGr as Ctrl and Alt.
    [
      '[',
      async () => {
        const altGr = { key: '[', code: 'Digit8', windowsVirtualKeyCode: 56, modifiers: 3 };
        await session.send('Input.dispatchKeyEvent', { ...altGr, type: 'rawKeyDown' });
        await session.send('Input.dispatchKeyEvent', { type: 'char', key: '[', text: '[' });
      },
    ],
    ['', () => keyboard.press('ControlOrMeta+x')],
    [
      'stagingstaging',
      async () => {
        await keyboard.press('ControlOrMeta+c');
        await keyboard.press('ArrowRight');
        await keyboard.press('ControlOrMeta+v');
      },
    ],
    // A dead key is a composition too.
    [
      'é你好',
      async () => {
        for (const [parts, text] of [
          [['´'], 'é'],
          [['n', 'ni', 'ni h'], '你好'],
        ] as const) {
          for (const part of parts) await compose(part);
          await commit(text);
        }
      },
    ],
  ];
  const editor = page.getByTestId('draft-input');
  for (const [result, act] of inputs) {
    await doubleClick(page, 'staging');
    await act();
    await keyboard.type('!');
    await expect(editor).toHaveText(stored.replace('staging', `${result}!`));
    await expect(editor).toBeFocused();
    if (result !== inputs.at(-1)?.[0]) await page.getByTestId('changes-discard').click();
  }
  await save(page);
  expect(await etcd3.get('app').string()).toBe(stored.replace('staging', 'é你好!'));
});

test('Find, Tab and Esc in the viewer start no edit', inFull, async ({ page, etcd3 }) => {
  await etcd3.put('routes').value(ROUTES);
  await show(page, 'routes');
  const viewer = page.getByTestId('key-value');
  await viewer.click();
  await page.keyboard.press('ControlOrMeta+f');
  await page.keyboard.type('staging\n');
  await page.keyboard.press('Escape');
  await expect(viewer).toBeFocused();
  await page.keyboard.press('Tab');
  await expect(viewer).not.toBeFocused();
  await viewer.focus();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('grid')).toBeFocused();

  // The match is still selected.
  await page.keyboard.type('eprod');
  await expect(page.getByTestId('draft-input')).toContainText('checkout.prod.svc');
});
