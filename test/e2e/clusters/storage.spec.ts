import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { hasEtcd, hasOldEtcd } from '#remote/testing/etcd.ts';
import { TestClient } from '../../support/client.ts';
import { etcdctl, startMember, TestCluster, type TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import {
  addRemote,
  endpoints,
  expect,
  goTo,
  healthy,
  ownApp,
  runCode,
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

/** Runs an action of the header's menu. */
async function choose(page: Page, action: string): Promise<void> {
  await page.getByTestId('storage-more').click();
  await page.getByTestId(`menu-${action}`).click();
}

async function showTab(page: Page, name: 'Members' | 'Revisions' | 'Prefixes'): Promise<void> {
  await page.getByRole('radio', { name }).click();
}

/** Uses the view's tools to measure, count, compare and save the displayed cluster. */
async function useTools(page: Page, members: number, file: string): Promise<void> {
  await goTo(page, 'storage');
  await expect(page.getByTestId('storage-say')).toHaveText(/being measured|is within its quota/);
  await expect(page.getByTestId('storage-forecast')).toContainText(
    /Needs up to a minute|Not growing|at least/,
  );
  await expect(page.getByTestId('storage-compaction')).toContainText('Never');
  await showTab(page, 'Members');
  await expect(page.getByTestId('storage-member')).toHaveCount(members);
  await showTab(page, 'Revisions');
  await expect(page.getByTestId('storage-revision')).toContainText('61');

  // A small database is scanned without a click.
  await expect(page.getByTestId('space-key').first()).toHaveAttribute('data-key', '/config/0');
  await showTab(page, 'Prefixes');
  const rows = page.getByTestId('space-row');
  await expect(rows).toHaveCount(2);
  await expect(rows.first()).toContainText('/registry/');
  await rows.filter({ hasText: '/config/' }).getByRole('button').click();
  await expect(rows.first()).toHaveAttribute('data-key', '/config/deep/');
  await page.getByRole('button', { name: 'Show top 11' }).click();
  await expect(rows).toHaveCount(11);
  await page.getByTestId('space-trail').getByRole('button').first().click();
  await expect(rows).toHaveCount(2);

  await choose(page, 'hashes');
  await page.getByTestId('hashes-start').click();
  await expect(page.getByTestId('hashes-verdict')).toHaveAttribute(
    'data-verdict',
    members > 1 ? 'equal' : 'unknown',
  );
  await expect(page.getByTestId('hashes-row')).toHaveCount(members);
  await expectAccessible(page, 'hashes-dialog');
  await page.keyboard.press('Escape');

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
  await page.setViewportSize({ width: 640, height: 400 });
  await expect(page.getByTestId('snapshot-sum')).toBeInViewport({ ratio: 1 });
  await page.setViewportSize({ width: 1280, height: 800 });
}

/** Checks that the revisions to remove are counted before compaction and gone after it. */
async function compactTo(page: Page, nodes: string[]): Promise<void> {
  await choose(page, 'compact');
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
  await expect(page.getByTestId('storage-compaction')).toContainText('Just now');
  expect(etcdctl(nodes, 'get', '/config/0', '--rev=60').stderr).toContain('compacted');
}

/** Opens the command of a dialog, checks it, and closes it again. */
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
  await page.getByTestId('menu-restore-new').click();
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
  await showTab(page, 'Revisions');
  await expect(page.getByTestId('storage-revision')).toContainText('61');
  await expect(page.getByTestId('storage-keys')).toContainText('40');
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/config/deep/');
  await expect(page.getByTestId('key-row').filter({ hasText: '/config/deep/9' })).toHaveCount(1);
}

test.describe('the Storage view', () => {
  test(
    'measures usage, compares hashes, saves a snapshot, compacts to a time and restores',
    ownApp,
    async ({ page, target: { nodes, client } }, info) => {
      test.skip(!hasOldEtcd, 'etcdctl 3.4 or 3.5 was not found');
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
  await showTab(page, 'Revisions');
  await expect(page.getByTestId('storage-revision')).toContainText('21');
  await choose(page, 'compact');
  await page.getByTestId('compact-revision').fill('15');
  await page.getByTestId('compact-submit').click();
  await expect(page.getByTestId('compact-dialog')).toBeHidden();
  await expect(page.getByTestId('storage-compacted')).toContainText('15');
  expect(etcdctl(nodes, 'get', '/same', '--rev=10').stderr).toContain('compacted');
  await screenshots(page, 'storage');
  await choose(page, 'defragment');
  await expectCommand(page.getByTestId('defrag-dialog'), 'defrag');
  await expectAccessible(page, 'defrag-dialog');
  await page.getByTestId('defrag-start').click();
  await expect(page.locator('[data-testid="defrag-row"][data-state="done"]')).toHaveCount(3);
});

test('both commands of the Reclaim dialog keep the chosen revisions', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, target: { nodes, client } }) => {
  await goTo(page, 'storage');
  await showTab(page, 'Revisions');
  for (const [round, language] of (['etcdctl', 'raftdeck'] as const).entries()) {
    for (let i = 0; i < 10; i++) await client.put('/same', `v${i}`);
    const revision = 11 + 10 * round;
    await expect(page.getByTestId('storage-revision')).toHaveText(`${revision}`);
    await page.getByTestId('storage-reclaim').click();
    await page.getByTestId('reclaim-keep').fill('3');
    const output = await runCode(page, 'reclaim-code', language);
    expect(output.match(/defragment/gi)).toHaveLength(nodes.length);
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('storage-compacted')).toHaveText(`${revision - 3}`);
  }
});

/** Puts until the quota is reached. */
async function fillUp(client: TestClient, keyOf = (_: number) => '/blob'): Promise<void> {
  const value = 'x'.repeat(1024 * 1024);
  const puts = async () => {
    for (let i = 0; i < 40; i++) await client.put(keyOf(i), value);
  };
  await expect(puts()).rejects.toThrow(/space exceeded/);
}

/** Recovers from NOSPACE with the Reclaim dialog. */
async function reclaim(page: Page, culprit: string): Promise<void> {
  await goTo(page, 'storage');
  await expect(page.getByTestId('alarm-nospace')).toContainText('Puts and lease grants');
  await expect(page.getByTestId('plan')).toContainText(/defragment one member at a time/i);
  await expect(page.getByTestId('space-key').first()).toHaveAttribute('data-key', culprit);
  await expect(page.getByTestId('storage-reclaim')).toHaveText(/Reclaim [\d.]+ MiB/);
  expect(await stumbles(page, '[data-testid=storage-view]')).toEqual([]);
  await screenshots(page, 'storage-full');
  await page.getByTestId('storage-reclaim').click();
  await expect(page.getByTestId('reclaim-culprits')).toContainText(culprit);
  await expectAccessible(page, 'reclaim-dialog');
  await screenshots(page, 'storage-reclaim');
  const submit = page.getByTestId('reclaim-submit');
  await expect(submit).toHaveText(/Delete \d+ revisions, defragment 1 member/);
  await submit.click();
  await expect(page.getByTestId('reclaim-result')).toContainText(
    /shrank.*Writes are accepted again/,
  );
  await expect(page.getByTestId('reclaim-dialog').locator('[data-state=done]')).toHaveCount(3);
  await page.getByTestId('reclaim-close').click();
  await expect(page.getByTestId('alarm-nospace')).toBeHidden();
  // The treemap follows without a click.
  await expect(page.getByTestId('space-history')).toHaveAttribute('data-bytes', '0');
  await healthy(page);
}

test(
  'recovers a full local cluster by reclaiming, or else with a larger quota',
  inFull,
  async ({ page }) => {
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
    await reclaim(page, '/blob');

    // Current values fill the database, so only a larger quota helps.
    await fillUp(client, (i) => `/files/${i}`);
    await expect(page.getByTestId('space-outlook')).toContainText('Reclaiming will not help');
    await screenshots(page, 'storage-futile');
    await page.getByTestId('space-raise').click();
    await page.getByTestId('quota-mib').fill('1');
    await expect(page.getByTestId('quota-submit')).toBeDisabled();
    await page.getByTestId('quota-mib').fill('64');
    await expectAccessible(page, 'quota-dialog');
    await page.getByTestId('quota-submit').click();
    await expect(page.getByTestId('quota-dialog')).toBeHidden({ timeout: 60_000 });
    await page.getByTestId('alarm-disarm').click();
    await healthy(page);
    for (let i = 0; i < 8; i++) await client.put('/blob', 'x'.repeat(1024 * 1024));
    client.close();
  },
);

test('auto-compaction is applied to a running cluster node by node, and is saved', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, dataDir }) => {
  await goTo(page, 'storage');
  await showTab(page, 'Revisions');
  const shown = page.getByTestId('auto-compaction');
  await expect(shown).toContainText('Off');
  await choose(page, 'auto');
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

  test('shows what fills it, and recovers from NOSPACE', async ({ page }) => {
    const client = new TestClient(`http://${etcd.address}`);
    await fillLikeKubernetes(client, quotaBytes);
    await addRemote(page, etcd.address, 'full', 'degraded');
    await expect(page.getByTestId('cluster-health')).toContainText('Database is nearly full');
    await expect(page.getByTestId('nav-storage')).toContainText(/\d+%/);
    await expect(page.getByTestId('sidebar-full')).toHaveAccessibleName(/nearly full/);
    await expect(page.getByTestId('findings')).toContainText('Database is nearly full');
    await screenshots(page, 'storage-warning');
    await page.getByTestId('step-openStorage').first().click();
    const tiles = page.getByTestId('space-tile');
    await expect(tiles.first()).toHaveAttribute('data-key', '/registry/configmaps/');
    await screenshots(page, 'storage-usage');
    await tiles.first().press('ArrowRight');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('space-trail')).toContainText('monitoring/');
    await expect(page.getByTestId('space-key').first()).toHaveAttribute('data-key', RUNAWAY_KEY);
    await page.getByTestId('space-key').first().getByRole('button').click();
    await expect(page.getByTestId('key-value')).toBeVisible();

    await fillUp(client, () => RUNAWAY_KEY);
    await reclaim(page, RUNAWAY_KEY);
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
    await expect(page.getByTestId('storage-quota')).toContainText(/of 16 MiB.*On m2/);
    await showTab(page, 'Members');
    await expect(page.getByTestId('storage-member')).toContainText([
      /2.00 GiB/,
      /2.00 GiB/,
      /of 16 MiB/,
    ]);
    await screenshots(page, 'storage-mixed');
    await fillUp(etcd.at(2).client);
    await expect(page.getByTestId('storage-say')).toContainText('The database is full');
    await expect(page.getByTestId('storage-forecast')).toContainText(
      'No writes until the alarm is disarmed',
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
    await showTab(page, 'Members');
    await expect(page.getByTestId('storage-unreachable')).toBeVisible();
    await choose(page, 'defragment');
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
