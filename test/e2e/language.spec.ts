import type { Page } from '@playwright/test';
import { inFull } from '../support/full.ts';
import { expect, goTo, screenshots, test } from './fixtures.ts';

const focused = (page: Page) =>
  page.evaluate(() => {
    const at = document.activeElement;
    return at?.getAttribute('aria-label') ?? at?.textContent?.trim() ?? '';
  });

/** Technical terms and our own names that are never translated. */
const KEPT =
  /^(?:etcd|etcdctl|ZooKeeper|Consul|http|Raft|Raftdeck|PUT|DEL|JSON|TypeScript|Esc|Enter|Ctrl|Space|Shift|Tab|Home|End|PageUp|PageDown|MiB|KiB|GiB|B|ms|n\d|dev|zh|English|ID|TTL|API|F6|K|W|endpoints|prefix|prev|kv|watch|put|hello|example|leader|learner|follower|shell|bash|zsh|PowerShell|cmd)$/i;

test(
  'the language switches between English and Chinese without a reload or untranslated text',
  inFull,
  async ({ page }) => {
    await goTo(page, 'watch');
    await page.getByTestId('watch-new').click();
    await page.getByTestId('watch-key').fill('/zh/');
    await page.getByTestId('watch-key').press('Enter');
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    await page.keyboard.press('Control+k');
    await page.keyboard.type('简体');
    await page.keyboard.press('Enter');
    await expect(page.locator('html')).toHaveAttribute('lang', 'zh-CN');
    // Switching the language did not reopen the stream.
    await expect(page.getByTestId('watch-status')).toHaveText('实时');
    await expect(page.getByTestId('nav-watch')).toContainText('监听');
    const english = () =>
      page.evaluate(() => {
        const shown = document.querySelectorAll('.title, .cluster-list, .nav, .main, dialog[open]');
        const texts = [...shown].flatMap((part) => {
          const walker = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
          const list: string[] = [];
          while (walker.nextNode()) {
            const { parentElement: parent, textContent } = walker.currentNode;
            if (parent?.closest('.mono, code') === null) list.push(textContent ?? '');
          }
          const labels = [...part.querySelectorAll('[aria-label], [title], [placeholder]')].filter(
            (element) => element.closest('.mono, code') === null,
          );
          for (const element of labels) {
            for (const name of ['aria-label', 'title', 'placeholder']) {
              list.push(element.getAttribute(name) ?? '');
            }
          }
          return list;
        });
        return texts.flatMap((text) => text.match(/[A-Za-z][A-Za-z0-9]+/g) ?? []);
      });
    const left = async () => [...new Set(await english())].filter((word) => !KEPT.test(word));
    expect(await left()).toEqual([]);
    await screenshots(page, 'watch-zh');
    await page.keyboard.press('w');
    await page.getByRole('radio', { name: '范围' }).click();
    await page.getByRole('radio', { name: '从修订版本' }).click();
    await screenshots(page, 'watch-form-zh');
    await page.keyboard.press('Escape');
    for (const [keys, name] of [
      ['r', 'rules'],
      ['Control+/', 'shortcuts'],
      ['Control+k', 'palette'],
    ] as const) {
      await page.getByTestId('nav-watch').focus();
      await page.keyboard.press(keys);
      await expect(page.locator('dialog[open]')).toBeVisible();
      expect(await left(), name).toEqual([]);
      await screenshots(page, `${name}-zh`);
      await page.keyboard.press('Escape');
      await expect(page.locator('dialog[open]')).toHaveCount(0);
    }
    await page.keyboard.press('Control+k');
    await page.keyboard.type('English');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('nav-watch')).toContainText('Watch');
    expect(await focused(page)).not.toBe('');
  },
);
