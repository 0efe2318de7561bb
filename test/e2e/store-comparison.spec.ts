import type { Page } from '@playwright/test';
import type { ExperimentItem } from '#contract/store-comparison/experiments.ts';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import { expect, goTo, ownApp, screenshots, test } from './fixtures.ts';
import { holdBack } from './holds.ts';
import { launchApp } from './hosts.ts';

const row = (page: Page, key: string) => page.getByTestId(`note-${key}`);
const rows = (page: Page) => page.locator('[data-testid^="note-"][role="row"]');
const title = (page: Page) => page.getByTestId('note-title');

const choice = (page: Page, name: string) => page.getByRole('radio', { name });

async function openTable(page: Page): Promise<void> {
  await goTo(page, 'store-comparison');
  await choice(page, 'All 98 rows').click();
}

/** Opens a row, unless the view has kept it open from an earlier visit. */
async function openRow(page: Page, key: string): Promise<void> {
  await row(page, key).getByRole('button').press('ArrowRight');
  await expect(row(page, key).getByRole('button')).toHaveAttribute('aria-expanded', 'true');
}

async function command(page: Page, words: string): Promise<void> {
  await page.keyboard.press('Control+k');
  await page.keyboard.type(words);
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('palette')).toBeHidden();
}

test(
  'the questionnaire recommends a store, links to its evidence, and can be copied',
  inFull,
  async ({ page }) => {
    await goTo(page, 'store-comparison');
    await choice(page, 'Which one fits me?').click();
    const tested = page.getByTestId('stores-tested');
    await expect(tested.getByRole('rowheader')).toHaveCount(8);
    await expect(tested.getByRole('columnheader').last()).toHaveText(
      /^Consul [\d.]+ \d{4}-\d\d-\d\d$/,
    );
    await screenshots(page, 'stores-start');
    for (const answer of ['needs.no', 'job.state', 'changes.yes']) {
      await page.getByTestId(`fit-${answer}`).click();
    }
    await expect(page.getByTestId('fit-pick')).toHaveText('etcd');
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'stores-fit');
    await page.evaluate(
      'void (navigator.clipboard.writeText = async (text) => { globalThis.copied = text; })',
    );
    await page.getByTestId('fit-copy').click();
    await expect
      .poll(() => page.evaluate('globalThis.copied'))
      .toMatch(/^# Recommendation: etcd\n/);

    // A reason links to its row, which shows the recorded test. The choices are kept.
    await page.getByTestId('fit-why').first().click();
    await expect(title(page)).toHaveText('Delivers every change');
    await expect(row(page, 'watch-missed')).toBeInViewport();
    await expect(page.getByTestId('tested-zookeeper')).toContainText('2 of 5');
    await screenshots(page, 'stores-tested');
    await choice(page, 'Which one fits me?').click();
    await command(page, '>中文');
    await expect(page.getByTestId('fit-pick')).toHaveText('etcd');
    await screenshots(page, 'stores-fit-zh');

    // The search shortcut leads to the comparison.
    await page.keyboard.press('/');
    await expect(page.getByTestId('stores-search')).toBeFocused();
    await page.keyboard.type('jute');
    await expect(row(page, 'limits-value')).toBeVisible();
  },
);

test(
  'the comparison table supports filters, keyboard navigation, source links and both languages',
  inFull,
  async ({ page }) => {
    await goTo(page, 'store-comparison');
    await expect(choice(page, 'Key differences')).toBeChecked();
    await expect(row(page, 'discovery-mesh').getByRole('cell').last()).toHaveAccessibleName(
      'Yes With Envoy sidecars',
    );
    expect(await rows(page).count()).toBeLessThanOrEqual(20);
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'store-comparison');

    const total = 98;
    await choice(page, 'All 98 rows').click();
    await expect(rows(page)).toHaveCount(total);
    await rows(page).last().scrollIntoViewIfNeeded();
    await expect(page.getByRole('columnheader', { name: /^Consul/ })).toBeInViewport();

    // Filter by text, topic and system. The number of remaining rows is shown.
    await page.keyboard.press('/');
    await page.keyboard.type('jute');
    await expect(page.getByTestId('stores-say')).toContainText(`of ${total}`);
    expect(await rows(page).count()).toBeLessThan(4);
    await expect(row(page, 'limits-value')).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(rows(page)).toHaveCount(total);
    await page.getByTestId('stores-topic').selectOption('watch');
    await expect(row(page, 'watch-missed')).toBeVisible();
    await expect(row(page, 'limits-value')).toBeHidden();
    await row(page, 'watch-missed').click();
    await page.getByTestId('stores-more').click();
    await page.getByRole('menuitem', { name: 'Show only Consul' }).click();
    await expect(page.getByRole('columnheader', { name: 'ZooKeeper' })).toBeHidden();
    await expect(page.getByTestId('claim-etcd')).toBeHidden();
    await expect(page.getByTestId('claim-consul')).toBeVisible();
    await screenshots(page, 'stores-one-system');
    await page.getByTestId('stores-search').fill('nothing like it');
    await expect(page.getByTestId('stores-none')).toBeVisible();
    await page.getByTestId('stores-none').getByRole('button').click();
    await expect(rows(page)).toHaveCount(total);

    // Go from the row to its details and back with only the keyboard.
    await page.getByTestId('stores-topic').selectOption('watch');
    await page.getByTestId('stores-search').press('ArrowDown');
    await page.keyboard.press('Home');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await expect(title(page)).toBeFocused();
    await page.keyboard.press('ArrowLeft');
    await expect(page.getByTestId('note-detail')).toBeHidden();
    await page.keyboard.press('Enter');
    await expect(title(page)).toHaveText('Delivers every change');
    expect(await stumbles(page)).toEqual([]);
    await page.keyboard.press('Tab');
    await expect(page.getByTestId('claim-etcd').getByRole('link').first()).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(row(page, 'watch-missed').getByRole('button')).toBeFocused();

    // Every claim lists its sources, which open externally without a referrer or opener.
    for (const system of ['etcd', 'zookeeper', 'consul']) {
      const links = page.getByTestId(`claim-${system}`).getByRole('link');
      for (const link of await links.all()) {
        await expect(link).toHaveAttribute('href', /^https:\/\//);
        await expect(link).toHaveAttribute('target', '_blank');
        await expect(link).toHaveAttribute('rel', /noreferrer/);
      }
      expect(await links.count()).toBeGreaterThan(0);
    }

    // Switch the language while a row is open.
    await command(page, '>中文');
    await expect(page.locator('html')).toHaveAttribute('lang', 'zh-CN');
    await expect(title(page)).toHaveText('传递每一次变更');
    await expect(page.getByTestId('claim-etcd')).toContainText('不丢事件');
    await page.getByTestId('stores-topic').selectOption('');
    await expect(row(page, 'watch-missed')).toBeInViewport();
    await screenshots(page, 'stores-zh');
  },
);

test(
  "the user's notes are saved per row and survive a reload and a restart",
  { tag: [inFull.tag, ownApp.tag] },
  async ({ page, app, dataDir }, testInfo) => {
    await openTable(page);
    await row(page, 'watch-missed').click();
    await page.keyboard.press('n');
    await expect(page.getByTestId('own-note')).toBeFocused();
    await page.keyboard.type('We rely on this.');
    await page.keyboard.press('Enter');
    await page.keyboard.type('审计用');
    await expect(page.getByTestId('own-state')).toHaveText('Saved');
    await expect(row(page, 'watch-missed').getByTestId('has-own')).toBeVisible();

    // Each row has its own note, and navigating away does not lose unsaved text.
    await row(page, 'limits-value').click();
    await expect(page.getByTestId('own-note')).toHaveValue('');
    await page.getByTestId('own-note').fill('1 MiB is enough');
    await row(page, 'watch-missed').click();
    await expect(page.getByTestId('own-note')).toHaveValue('We rely on this.\n审计用');
    await choice(page, 'My notes').click();
    await expect(rows(page)).toHaveCount(2);
    await screenshots(page, 'stores-own');
    await page.reload();
    await row(page, 'limits-value').click();
    await expect(page.getByTestId('own-note')).toHaveValue('1 MiB is enough');
    await expect(choice(page, 'My notes')).toBeChecked();
    await page.getByTestId('own-note').fill('');
    await expect(page.getByTestId('own-state')).toHaveText('');

    await app.close();
    const again = await launchApp(testInfo.project.name, dataDir);
    try {
      await openTable(again.page);
      await row(again.page, 'watch-missed').click();
      await expect(again.page.getByTestId('own-note')).toHaveValue('We rely on this.\n审计用');
      await expect(again.page.getByTestId('has-own')).toHaveCount(1);
    } finally {
      await again.close();
    }
  },
);

test(
  'a link opens a row that is not a key difference, and a clicked row stays in place',
  inFull,
  async ({ page }) => {
    await goTo(page, 'store-comparison');
    await page.goto(`${page.url().split('?')[0]}?page=table&open=history%2Fspace`);
    await expect(title(page)).toHaveText('Freeing disk space');
    await expect(title(page)).toBeInViewport();
    await expect(page.getByTestId('experiment-run')).toBeInViewport();

    const next = row(page, 'history-late');
    await next.evaluate((element) => element.scrollIntoView({ block: 'center' }));
    const before = await next.boundingBox();
    await next.click();
    await expect(title(page)).toHaveText('Reading removed history');
    expect((await next.boundingBox())?.y).toBeCloseTo(before?.y ?? Number.NaN, -1);
    await page.goBack();
    await expect(title(page)).toHaveText('Freeing disk space');
  },
);

/** Runs the experiment of a row. test/app/experiments.test.ts tests the results of each experiment. */
async function tryOut(page: Page, key: string): Promise<void> {
  await openTable(page);
  await row(page, key).click();
  await page.keyboard.press('t');
  await expect(page.getByTestId('experiment-verdict')).toHaveAttribute('data-held', 'true', {
    timeout: 60_000,
  });
  await expect(page.getByTestId('experiment-check').first()).toBeVisible();
  await expect(page.getByTestId('experiment-cleaned')).toContainText('Cleaned up');
  expect(await page.getByTestId('experiment-answer').count()).toBeGreaterThan(2);
  const text = (await page.getByTestId('experiment').textContent()) ?? '';
  expect(text).not.toMatch(/\{\w+\}|undefined|NaN/);
  expect(await stumbles(page)).toEqual([]);
  await expect(page.getByTestId('experiment-verdict')).toBeInViewport();
  await expect(page.getByTestId('stores-search')).toBeInViewport();
  await screenshots(page, `stores-try-${key}`);
}

test(
  'a claim without an experiment is labelled as such and has no Run button',
  inFull,
  async ({ page }) => {
    await openTable(page);
    await row(page, 'ecosystem-licence').click();
    await expect(page.getByTestId('no-experiment')).toContainText('No experiment');
    await expect(page.getByTestId('experiment-run')).toBeHidden();
    await screenshots(page, 'stores-no-try');
  },
);

test(
  'an experiment runs on the local cluster, and shows that its claim holds',
  inFull,
  async ({ page }) => {
    await tryOut(page, 'watch-missed');
    // The result survives opening another row, and its text follows the UI language.
    await row(page, 'watch-scope').click();
    await row(page, 'watch-missed').click();
    await expect(page.getByTestId('experiment-verdict')).toContainText('Confirmed: 2 of 2');
    await command(page, '>中文');
    await expect(page.getByTestId('experiment-verdict')).toContainText('已验证');
    await page.getByTestId('experiment').scrollIntoViewIfNeeded();
    await screenshots(page, 'stores-try-zh');
    // The experiments leave no keys in the cluster.
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-empty')).toBeVisible();
  },
);

test(
  'a disruptive experiment runs on a temporary cluster and deletes it',
  inFull,
  async ({ page }) => {
    await tryOut(page, 'security-rights');
    await expect(page.getByTestId('sidebar-dev')).toHaveCount(1);
    await expect(page.getByTestId('sidebar-notes-experiment')).toHaveCount(0);
  },
);

test(
  'a stopped experiment shows no verdict, leaves no keys, and can be run again',
  inFull,
  async ({ page }) => {
    // The experiment narrates after it has written its keys. The UI receives nothing after that, so it cannot finish.
    await holdBack<ExperimentItem>(
      page,
      'storeComparison.runExperiment',
      ({ kind }) => kind === 'say',
    );
    await page.reload();
    await openTable(page);
    await row(page, 'leases-expires').click();
    await page.getByTestId('experiment-run').click();
    await expect(page.getByTestId('experiment')).toContainText('lease is not renewed');
    await page.getByTestId('experiment-stop').click();
    await expect(page.getByTestId('experiment-stopped')).toBeVisible();
    await expect(page.getByTestId('experiment-verdict')).toBeHidden();
    // The experiment's keys are still removed.
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-empty')).toBeVisible();
    await openTable(page);
    await openRow(page, 'leases-expires');
    await expect(page.getByTestId('experiment-run')).toBeVisible();
  },
);
