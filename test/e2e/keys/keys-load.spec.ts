import { loadavg } from 'node:os';
import type { Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { inFull } from '../../support/full.ts';
import { expect, ownApp, putMany, test } from '../fixtures.ts';
import { FREEZE_MS, summarize, type Task, traceTasks } from '../page-tasks.ts';

/** For the full size: `RAFTDECK_LOAD_KEYS=1000000 npx playwright test … keys-load`. */
const KEYS = Number(process.env.RAFTDECK_LOAD_KEYS ?? 100_000);
const KEYS_PER_FOLDER = KEYS / 200;

const nameOf = (i: number) => {
  const folder = String(Math.floor(i / KEYS_PER_FOLDER)).padStart(3, '0');
  return `/load/${folder}/user-${String(i % KEYS_PER_FOLDER).padStart(6, '0')}`;
};

/** Returns the time from an action to the frame that shows its result, measured in the renderer. */
async function timed(page: Page, act: string, isDone: string): Promise<number> {
  return page.evaluate(`new Promise((resolve, reject) => {
    const one = (id) => document.querySelector('[data-testid=' + id + ']');
    const rows = (id) => [...document.querySelectorAll('[data-testid=' + id + ']')];
    const type = (text) => {
      const field = one('keys-search');
      field.value = text;
      field.dispatchEvent(new InputEvent('input', { bubbles: true }));
    };
    const press = (id, key) => {
      one(id).focus();
      one(id).dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
    };
    const started = performance.now();
    ${act};
    const look = () => {
      const ms = performance.now() - started;
      if (${isDone}) resolve(ms);
      else if (ms > 300000) reject(new Error('not done: ' + ${JSON.stringify(isDone)}));
      else requestAnimationFrame(look);
    };
    look();
  })`);
}

const text = (id: string, part: string) =>
  `rows('${id}').some((row) => row.textContent.includes('${part}'))`;

test.describe(`${KEYS.toLocaleString('en')} keys`, () => {
  // One etcd stores the keys in half the time that three Raftdeck nodes need, and the UI is the same.
  test.use({ where: 'a remote etcd' });
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');

  test('are browsed and searched without freezing the UI', {
    tag: [inFull.tag, ownApp.tag],
  }, async ({ page, target: { client } }) => {
    test.setTimeout(120_000 + KEYS * 0.6);
    const report: string[] = [];
    const slow: Task[] = [];
    const measure = async (name: string, act: string, isDone: string) => {
      let ms = 0;
      const tasks = await traceTasks(page, async () => {
        ms = await timed(page, act, isDone);
      });
      slow.push(...tasks.filter(({ cpuMs }) => cpuMs >= FREEZE_MS));
      report.push(
        `${name}: ${Math.round(ms)} ms; tasks ${summarize(tasks.map((task) => task.cpuMs))}`,
      );
    };
    try {
      await putMany(client, KEYS, (i) => [nameOf(i), `of ${i}`]);
      // Those transactions run concurrently, so one more put decides which key is the newest.
      const newest = nameOf(KEYS / 2);
      await client.put(newest, 'newest');
      // Once the app has counted the keys, it knows where each page starts.
      await expect(page.getByTestId('nav-keys')).toContainText(KEYS.toLocaleString('en'), {
        timeout: 60_000,
      });
      const last = nameOf(KEYS - 1).slice(-11);
      await measure('first page', `one('nav-keys').click()`, text('key-row', nameOf(0)));
      await measure('End', `press('keys-list', 'End')`, text('key-row', last));
      // The row must be fully visible.
      const row = page.getByTestId('key-row').filter({ hasText: nameOf(KEYS - 1) });
      const box = await row.boundingBox();
      const list = await page.getByTestId('keys-list').boundingBox();
      const bottom = (one: typeof box) => (one?.y ?? 0) + (one?.height ?? 0);
      expect(bottom(box)).toBeLessThanOrEqual(bottom(list) + 0.5);
      await measure(
        'middle, by the scroll bar',
        `one('keys-list').scrollTop = one('keys-list').scrollHeight / 2`,
        `rows('key-row').some((row) => /load.(099|100)/.test(row.textContent))`,
      );
      await measure('Home', `press('keys-list', 'Home')`, text('key-row', nameOf(0)));
      await scroll(page, report, slow);
      await measure('prefix', `type('/load/150/')`, text('key-row', nameOf(150 * KEYS_PER_FOLDER)));
      await measure('broad prefix', `type('/lo')`, text('key-row', nameOf(0)));
      await measure(
        'narrow prefix',
        `type('/load/150/user-0004')`,
        text('key-row', '150/user-0004'),
      );
      await measure('all again', `type('')`, text('key-row', nameOf(0)));
      await measure(
        'tree',
        `rows('keys-kind')[0].querySelectorAll('[role=radio]')[1].click()`,
        text('tree-row', '000/'),
      );
      const folder = page.getByTestId('tree-row').filter({ hasText: '007/' });
      await expect(folder.getByTestId('folder-count')).toHaveText(
        KEYS_PER_FOLDER.toLocaleString('en'),
      );
      await measure(
        'folder',
        `rows('tree-row').find((row) => row.textContent.includes('007/')).click()`,
        text('tree-row', 'user-000000'),
      );
      await page.getByTestId('keys-kind').getByRole('radio').first().click();
      // Beside an open key the list is too narrow for its revision column.
      await page.getByTestId('keys-list').press('Escape');
      await expect(page.getByRole('columnheader', { name: 'Revision' })).toBeVisible();
      const enter = `press('keys-search', 'Enter')`;
      const isDone = `one('keys-say').dataset.scan === 'done'`;
      await measure(
        'sort by revision',
        `one('keys-list').querySelector('[aria-sort] button').click()`,
        isDone,
      );
      await expect(page.getByTestId('key-row').first()).toContainText(newest);
      await page.getByTestId('keys-list').getByRole('button', { name: 'Key', exact: true }).click();
      await measure('5,000 matches', `type('user'); ${enter}`, isDone);
      await page.getByTestId('keys-search').fill(`199/ ${last}`);
      // Typing alone does not scan a large cluster.
      await expect(page.getByTestId('find-waiting')).toBeVisible();
      await measure('search through all', enter, `${isDone} && ${text('key-row', last)}`);
      await page.getByTestId('keys-search').fill(`"of ${KEYS - 1}"`);
      const inValue = text('key-row', `of ${KEYS - 1}`);
      await measure('and through all values', `one('find-values').click()`, inValue);
    } finally {
      console.log([`${KEYS} keys, load ${loadavg()[0]?.toFixed(1)}`, ...report].join('\n  '));
    }
    expect(slow).toEqual([]);
  });
});

/** Scrolls with the wheel for two seconds. Rows that have not loaded are drawn as placeholders. */
async function scroll(page: Page, report: string[], slow: Task[]): Promise<void> {
  await page.getByTestId('keys-list').hover();
  const tasks = await traceTasks(page, async () => {
    for (let i = 0; i < 60; i++) {
      await page.mouse.wheel(0, 900);
      await page.evaluate('new Promise((resolve) => requestAnimationFrame(resolve))');
    }
    await expect(page.getByTestId('key-row').first()).toBeVisible();
  });
  slow.push(...tasks.filter(({ cpuMs }) => cpuMs >= FREEZE_MS));
  report.push(
    `scrolled by 60 turns of the wheel: tasks ${summarize(tasks.map((task) => task.cpuMs))}`,
  );
}
