/** No list clips its text, with realistic names and an open row. clipped-text.ts has the rules. */
import type { Page } from '@playwright/test';
import { EtcdConnection } from '#remote/connection.ts';
import { fillStore } from '#services/kubernetes/testing/fill-store.ts';
import type { CompanySize } from '#services/sample/company.ts';
import { inFull } from '../support/full.ts';
import { clippedText } from './clipped-text.ts';
import { KEYS, openCompany, type RunningCompany } from './company.ts';
import { test as base, expect, goTo, ownApp, withNode } from './fixtures.ts';

const WIDTHS_PX = [1000, 1280, 1920];
const HEIGHT_PX = 900;
/** A layout follows a resize within a few frames. */
const SETTLE_MS = 10_000;
const HOME = '/config/production/eu-west-1/';
/** Keys with a long last segment, a long name, and names that differ only in the middle. */
const HARD_KEYS = [
  KEYS.longSegment,
  KEYS.longSegment.replace('production', 'staging'),
  KEYS.longSegment.replace('notification-dispatcher', 'recommendation-engine'),
  KEYS.longest,
];

const test = base.extend<{ size: CompanySize; company: RunningCompany }>({
  size: ['small', { option: true }],
  company: async ({ target, size }, use) => {
    const company = await openCompany(target.nodes, { size });
    await use(company);
    await company.close();
  },
});

interface Options {
  widthsPx?: readonly number[];
  /** What the list must contain, so that an empty list cannot pass. */
  content?: string;
}

/** Measures the view at each width. `list` is the test id of its list. */
async function expectReadable(page: Page, list: string, options: Options = {}): Promise<void> {
  const { widthsPx = WIDTHS_PX, content = '[data-key-name]' } = options;
  const rows = page.getByTestId(list);
  for (const width of widthsPx) {
    await page.setViewportSize({ width, height: HEIGHT_PX });
    await expect(rows.locator(content).first()).toBeVisible();
    await expect
      .configure({ soft: true, timeout: SETTLE_MS })
      .poll(() => clippedText(page, rows), `${list} at ${width} px`)
      .toEqual([]);
  }
}

/** Opens the last row that has a text, and waits for its detail. */
async function openRow(page: Page, row: string, text: string, detail: string): Promise<void> {
  await page.getByTestId(row).filter({ hasText: text }).last().click();
  await expect(page.getByTestId(detail)).toBeVisible();
}

async function showKeys(page: Page, search: string, rowText: string): Promise<void> {
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill(search);
  await openRow(page, 'key-row', rowText, 'key-name');
}

test(
  'Keys shows complete names beside an open key at 1280 px',
  inFull,
  async ({ page, company: _ }) => {
    await showKeys(page, HOME, 'circuit-breaker');
    await expectReadable(page, 'keys-list', { widthsPx: [1280] });
  },
);

test.describe('with thousands of keys, nothing is clipped in', {
  tag: [inFull.tag, ownApp.tag],
}, () => {
  test.use({ size: 'large' });

  test('the list of Keys', async ({ page, company: _ }) => {
    for (const [prefix, rowText] of [
      ['/config/', 'circuit-breaker'],
      ['/routing/', 'shard-0003'],
      ['/services/', 'checkout'],
      ['/tenants/', 'notification-dispatcher'],
    ] as const) {
      await showKeys(page, prefix, rowText);
      await expectReadable(page, 'keys-list');
    }
  });

  test('the search results of Keys', async ({ page, company: _ }) => {
    for (const words of ['circuit-breaker', 'monthly dispatcher']) {
      await goTo(page, 'keys');
      await page.getByTestId('keys-search').fill(words);
      await page.keyboard.press('Enter');
      await expect(page.getByTestId('keys-say')).toHaveAttribute('data-scan', 'done');
      await openRow(page, 'key-row', words.split(' ')[0] ?? '', 'key-name');
      await expectReadable(page, 'keys-list');
    }
  });

  test('the tree of Keys', async ({ page, company: _ }) => {
    await goTo(page, 'keys');
    await page.getByTestId('keys-list').press('t');
    const [, ...segments] = KEYS.longSegment.split(/(?<=\/)/);
    await page.getByTestId('keys-search').fill('/');
    for (const segment of segments) {
      await page.getByTestId('tree-row').filter({ hasText: segment }).first().click();
    }
    await expect(page.getByTestId('key-name')).toHaveText(KEYS.longSegment);
    await expectReadable(page, 'keys-tree');
  });

  test('the largest keys of Storage', async ({ page, company: _ }) => {
    await goTo(page, 'storage');
    await expectReadable(page, 'storage-ranking');
  });
});

test.describe('nothing is clipped in', inFull, () => {
  test('Watch', async ({ page, target: { client }, company: _ }) => {
    await goTo(page, 'watch');
    await page.getByTestId('watch-all').click();
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    for (const key of HARD_KEYS) await client.put(key, '{"failureRatePercent":50}');
    await openRow(page, 'watch-event', KEYS.longest, 'watch-detail');
    await expectReadable(page, 'watch-list');
  });

  test('Leases and Locks', async ({ page, company: _ }) => {
    await goTo(page, 'leases');
    await openRow(page, 'lease-row', 'notification-dispatcher', 'lease-drawer');
    await expectReadable(page, 'leases-list');
    await page.getByRole('radio', { name: 'Locks and elections' }).click();
    await openRow(page, 'lock-row', KEYS.lock, 'lock-detail');
    await expectReadable(page, 'locks-list');
  });

  test('History', async ({ page, target: { client }, company: _ }) => {
    for (const key of HARD_KEYS) await client.put(key, '{"failureRatePercent":50}');
    await goTo(page, 'history');
    await page.getByTestId('history-prefix').fill('.json');
    await openRow(page, 'history-entry', 'errorRatePercent', 'history-values');
    await expectReadable(page, 'history-entries');
    await page.getByTestId('history-prefix').fill('/config/ circuit-breaker');
    await page.keyboard.press('Enter');
    await openRow(page, 'history-entry', 'keys created', 'history-keys');
    await expectReadable(page, 'history-keys');
  });

  test('the History tab of a key', async ({ page, target: { client } }) => {
    const key = '/registry/deployments/payments-production-eu-west/checkout-gateway-canary';
    for (const replicas of [3, 5]) {
      const head = {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { generation: replicas },
      };
      await client.put(key, JSON.stringify({ ...head, spec: { replicas } }));
    }
    await showKeys(page, key, 'canary');
    await page.keyboard.press('h');
    const texts = page.getByTestId('history-row').first().locator('.mono');
    await expect(texts).toHaveText(['spec.replicas:', '3', '5']);
    for (const width of WIDTHS_PX) {
      await page.setViewportSize({ width, height: HEIGHT_PX });
      const countCut = () =>
        texts.evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).length);
      await expect.poll(countCut, `at ${width} px`).toBe(0);
    }
  });

  test('Clients', async ({ page, target: { client }, company: _ }) => {
    await goTo(page, 'clients');
    await page.getByTestId('clients-record').click();
    await expect(page.getByTestId('clients-say')).toContainText('Requests are being recorded');
    await client.put(KEYS.longSegment, '{"failureRatePercent":50}');
    await page.getByTestId('requests-method').selectOption('Put');
    await openRow(page, 'request-row', KEYS.longSegment, 'request-fields');
    await expectReadable(page, 'requests-list', { widthsPx: [1000] });
    await page.keyboard.press('Escape');
    // Beside the time, the narrowest list has no space for the folders that tell these keys apart.
    for (const key of HARD_KEYS) await client.put(key, '{"failureRatePercent":50}');
    await openRow(page, 'request-row', KEYS.longest, 'request-fields');
    await expectReadable(page, 'requests-list', { widthsPx: [1280, 1920] });
    // The company connects with Raftdeck's own client.
    await page.getByTestId('clients-more').click();
    await page.getByTestId('menu-own').click();
    await page.getByTestId('client-row').filter({ hasText: 'locks' }).click();
    await expectReadable(page, 'client-panel');
  });

  test('Compare', async ({ page, company: _ }) => {
    await goTo(page, 'compare');
    await page.getByTestId('compare-left-prefix').fill(HOME);
    await page.getByTestId('compare-right-prefix').fill(HOME.replace('production', 'staging'));
    await page.getByTestId('compare-run').click();
    await openRow(page, 'compare-row', 'circuit-breaker', 'compare-values');
    await expect(page.getByTestId('compare-apply-left')).toHaveText('Apply all to production/…');
    await expectReadable(page, 'compare-list');
  });

  test('Kubernetes', ownApp, async ({ page, target: { nodes } }) => {
    const etcd = new EtcdConnection(nodes);
    await fillStore(etcd).finally(() => etcd.dispose());
    await goTo(page, 'kubernetes');
    await expectReadable(page, 'kubernetes-view', { content: '[data-testid=kubernetes-group]' });
    await page.getByRole('tab', { name: 'Largest' }).click();
    await expectReadable(page, 'kubernetes-view');
  });

  test('the comparison of stores', async ({ page }) => {
    await goTo(page, 'store-comparison');
    await page.getByRole('radio', { name: /^All \d+ rows/ }).click();
    await page.getByTestId('stores-matrix').getByRole('button').first().click();
    await expectReadable(page, 'stores-matrix', { content: '[aria-expanded=true]' });
  });

  test('the members', async ({ page, company: _ }) => {
    await goTo(page, 'overview');
    await expectReadable(page, 'nodes', { content: '[role=cell]' });
  });

  test('the members beside a Resume button', ownApp, async ({ page }) => {
    await withNode(page, 'n3', 'pause');
    await expect(page.getByTestId('start-n3')).toHaveText('Resume');
    await page.setViewportSize({ width: 1000, height: 1200 });
    await expect(page.getByTestId('node-menu-n3')).toBeInViewport({ ratio: 1 });
  });
});
