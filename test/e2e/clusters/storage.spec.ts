import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '../../support/client.ts';
import { etcdctl, startMember, TestCluster, type TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.mjs';
import { expectAccessible, stumbles } from '../a11y.ts';
import {
  addRemote,
  endpoints,
  expect,
  goTo,
  healthy,
  ownApp,
  screenshots,
  test,
} from '../fixtures.ts';
import { fillLikeKubernetes, quotaFlags, RUNAWAY_KEY } from '../runaway-key.ts';
import { savedBy } from '../saved.ts';

const FOLDERS = ['/registry/pods/', '/registry/events/', '/config/', '/config/deep/'];

/** Writes the same data to any cluster, for the view to report. */
async function fill(client: TestClient): Promise<void> {
  for (const [i, folder] of FOLDERS.entries()) {
    for (let k = 0; k < 10; k++) await client.put(`${folder}${k}`, 'v'.repeat(100 * (4 - i)));
  }
  for (let i = 0; i < 20; i++) await client.put('/config/0', `v${i}`);
}

/** Uses the view's tools to measure, count, compare and save the displayed cluster. */
async function useTools(page: Page, members: number, file: string): Promise<void> {
  await goTo(page, 'storage');
  await expect(page.getByTestId('storage-revision')).toContainText('61');
  await expect(page.getByTestId('storage-forecast')).toHaveAttribute('data-kind', /tooEarly|not/);

  await page.getByTestId('space-start').click();
  const space = page.getByTestId('storage-space');
  await expect(space).toHaveAttribute('data-state', 'done');
  const rows = page.getByTestId('space-row');
  await expect(rows).toHaveCount(2);
  await expect(rows.first()).toContainText('/registry/');
  await rows.filter({ hasText: '/config/' }).getByRole('button').click();
  await expect(rows.first()).toHaveAttribute('data-key', '/config/deep/');
  await page.getByRole('button', { name: 'Show top 11' }).click();
  await expect(rows).toHaveCount(11);
  await page.getByTestId('space-trail').getByRole('button').first().click();
  await expect(rows).toHaveCount(2);

  await page.getByTestId('hashes-start').click();
  await expect(page.getByTestId('hashes-verdict')).toHaveAttribute(
    'data-verdict',
    members > 1 ? 'equal' : 'unknown',
  );
  await expect(page.getByTestId('hashes-row')).toHaveCount(members);

  // When the action starts from the palette, its result is visible regardless of the scroll position.
  await page.getByTestId('storage-revision').scrollIntoViewIfNeeded();
  const saved = await savedBy(page, async () => {
    await page.keyboard.press('Control+k');
    await page.keyboard.type('save snapshot');
    await page.keyboard.press('Enter');
  });
  expect(saved.name).toMatch(/^[a-z]+-\d{4}-\d\d-\d\dT[\d-]+\.db$/);
  copyFileSync(saved.path, file);
  await expect(page.getByTestId('snapshot-done')).toBeInViewport();
  expect(readFileSync(file).length % 512).toBe(32);
  const { stdout, code } = etcdctl([], 'snapshot', 'status', file, '-w', 'json');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ revision: 61 });
  await screenshots(page, 'storage-tools');
  // In a short window, the result would appear below the fold.
  await page.setViewportSize({ width: 640, height: 400 });
  await page.getByTestId('snapshot-start').press('Enter');
  await expect(page.getByTestId('snapshot-sum')).toBeInViewport({ ratio: 1 });
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.getByTestId('storage-hashes').scrollIntoViewIfNeeded();
  await screenshots(page, 'storage-upkeep');
}

/** Checks that the revisions to remove are counted before compaction and gone after it. */
async function compactTo(page: Page, nodes: string[]): Promise<void> {
  await page.getByRole('button', { name: /^Compact/ }).click();
  await page.getByRole('radio', { name: 'To a time' }).click();
  await page.getByTestId('compact-time').fill('1d');
  await expectAccessible(page, 'compact-dialog');
  await expect(page.getByTestId('compact-problem')).toContainText('is unknown');
  await page.getByTestId('compact-time').fill('nonsense');
  await expect(page.getByTestId('compact-problem')).toContainText('13:05');
  await page.getByTestId('compact-time').fill('0s');
  // 60 writes of 40 keys.
  await expect(page.getByTestId('compact-effect')).toContainText('at least 20 are removed');
  await expect(page.getByTestId('compact-effect')).toContainText('40 keys');
  await screenshots(page, 'storage-compact');
  await page.getByTestId('compact-submit').click();
  await expect(page.getByTestId('storage-compacted')).toContainText('61');
  expect(etcdctl(nodes, 'get', '/config/0', '--rev=60').stderr).toContain('compacted');
}

/** Opens the command of a step or dialog, checks it, and closes it again. */
async function expectCommand(within: Locator, text: string): Promise<void> {
  await expect(within.getByTestId('command')).toBeHidden();
  await within.getByTestId('command-show').click();
  await expect(within.getByTestId('command')).toContainText(text);
  await within.page().keyboard.press('Escape');
}

/** Checks that a corrupt snapshot is rejected, and that an intact one restores to a cluster with all its data. */
async function restore(page: Page, file: string): Promise<void> {
  const damaged = `${file}.damaged`;
  const bytes = readFileSync(file);
  bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 1;
  writeFileSync(damaged, bytes);
  await page.getByTestId('restore-open').click();
  await page.getByTestId('restore-file').fill(damaged);
  await page.getByRole('radio', { name: '1 node' }).click();
  await expectAccessible(page, 'restore-dialog');
  await page.getByTestId('restore-submit').click();
  await expect(page.getByTestId('restore-error')).toContainText('checksum');
  await screenshots(page, 'storage-restore');
  await page.getByTestId('restore-file').fill(file);
  await page.getByTestId('restore-submit').click();
  await expect(page.getByTestId('restore-dialog')).toBeHidden();
  await healthy(page);
  await expect(page.getByTestId('storage-revision')).toContainText('61');
  await expect(page.getByTestId('storage-view')).toContainText('40');
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/config/deep/');
  await expect(page.getByTestId('key-row').filter({ hasText: '/config/deep/9' })).toHaveCount(1);
}

test.describe('the Storage view', () => {
  test(
    'measures usage, compares hashes, saves a snapshot, compacts to a time and restores',
    ownApp,
    async ({ page, target: { nodes, client } }, info) => {
      test.skip(!has('etcdctl'), 'etcdctl was not found');
      await fill(client);
      const file = info.outputPath('saved.db');
      await useTools(page, nodes.length, file);
      await compactTo(page, nodes);
      await restore(page, file);
    },
  );
});

test('the Storage view compacts to a revision and defragments every member', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, target: { nodes, client } }) => {
  test.skip(!has('etcdctl'), 'etcdctl was not found');
  for (let i = 0; i < 20; i++) await client.put('/same', `v${i}`);
  await goTo(page, 'storage');
  await expect(page.getByTestId('storage-revision')).toContainText('21');
  await page.getByRole('button', { name: /^Compact/ }).click();
  await page.getByTestId('compact-revision').fill('15');
  await page.getByTestId('compact-submit').click();
  await expect(page.getByTestId('compact-dialog')).toBeHidden();
  await expect(page.getByTestId('storage-compacted')).toContainText('15');
  expect(etcdctl(nodes, 'get', '/same', '--rev=10').stderr).toContain('compacted');
  await screenshots(page, 'storage');
  await page.getByRole('button', { name: /^Defragment/ }).click();
  await expectAccessible(page, 'defrag-dialog');
  await page.getByTestId('defrag-start').click();
  await expect(page.locator('[data-testid="defrag-row"][data-state="done"]')).toHaveCount(3);
});

/** Puts until the quota is reached. */
async function fillUp(client: TestClient, keyOf = (_: number) => '/blob'): Promise<void> {
  const value = 'x'.repeat(1024 * 1024);
  const puts = async () => {
    for (let i = 0; i < 40; i++) await client.put(keyOf(i), value);
  };
  await expect(puts()).rejects.toThrow(/space exceeded/);
}

/** Recovers from NOSPACE by following the view's steps. */
async function leadOut(page: Page, culprit: string, reclaims: string): Promise<void> {
  await goTo(page, 'storage');
  await expect(page.getByTestId('alarm-nospace')).toBeVisible();
  const step = (id: string) => page.getByTestId(`recovery-${id}`);
  await expect(step('findUsage')).toContainText(/A scan reads \d+ keys? and/);
  await screenshots(page, 'storage-alarm');
  await page.getByTestId('recovery-scan').click();
  await expect(page.getByTestId('recovery-culprits').getByRole('button').first()).toHaveText(
    culprit,
  );
  await expect(page.getByTestId('space-outlook')).toHaveAttribute('data-futile', 'false');
  await expect(step('compact')).toHaveAttribute('data-state', 'next');
  expect(await stumbles(page, '[data-testid=storage-view]')).toEqual([]);
  await expectCommand(step('compact'), 'etcdctl');
  await screenshots(page, 'storage-full');
  await step('compact')
    .getByRole('button', { name: /^Choose/ })
    .click();
  await expectCommand(page.getByTestId('compact-dialog'), '--physical');
  await page.getByTestId('compact-submit').click();
  await expect(step('defragment')).toHaveAttribute('data-state', 'next');
  await expectCommand(step('defragment'), 'defrag');
  await step('defragment')
    .getByRole('button', { name: /^Defragment/ })
    .click();
  await expect(page.getByTestId('defrag-gives')).toContainText(reclaims);
  await screenshots(page, 'storage-defrag');
  await page.getByTestId('defrag-start').click();
  await expect(page.locator('[data-testid="defrag-row"][data-state="done"]')).toHaveCount(1);
  await page.getByTestId('defrag-dialog').getByRole('button', { name: 'Close' }).click();
  await expect(step('disarm')).toHaveAttribute('data-state', 'next');
  await expectCommand(step('disarm'), 'alarm disarm');
  await expect(page.getByTestId('storage-view')).not.toContainText('not reported since');
  await expect(step('disarm').getByRole('button', { name: /^Disarm/ })).toBeInViewport();
  await step('disarm')
    .getByRole('button', { name: /^Disarm/ })
    .click();
  await expect(page.getByTestId('alarm-nospace')).toBeHidden();
  await healthy(page);
}

test('guides a full local cluster through NOSPACE recovery', inFull, async ({ page }) => {
  await page.getByTestId('add-cluster').click();
  await page.getByTestId('local-name').fill('tiny');
  await page.getByTestId('local-nodes').getByText('1', { exact: true }).click();
  await page.getByTestId('local-more').click();
  await page.getByTestId('local-quota').fill('0.02');
  await page.getByTestId('local-start').click();
  await healthy(page);
  const client = new TestClient(`http://${(await endpoints(page))[0]}`);
  await fillUp(client);
  await healthy(page, 'degraded');
  await page.getByTestId('step-openStorage').first().click();
  await leadOut(page, '/blob', 'About');

  // Current values fill the database, so only a larger quota helps.
  await fillUp(client, (i) => `/files/${i}`);
  await page.getByTestId('recovery-scan').click();
  await expect(page.getByTestId('space-outlook')).toContainText('Compaction will not help');
  await screenshots(page, 'storage-futile');
  await page.getByTestId('space-raise').click();
  await page.getByTestId('quota-mib').fill('1');
  await expect(page.getByTestId('quota-submit')).toBeDisabled();
  await page.getByTestId('quota-mib').fill('64');
  await expectAccessible(page, 'quota-dialog');
  await page.getByTestId('quota-submit').click();
  await expect(page.getByTestId('quota-dialog')).toBeHidden({ timeout: 60_000 });
  await page.getByRole('button', { name: 'Disarm' }).click();
  await healthy(page);
  for (let i = 0; i < 8; i++) await client.put('/blob', 'x'.repeat(1024 * 1024));
  client.close();
});

test('auto-compaction is applied to a running cluster node by node, and is saved', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, dataDir }) => {
  await goTo(page, 'storage');
  const shown = page.getByTestId('auto-compaction');
  await expect(shown).toContainText('Off');
  await page.getByTestId('auto-change').click();
  await page.getByTestId('auto-dialog').getByRole('radio', { name: 'By revisions' }).click();
  await expectAccessible(page, 'auto-dialog');
  await page.getByTestId('auto-retention').fill('many');
  await expect(page.getByTestId('auto-problem')).toBeVisible();
  await expect(page.getByTestId('auto-submit')).toBeDisabled();
  await page.getByTestId('auto-retention').fill('5000');
  await expect(page.getByTestId('auto-nodes')).toContainText('the leader last');
  await screenshots(page, 'storage-auto');
  // All three nodes may finish between two polls of `expect`.
  const told = await page.getByTestId('auto-dialog').evaluateHandle((dialog) => {
    const texts: string[] = [];
    const note = () => texts.push(dialog.textContent ?? '');
    new MutationObserver(note).observe(dialog, {
      subtree: true,
      childList: true,
      characterData: true,
    });
    return texts;
  });
  await page.getByTestId('auto-submit').click();
  await expect(page.getByTestId('auto-dialog')).toBeHidden({ timeout: 90_000 });
  const texts = await told.jsonValue();
  const named = texts.flatMap((text) => /(?<=Restarting )n\d/.exec(text) ?? []);
  expect([...new Set(named)].sort()).toEqual(['n1', 'n2', 'n3']);
  // By then, closing the dialog cancels nothing.
  expect(texts.find((text) => text.includes('node 2 of 3'))).toMatch(/of 3\.\s*Close/);
  await expect(shown).toContainText('keeps 5000 revisions');
  const file = join(dataDir, 'clusters', 'dev', 'cluster.json');
  const { autoCompaction, nodes } = JSON.parse(readFileSync(file, 'utf8'));
  expect(autoCompaction).toEqual({ mode: 'revision', retention: '5000' });
  // Each process has the flag.
  for (const { name } of nodes) {
    const pidFile = readFileSync(
      join(dataDir, 'clusters', 'dev', 'nodes', name, 'node.pid'),
      'utf8',
    );
    expect(pidFile).toContain('"--auto-compaction-retention","5000"');
  }
  await healthy(page);
});

test.describe('a remote etcd that is full', inFull, () => {
  test.skip(!hasEtcd, 'etcd is not installed');
  const quotaBytes = 16 * 1024 * 1024;
  let etcd: TestMember;
  test.beforeAll(async () => {
    etcd = await startMember('etcd', quotaFlags(quotaBytes));
  });
  test.afterAll(() => etcd.dispose());

  test('recovers from NOSPACE step by step, with a command for each step', async ({ page }) => {
    const client = new TestClient(`http://${etcd.address}`);
    await fillLikeKubernetes(client, quotaBytes);
    await addRemote(page, etcd.address, 'full', 'degraded');
    await expect(page.getByTestId('cluster-health')).toContainText('Database is nearly full');
    await expect(page.getByTestId('nav-storage')).toContainText(/\d+%/);
    await expect(page.getByTestId('sidebar-full')).toHaveAccessibleName(/nearly full/);
    await expect(page.getByTestId('findings')).toContainText('Database is nearly full');
    await screenshots(page, 'storage-warning');
    await page.getByTestId('step-openStorage').click();
    await page.getByTestId('space-start').click();
    const tiles = page.getByTestId('space-tile');
    await expect(tiles.first()).toHaveAttribute('data-key', '/registry/configmaps/');
    await screenshots(page, 'storage-usage');
    await tiles.first().press('ArrowRight');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('space-row').first()).toHaveAttribute('data-key', RUNAWAY_KEY);
    await page.getByTestId('space-row').first().getByRole('button').click();
    await expect(page.getByTestId('key-value')).toBeVisible();

    // etcd's file grows in uneven steps, so it may have no space left for the first large put. Without any write, the scan
    // would still be current, and the view would not offer another.
    await client.put(RUNAWAY_KEY, 'changed after the scan');
    await fillUp(client, () => RUNAWAY_KEY);
    await leadOut(page, RUNAWAY_KEY, 'Unknown');
    await screenshots(page, 'storage-recovered');
    await client.put('/blob', 'again');
    client.close();
  });
});

test.describe('a remote etcd whose members have different quotas', inFull, () => {
  test.skip(!hasEtcd, 'etcd is not installed');
  let etcd: TestCluster;
  test.beforeEach(async () => {
    etcd = await TestCluster.prepare({ engine: 'etcd', count: 3 });
    etcd.at(2).setFlag('quota-backend-bytes', String(16 * 1024 * 1024));
    await etcd.start();
  });
  test.afterEach(() => etcd.dispose());

  test('shows the usage of the member with the smallest quota', async ({ page }) => {
    await addRemote(page, etcd.endpoints.join(','));
    await goTo(page, 'storage');
    await expect(page.getByTestId('storage-quota')).toContainText(/of 16(\.0)? MiB on m2/);
    await expect(page.getByTestId('storage-left')).toContainText(/1[56]\.?\d* MiB/);
    await screenshots(page, 'storage-mixed');
    await fillUp(etcd.at(2).client);
    await expect(page.getByTestId('storage-say')).toContainText('Database full');
    await expect(page.getByTestId('storage-left')).toContainText(
      'none until the alarm is disarmed',
    );
    await screenshots(page, 'storage-mixed-full');
  });

  test('defragments without a spare member only after the user accepts the outage', async ({
    page,
  }) => {
    await addRemote(
      page,
      etcd.endpoints.join(','),
      'production-eu-central-1-control-plane-etcd-main',
    );
    await goTo(page, 'storage');
    const [follower] = etcd.others(await etcd.leader()) as [TestMember];
    await follower.kill();
    await expect(page.getByTestId('storage-unreachable')).toBeVisible();
    await page.getByRole('button', { name: 'Defragment…' }).click();
    await expect(page.getByTestId('defrag-no-quorum')).toContainText(
      `${follower.name} makes no progress`,
    );
    await expect(page.getByTestId('defrag-start')).toBeDisabled();
    await expectAccessible(page, 'defrag-dialog');
    await screenshots(page, 'storage-defrag-no-quorum');
    await page.getByTestId('defrag-insist').check();
    await page.getByTestId('defrag-start').click();
    await expect(page.locator('[data-testid="defrag-row"][data-state="done"]')).toHaveCount(2);
  });
});
