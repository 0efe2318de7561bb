import type { Locator, Page } from '@playwright/test';
import type { Lease } from 'etcd3';
import { connectToApp } from '#hosts/control/client.ts';
import type { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { expect, goTo, ownApp, screenshots, test } from './fixtures.ts';
import { readKeyNames } from './key-names.ts';

const LEASES = 10_000;
const AT_ONCE = 200;
const SCROLLS = 10;
/** Only used when FIGURES is set, because no assertion depends on these measurements. */
const WATCHED_MS = process.env.FIGURES === undefined ? 0 : 8_000;
/** The most rows allowed in the DOM, regardless of the number of leases. */
const MAX_ROWS = 100;
/** The app reads whole seconds, so it cannot distinguish renewals that are much closer. */
const RENEW_EVERY_MS = 3_000;

async function grant(client: TestClient): Promise<void> {
  for (let i = 0; i < LEASES; i += AT_ONCE) {
    await Promise.all(Array.from({ length: AT_ONCE }, (_, k) => client.grant(3_600 + i + k)));
  }
}

/** Makes a lease of `dev` expire now. */
async function expire(dataDir: string, row: Locator): Promise<void> {
  const lease = (await row.getAttribute('data-id')) as string;
  const app = await connectToApp(dataDir);
  if (app === null) throw new Error('the app is not running');
  await app
    .call('faults.trigger', { clusterId: 'dev', failure: 'lease-expires', lease })
    .finally(() => app.close());
}

/** Returns the time left that a row shows, in seconds. It must be between a minute and an hour. */
async function secondsLeft(row: Locator): Promise<number> {
  const text = await row.getByTestId('time-left').innerText();
  const [, minutes, seconds = 0] = /(\d+) min(?: (\d+) s)?/.exec(text) ?? [];
  return 60 * Number(minutes) + Number(seconds);
}

/** Renews the leases regularly until the element contains the text. */
async function renewUntil(leases: readonly Lease[], element: Locator, text: string): Promise<void> {
  await expect(async () => {
    for (const lease of leases) await lease.keepaliveOnce();
    await expect(element).toContainText(text, { timeout: RENEW_EVERY_MS });
  }).toPass({ intervals: [0], timeout: 90_000 });
}

/** Starts recording the renderer's long tasks. */
async function observe(page: Page): Promise<() => Promise<number[]>> {
  await page.evaluate(() => {
    const blocks: number[] = [];
    Object.assign(window, { blocks });
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) blocks.push(Math.round(entry.duration));
    }).observe({ type: 'longtask' });
  });
  return () => page.evaluate(() => (window as unknown as { blocks: number[] }).blocks);
}

async function tenThousand(page: Page): Promise<void> {
  const blocksSoFar = await observe(page);
  const started = performance.now();
  await goTo(page, 'leases');
  await expect(page.getByTestId('leases-view')).toContainText('All 10,000', { timeout: 60_000 });
  const shownMs = Math.round(performance.now() - started);
  const whileLoading = await blocksSoFar();
  const list = page.getByTestId('leases-list');
  for (let i = 0; i < SCROLLS; i++) {
    await list.hover();
    await page.mouse.wheel(0, 2_000);
    expect(await page.getByTestId('lease-row').count()).toBeLessThan(MAX_ROWS);
  }
  const scrolled = (await blocksSoFar()).slice(whileLoading.length);
  // This is a measurement period, not a wait for a condition. It spans several polls.
  await page.evaluate((ms) => new Promise((done) => setTimeout(done, ms)), WATCHED_MS);
  const atRest = (await blocksSoFar()).slice(whileLoading.length + scrolled.length);
  console.log(
    `${LEASES} leases listed in ${shownMs} ms; long tasks while loading ` +
      `[${whileLoading}], scrolling [${scrolled}], in ${WATCHED_MS} ms at rest [${atRest}] ms`,
  );
  await screenshots(page, 'leases-many');

  // Find one lease by ID, keep it alive, stop the keep-alive and revoke it.
  const row = page.getByTestId('lease-row').first();
  const id = (await row.getAttribute('data-id')) as string;
  await page.getByTestId('leases-search').fill(id);
  await expect(page.getByTestId('lease-row')).toHaveCount(1);
  await page.getByTestId('lease-row').click();
  const keep = page.getByTestId('lease-keepalive');
  await keep.click();
  await expect(page.getByTestId('lease-row')).toContainText('by Raftdeck');
  await keep.click();
  await page
    .getByTestId('lease-drawer')
    .getByRole('button', { name: /revoke/i })
    .click();
  await page.getByTestId('revoke-submit').click();
  await expect(page.getByTestId('leases-none')).toBeVisible();
  await page.getByTestId('leases-search').fill('');
  await orphans(page);
}

/** Checks all leases for attached keys. None has any. */
async function orphans(page: Page): Promise<void> {
  const view = page.getByTestId('leases-view');
  await view.getByRole('radio', { name: /^No keys/ }).click();
  const bar = page.getByTestId('orphan-bar');
  await expect(bar).toContainText('have not been checked');
  await page.getByTestId('orphan-check').click();
  await expect(bar).toContainText('Checked 9,999', { timeout: 60_000 });
  await expect(bar).toContainText('9,999 without keys');
  await expect(view).toContainText('No keys 9,999', { timeout: 120_000 });
  await screenshots(page, 'leases-orphans');
}

test(
  'leases count down and fade out on expiry, and can be sorted, granted and revoked',
  inFull,
  async ({ page, dataDir, target: { client } }) => {
    await client.grant(900);
    await client.grant(600);
    await goTo(page, 'leases');
    const rows = page.getByTestId('lease-row');
    await expect(rows).toHaveCount(2);
    await page.getByTestId('leases-grant').click();
    await page.getByTestId('grant-ttl').fill('300');
    await page.getByTestId('grant-submit').click();
    await expect(rows).toHaveCount(3);
    await expect(page.getByTestId('lease-drawer')).toContainText('left of 5 min');
    // Sorted by time left, the lease that expires first is listed first, and its TTL counts down.
    await page.getByRole('button', { name: 'Time left' }).click();
    await expect.poll(() => secondsLeft(rows.first())).toBeLessThanOrEqual(300);
    const before = await secondsLeft(rows.first());
    await expect.poll(() => secondsLeft(rows.first())).toBeLessThan(before);
    await expire(dataDir, rows.first());
    await expect(rows.first()).toHaveClass(/gone/);
    await screenshots(page, 'leases-expired');
    // Its row stays while it is open or the pointer is over the list.
    await page.getByTestId('lease-drawer').getByRole('button', { name: 'Close' }).click();
    await page.getByTestId('leases-search').hover();
    await expect(rows).toHaveCount(2);
    await page.getByRole('button', { name: 'TTL', exact: true }).click();
    const granted = async () => (await rows.allTextContents()).map((text) => /15 min/.test(text));
    const first = await granted();
    await page.getByRole('button', { name: 'TTL', exact: true }).click();
    await expect.poll(granted).toEqual(first.toReversed());
    // A newly granted lease opens, so that its ID can be copied.
    await page.getByTestId('leases-grant').click();
    await page.getByTestId('grant-ttl').fill('600');
    await page.getByTestId('grant-submit').click();
    await expect(page.getByTestId('lease-drawer')).toContainText('left of 10 min');
    // Revoking the last leases removes the list, so the focus moves to the search field.
    await page.getByTestId('leases-list').getByRole('checkbox').first().check();
    await page.getByTestId('leases-list').press('Delete');
    // Unlike a click, a key press does not wait until the button is enabled.
    await expect(page.getByTestId('revoke-submit')).toBeEnabled();
    await page.getByTestId('revoke-submit').press('Enter');
    await expect(page.getByTestId('leases-empty')).toBeVisible();
    await expect(page.getByTestId('leases-search')).toBeFocused();
  },
);

test('a lease is labelled by its keys, and more keys can be attached from its drawer', async ({
  page,
  target: { client },
}) => {
  await client.grant(600);
  await client.put('/there', 'as it was');
  await goTo(page, 'leases');
  const add = async (key: string) => {
    await page.getByTestId('lease-row').first().click();
    await page.getByTestId('lease-attach').click();
    await expect(page.getByTestId('create-lease-choice')).toContainText('left');
    await page.getByTestId('create-key').fill(key);
    await page.getByTestId('create-submit').click();
  };
  await add('/made');
  await expect(page.getByTestId('key-pane')).toContainText('of 10 min left');
  await goTo(page, 'leases');
  await expect(page.getByTestId('lease-row')).toContainText('/made');
  // An existing key keeps its value.
  await add('/there');
  await page.getByTestId('create-attach').click();
  await expect(page.getByTestId('value-pane')).toContainText('as it was');
  await goTo(page, 'leases');
  // The oldest key labels the lease.
  await expect(page.getByTestId('lease-row')).toContainText(/\/there\s+\+1 key/);
  // A search for any attached key finds the lease and shows that key.
  await client.grant(600);
  await expect(page.getByTestId('lease-row')).toHaveCount(2);
  await page.getByTestId('leases-search').fill('MAD');
  await expect(page.getByTestId('lease-row')).toHaveText([/\/made\s+\+1 key/]);
  // Any other lease can be entered by ID.
  await goTo(page, 'keys');
  await page.getByTestId('keys-new').click();
  await page.getByTestId('create-lease-choice').selectOption({ label: 'Enter a lease ID…' });
  await expect(page.getByTestId('create-lease')).toBeFocused();
  await page.keyboard.press('Escape');
});

test(
  'a lease that stops renewing is marked and plotted, and its keys stay current',
  inFull,
  async ({ page, etcd3 }) => {
    const folder = '/services/notification-dispatcher/production/eu-west-1/instances/';
    const name = 'notification-dispatcher-canary-d29bd05a1-56a4';
    // Neither lease can expire during the test.
    const manual = { autoKeepAlive: false };
    const [live, dying] = [etcd3.lease(600, manual), etcd3.lease(600, manual)];
    await live.put(`${folder}other`).value('up');
    await dying.put(folder + name).value('up');
    await dying.put('/work/41').value('claimed');
    await goTo(page, 'leases');
    const row = page.getByTestId('lease-row').filter({ hasText: name });
    await row.click();
    await expect(page.getByTestId('lease-keys')).toContainText('/work/41');
    await expect(page.getByTestId('folder-row')).toContainText(folder);
    expect(await readKeyNames(row)).toMatchObject([{ text: name, isClipped: false }]);

    await etcd3
      .if('/work/41', 'Version', '>', 0)
      .then(
        etcd3.delete().key('/work/41'),
        etcd3.put('/work/42').value('claimed').lease(dying.grant()),
      )
      .commit();
    await expect(page.getByTestId('lease-keys').getByRole('button')).toHaveText([
      folder + name,
      '/work/42',
    ]);

    await renewUntil([live, dying], page.getByTestId('lease-renewal'), 'about every');
    await renewUntil(
      [live],
      page.getByTestId('leases-say'),
      '2 leases hold 3 keys. 1 has stopped renewing.',
    );
    await expect(page.getByTestId('lease-plot')).toBeVisible();
    await dying.revoke();
    await expect(row).toContainText('Ended');
    expect(await stumbles(page)).toEqual([]);
    await live.revoke();
  },
);

test(
  'Watch explains a lease that was revoked while Keys was open',
  inFull,
  async ({ page, etcd3 }) => {
    const [revoked, dying] = [etcd3.lease(600), etcd3.lease(6)];
    await revoked.put('/instances/revoked').value('up');
    await dying.put('/instances/dying').value('up');
    await goTo(page, 'watch');
    await page.getByTestId('watch-all').click();
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    await goTo(page, 'keys');
    dying.release();
    await expect
      .poll(() => etcd3.get('/instances/dying').exists(), { timeout: 20_000 })
      .toBe(false);
    await revoked.revoke();
    await goTo(page, 'watch');
    const leaseOf = (key: string) =>
      page.getByTestId('watch-event').filter({ hasText: key }).getByTestId('row-lease');
    await expect(leaseOf('/instances/revoked')).toContainText('revoked');
    // A busy machine may miss the last second, which must not turn into a revocation.
    await expect(leaseOf('/instances/dying')).toContainText(/expired|ended/);
    await screenshots(page, 'watch-lease-causes');
  },
);

test.describe('ten thousand leases', () => {
  test('are listed, searched by ID and checked for attached keys', {
    tag: [inFull.tag, ownApp.tag],
  }, async ({ page, target: { client } }) => {
    await grant(client);
    await tenThousand(page);
  });
});
