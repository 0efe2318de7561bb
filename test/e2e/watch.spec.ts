import { readFileSync } from 'node:fs';
import type { Locator, Page } from '@playwright/test';
import { until } from '#base/testing/wait.ts';
import { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { expectAccessible, stumbles } from './a11y.ts';
import {
  expect,
  goTo,
  healthy,
  onEachKind,
  putMany,
  screenshots,
  test,
  withNode,
} from './fixtures.ts';
import { savedBy } from './saved.ts';

async function openWatch(
  page: Page,
  key: string,
  options: { scope?: 'range' | 'key'; end?: string; revision?: number; kinds?: string } = {},
): Promise<Locator> {
  const form = page.getByRole('form', { name: 'New watch' });
  await page.getByTestId('watch-new').click();
  await expect(form).toBeVisible();
  const scopes = { prefix: 'Prefix', range: 'Range', key: 'Key' };
  await form.getByRole('radio', { name: scopes[options.scope ?? 'prefix'], exact: true }).click();
  await form.getByTestId('watch-key').fill(key);
  if (options.end !== undefined) await form.getByTestId('watch-end').fill(options.end);
  const from = options.revision === undefined ? 'From now' : 'From revision';
  await form.getByRole('radio', { name: from }).click();
  if (options.revision !== undefined) {
    await form.getByTestId('watch-revision').fill(String(options.revision));
  }
  await form.getByTestId('watch-kinds').selectOption(options.kinds ?? 'both');
  await form.getByTestId('watch-key').press('Enter');
  const pane = page.getByTestId('watch-pane');
  await expect(pane.getByTestId('watch-status')).toHaveText(/Live|Compacted/);
  return pane;
}

const names = (pane: Locator) =>
  pane
    .getByTestId('watch-event')
    .evaluateAll((rows) => rows.map((row) => row.children[2]?.textContent));

test.describe('the Watch view', () => {
  test('shows prefix, range and key watches, each with its own events', async ({
    page,
    target: { client },
  }) => {
    await goTo(page, 'watch');
    await openWatch(page, '/app/');
    await openWatch(page, 'b', { scope: 'range', end: 'd' });
    await openWatch(page, 'leader', { scope: 'key', kinds: 'delete' });
    for (const key of ['/app/a', '/other', 'a', 'b', 'cc', 'd', 'leader', 'leader2']) {
      await client.put(key, `value of ${key}`);
    }
    await client.delete('leader');
    await client.delete('/app/a');
    const of = (name: RegExp) => page.getByRole('region', { name });
    const show = (index: number) => page.getByTestId('watch-session').nth(index).click();
    await expect.poll(() => names(of(/leader/))).toEqual(['leader']);
    await expect(of(/leader/).getByTestId('watch-event')).toHaveAttribute('data-type', 'delete');
    await show(1);
    await expect.poll(() => names(of(/b … d/))).toEqual(['b', 'cc']);
    await show(0);
    await expect.poll(() => names(of(/app/))).toEqual(['/app/a', '/app/a']);
    await screenshots(page, 'watch-several');

    // Watches keep running while another view is open, and the navigation shows their count.
    await goTo(page, 'keys');
    await expect(page.getByTestId('nav-watch')).toContainText('3');
    await client.put('/app/meanwhile', 'x');
    await goTo(page, 'watch');
    await expect.poll(() => names(of(/app/))).toEqual(['/app/a', '/app/a', '/app/meanwhile']);
  });

  test(
    'pauses a long list with Space, and resumes it with Space or Escape',
    inFull,
    async ({ page, target: { client } }) => {
      await goTo(page, 'watch');
      const pane = await openWatch(page, '/');
      const write = (from: number) => putMany(client, 100, (i) => [`/long/${from + i}`, 'x']);
      await write(0);
      await expect(pane.getByTestId('watch-list')).toBeFocused();
      for (const [round, key] of ['Space', 'Escape'].entries()) {
        await page.keyboard.press('Space');
        await write(100 * (round + 1));
        await expect(pane.getByTestId('watch-held')).toContainText('100 ');
        await page.keyboard.press(key);
        await expect(pane.getByTestId('watch-count')).toHaveText(`${100 * (round + 2)} events`);
        await expect(
          pane.getByTestId('watch-event').getByText(`/long/${round + 1}99`),
        ).toBeInViewport();
        await expect(pane.getByTestId('watch-status')).toHaveText('Live');
      }
      // The arrow keys start at the newest event and freeze the list, as scrolling does.
      await page.keyboard.press('ArrowUp');
      await page.keyboard.press('ArrowUp');
      await expect(pane.getByTestId('watch-status')).toHaveText('Paused while you read');
      await expect(pane.locator('.row.active')).toContainText('/long/298');
      await page.keyboard.press('End');
      await expect(pane.getByTestId('watch-status')).toHaveText('Live');
    },
  );

  test('pauses, searches, filters and exports events, and shows the diff of an event', async ({
    page,
    target: { client },
  }) => {
    await goTo(page, 'watch');
    const pane = await openWatch(page, '/');
    for (let i = 0; i < 30; i++) {
      const [key, value] = [`/job/${i % 10}`, JSON.stringify({ run: i, ok: i % 2 === 0 }, null, 2)];
      await client.put(key, value);
    }
    await client.delete('/job/3');
    await expect(pane.getByTestId('watch-count')).toHaveText('31 events');

    await expect(pane.locator('[data-seq="30"]')).toHaveText(/run:\s+19\s*→\s*29/);

    // The detail takes the place of the last rows, but the row that was opened stays in view.
    const newest = pane.locator('[data-testid=watch-event][data-seq="31"]');
    await newest.click();
    await expect(pane.getByTestId('watch-value')).toContainText('"run": 23');
    await expect(newest).toBeInViewport({ ratio: 0.9 });
    const detailTop = async () => (await pane.getByTestId('watch-detail').boundingBox())?.y ?? 0;
    const usualTop = await detailTop();
    await pane.getByTestId('stream-divider').press('ArrowUp');
    await expect.poll(detailTop).toBeLessThan(usualTop);
    await pane.getByTestId('watch-detail').getByRole('button', { name: 'Close' }).click();

    await page.keyboard.press('Space');
    await expect(pane.getByTestId('watch-status')).toHaveText('Paused');
    await client.put('/held', 'x');
    await expect(pane.getByTestId('watch-held')).toContainText('1 ');
    await expect(pane.getByTestId('watch-count')).toHaveText('31 events');
    await page.keyboard.press('Space');
    await expect(pane.getByTestId('watch-count')).toHaveText('32 events');

    await pane.getByRole('radio', { name: 'Deletes' }).click();
    await expect(pane.getByTestId('watch-count')).toHaveText('1 of 32 events');
    await pane.getByRole('radio', { name: 'All' }).click();
    await page.keyboard.press('/');
    await page.keyboard.type('in no event');
    await expect(pane.getByTestId('watch-none')).toContainText('No matching events');
    await page.keyboard.press('Enter');
    await expect(pane).toBeFocused();
    await page.keyboard.press('/');
    await page.keyboard.type('"ok": false');
    // The last match is the deletion, whose value was run 23.
    await expect(pane.getByTestId('watch-count')).toHaveText('16 of 32 events');
    await page.keyboard.press('Enter');
    await page.keyboard.press('End');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('Enter');
    const detail = pane.getByTestId('watch-detail');
    await expect(detail.getByTestId('watch-diff')).toContainText('"run": 19');
    await expect(detail.getByTestId('watch-diff')).toContainText('"run": 29');
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'watch-detail');
    await page.keyboard.press('Escape');
    await expect(detail).toBeHidden();

    const { path } = await savedBy(page, () => page.keyboard.press('e'));
    const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
    expect(lines).toHaveLength(16);
    const lastPut: unknown = JSON.parse(lines.at(-2) ?? '');
    expect(lastPut).toMatchObject({ type: 'put', key: '/job/9', version: 3 });
  });

  test(
    'starts from a revision, or resumes from the earliest one after a compaction',
    inFull,
    async ({ page, target: { client } }) => {
      await goTo(page, 'watch');
      let revision = 0;
      for (let i = 0; i < 20; i++) {
        revision = (await client.put('/old', `v${i}`)).header?.revision ?? 0;
      }
      const early = await openWatch(page, '/old', { scope: 'key', revision: revision - 4 });
      await expect(early.getByTestId('watch-count')).toHaveText('5 events');
      await client.compact(revision - 9);
      const pane = await openWatch(page, '/', { revision: 2 });
      await expect(pane.getByTestId('watch-count')).toHaveText('10 events');
      await expect(page.getByTestId('watch-tab-status')).toHaveText('Events missed');
      await expect(pane.getByTestId('watch-status')).toHaveText('Live');
      await expect(pane).toContainText('compacted before they were received');
      await screenshots(page, 'watch-compacted');
    },
  );

  test(
    'shows a desktop notification when a rule matches',
    inFull,
    async ({ page, target: { client }, etcd3 }) => {
      await goTo(page, 'watch');
      // Stub Notification, because a headless browser never grants the permission. The script is a string because it uses
      // browser globals.
      await page.evaluate(`{
      const shown = [];
      const Real = Notification;
      window.Notification = class extends Real {
        static permission = 'granted';
        constructor(title, options) {
          super(title, options);
          shown.push(title + ': ' + options?.body);
        }
      };
      window.shown = shown;
    }`);
      const pane = await openWatch(page, '/');
      await page.keyboard.press('r');
      const dialog = page.getByTestId('watch-rules');
      await expectAccessible(page, 'watch-rules');
      await dialog.getByTestId('rule-prefix').fill('/alarm/');
      await dialog.getByTestId('rule-threshold').fill('3');
      await dialog.getByTestId('rule-add').click();
      await dialog.getByTestId('rule-prefix').fill('/gone/');
      await dialog.getByTestId('rule-threshold').fill('1');
      await dialog.getByRole('radio', { name: 'Deletes' }).click();
      await dialog.getByTestId('rule-add').click();
      await expect(dialog.getByTestId('watch-rule')).toHaveCount(2);
      await screenshots(page, 'watch-rules');
      await page.keyboard.press('Escape');
      // Rules also fire while another view is open.
      await goTo(page, 'keys');
      for (const key of ['/alarm/1', '/alarm/2', '/quiet', '/alarm/3']) await client.put(key, 'x');
      const lease = await etcd3.lease(600, { autoKeepAlive: false }).grant();
      await etcd3.put('/gone/1').value('x').lease(lease);
      await client.delete('/gone/1');
      const shown = () => page.evaluate<string[]>('window.shown');
      await expect
        .poll(shown)
        .toEqual([
          expect.stringMatching(/^\S+ · 3 events within 10 s: PUT \/alarm\/3$/),
          expect.stringMatching(
            /^\S+ · 1 event matched a rule: DEL \/gone\/1\nThe key had lease \w{16}, which still exists/,
          ),
        ]);
      await goTo(page, 'watch');
      await expect(pane.getByTestId('watch-count')).toHaveText('6 events');
      // Rules survive a reload, and watches resume where they stopped.
      await page.reload();
      await expect(pane.getByTestId('watch-count')).toHaveText('6 events');
      await page.getByRole('button', { name: '2 notification rules are on.' }).click();
      await expect(page.getByTestId('watch-rule')).toHaveCount(2);
    },
  );
});

onEachKind('a watch on', () => {
  test(
    'resumes after an interruption without missing or repeating events',
    inFull,
    async ({ page, target: { nodes, client, etcd } }) => {
      await goTo(page, 'watch');
      const pane = await openWatch(page, '/n/');
      for (let i = 0; i < 5; i++) await client.put(`/n/${i}`, 'x');
      await expect(pane.getByTestId('watch-event')).toHaveCount(5);
      let place = -1;
      if (etcd === undefined) {
        // Kill the member that serves the watch. The others keep running.
        const served = await pane.getByTestId('watch-status').getAttribute('title');
        place = Number(/n(\d+)$/.exec(served ?? '')?.[1]) - 1;
        await goTo(page, 'overview');
        await withNode(page, `n${place + 1}`, 'kill');
        // The click returns before the member is dead.
        await healthy(page, 'degraded');
        await goTo(page, 'watch');
      } else {
        await etcd.kill();
        await expect(page.getByTestId('outage')).toBeVisible();
        await expect(pane.getByTestId('watch-status')).toContainText('Reconnecting');
        await screenshots(page, 'watch-reconnecting');
        await etcd.start();
      }
      const other = new TestClient(`http://${nodes.find((_, i) => i !== place)}`);
      // The member may have been the leader. A put to a dead leader fails with an unknown outcome.
      await until('somebody leads', () => other.get('/n/0').catch(() => undefined));
      for (let i = 5; i < 9; i++) await other.put(`/n/${i}`, 'x', 30_000);
      await expect(pane.getByTestId('watch-count')).toHaveText('9 events');
      expect(await names(pane)).toEqual(Array.from({ length: 9 }, (_, i) => `/n/${i}`));
    },
  );
});
