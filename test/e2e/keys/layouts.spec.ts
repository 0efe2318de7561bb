/** Sends the key events of other layouts through Chromium's input pipeline, so that an unhandled key really types. */
import type { Page } from '@playwright/test';
import { keyEventFor, LAYOUTS, type Layout } from '#testing/layouts.ts';
import { inFull } from '../../support/full.ts';
import { expect, goTo, healthy, test } from '../fixtures.ts';

async function pressOn(page: Page, layout: Layout, keys: string, isMac: boolean): Promise<void> {
  const { key, code, keyCode, ...held } = keyEventFor(layout, keys, isMac);
  const bits = [held.altKey, held.ctrlKey, held.metaKey, held.shiftKey];
  const modifiers = bits.reduce((sum, isHeld, bit) => sum + (Number(isHeld) << bit), 0);
  const event = { key, code, windowsVirtualKeyCode: keyCode, modifiers };
  const session = await page.context().newCDPSession(page);
  await session.send('Input.dispatchKeyEvent', { ...event, type: 'rawKeyDown' });
  // Chromium drops the character if the keydown event was cancelled. It has no modifiers, or Linux would drop it for Ctrl.
  if (key.length === 1 && !keys.includes('mod+')) {
    await session.send('Input.dispatchKeyEvent', { type: 'char', key, text: key });
  }
  await session.send('Input.dispatchKeyEvent', { ...event, type: 'keyUp' });
  await session.detach();
}

for (const isMac of [false, true]) {
  const system = isMac ? 'macOS' : 'Windows';
  test(
    `shortcuts work on other layouts, and type nothing, as on ${system}`,
    inFull,
    async ({ page, etcd3 }) => {
      const press = (layout: keyof typeof LAYOUTS, keys: string) =>
        pressOn(page, LAYOUTS[layout], keys, isMac);
      await etcd3.put('/layouts/value.json').value('{"a":1}');
      await page.addInitScript(
        (value) => Object.defineProperty(navigator, 'platform', { value }),
        isMac ? 'MacIntel' : 'Win32',
      );
      await page.reload();
      await healthy(page);

      await goTo(page, 'keys');
      await press('French', 'mod+1');
      await expect(page.getByTestId('nav-overview')).toHaveAttribute('aria-current');
      await goTo(page, 'keys');
      await press('German', '/');
      await expect(page.getByTestId('keys-search')).toBeFocused();
      await page.keyboard.type('/layouts/');
      await page.getByTestId('key-row').filter({ hasText: 'value.json' }).click();
      await expect(page.getByTestId('value-pane')).toContainText('"a"');
      await press('Russian', 'e');
      const input = page.getByTestId('draft-input');
      await expect(input).toBeFocused();
      await press('Russian', 'mod+a');
      await page.keyboard.insertText('{"a":\n');
      // Ctrl+Alt+[ would fold the text instead.
      await press('German', '[');
      await press('German', ']');
      await page.keyboard.type('}');
      await press('French', 'shift+alt+f');
      await expect(input).toContainText('"a": []');
      await press('Dvorak', 'shift+alt+m');
      await page.keyboard.press('Tab');
      await expect(input).not.toBeFocused();
      await press('Russian', 'mod+shift+s');
      await expect(page.getByTestId('changes-dialog')).toBeVisible();
      await press('Russian', 'mod+s');
      await expect.poll(() => etcd3.get('/layouts/value.json').string()).toBe('{\n  "a": []\n}');

      await expect(page.getByTestId('changes-dialog')).toBeHidden();
      // The deletion is conditional on the version that is shown.
      await expect(page.getByTestId('key-value')).toContainText('[]');
      await page.getByTestId('keys-list').press(isMac ? 'Meta+Backspace' : 'Delete');
      await page.getByRole('button', { name: 'Delete key' }).click();
      await expect.poll(() => etcd3.get('/layouts/value.json').string()).toBeNull();
    },
  );
}
