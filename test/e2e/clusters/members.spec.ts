import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { freePorts } from '#base/testing/free-ports.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl, TestCluster, type TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import { addRemote, expect, goTo, ownApp, screenshots, test, withNode } from '../fixtures.ts';

const row = (page: Page, name: string): Locator => page.getByTestId(`node-${name}`);

async function act(page: Page, name: string, item: RegExp): Promise<void> {
  await page.getByTestId(`node-menu-${name}`).click();
  await page.getByTestId('node-menu').getByRole('menuitem', { name: item }).click();
}

/** Submits the dialog, which waits until the cluster is ready. An error in the dialog fails the test. */
async function submit(page: Page): Promise<void> {
  await page.getByTestId('member-submit').click();
  const problem = page.getByTestId('member-error');
  const outcome = async () => {
    if (await problem.isVisible()) return problem.textContent();
    return (await page.getByTestId('member-dialog').isVisible()) ? 'open' : 'closed';
  };
  await expect.poll(outcome, { timeout: 90_000 }).not.toBe('open');
  expect(await outcome()).toBe('closed');
}

/** Lists the members with etcdctl, as a map from name to whether the member is a learner. */
function members(endpoint: string): Record<string, boolean> {
  const { stdout } = etcdctl([endpoint], 'member', 'list', '-w', 'json');
  const list = JSON.parse(stdout) as { members: { name?: string; isLearner?: boolean }[] };
  return Object.fromEntries(list.members.map((m) => [m.name ?? '', m.isLearner ?? false]));
}

/** The cluster refuses until the learner has caught up, and the dialog waits for it. */
async function promote(page: Page, name: string): Promise<void> {
  await act(page, name, /Promote/);
  await expect(page.getByTestId('quorum-effect')).toContainText('3 → 4');
  await submit(page);
  await expect(row(page, name)).toHaveAttribute('data-learner', 'false');
}

test('a local cluster adds a learner, promotes it, makes it leader and removes a member', {
  tag: [inFull.tag, ownApp.tag],
}, async ({
  page,
  dataDir,
  target: {
    nodes: [endpoint = ''],
  },
}) => {
  test.skip(!has('etcdctl'), 'etcdctl was not found');
  await goTo(page, 'overview');
  await expect(page.getByTestId('members-sentence')).toContainText('A quorum needs 2 of 3 voters');
  await page.getByTestId('member-add').click();
  await expectAccessible(page, 'member-dialog');
  await expect(page.getByTestId('member-submit')).toBeEnabled();
  // The user need not wait. Click both buttons in one task, or the operation might finish in between.
  await page.getByTestId('member-dialog').evaluate((dialog) => {
    for (const button of ['[data-testid=member-submit]', 'footer [data-autofocus] button']) {
      dialog.querySelector<HTMLElement>(button)?.click();
    }
  });
  await expect(page.getByTestId('member-dialog')).toBeHidden();
  await expect(page.getByTestId('toast')).toContainText('The learner was added', {
    timeout: 60_000,
  });
  await expect(row(page, 'n4')).toHaveAttribute('data-role', 'learner');
  await expect.poll(() => members(endpoint)).toEqual({ n1: false, n2: false, n3: false, n4: true });
  await screenshots(page, 'members-learner');
  await promote(page, 'n4');
  await expect.poll(() => members(endpoint)).toMatchObject({ n4: false });

  await act(page, 'n4', /Make leader/);
  await submit(page);
  await expect(row(page, 'n4')).toHaveAttribute('data-role', 'leader');

  const cluster = join(dataDir, 'clusters', 'dev');
  expect(existsSync(join(cluster, 'nodes', 'n3'))).toBe(true);
  await act(page, 'n3', /Remove/);
  await expect(page.getByTestId('quorum-effect')).toContainText('4 → 3');
  await screenshots(page, 'members-remove');
  await page.getByTestId('member-delete-data').click();
  await submit(page);
  await expect(row(page, 'n3')).toHaveCount(0);
  await expect.poll(() => members(endpoint)).toEqual({ n1: false, n2: false, n4: false });
  expect(existsSync(join(cluster, 'nodes', 'n3'))).toBe(false);
  const written = JSON.parse(readFileSync(join(cluster, 'cluster.json'), 'utf8'));
  expect(written.nodes.map((node: { name: string }) => node.name)).toEqual(['n1', 'n2', 'n4']);

  await page.keyboard.press('Control+k');
  await page.getByRole('combobox').fill('>中文');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('members-sentence')).toContainText('3 个投票成员');
  await page.getByTestId('member-add').click();
  await screenshots(page, 'members-zh');
});

test(
  "a member's menu shows its ID and process, and returns the focus",
  inFull,
  async ({ page }) => {
    await goTo(page, 'overview');
    await act(page, 'n2', /Details/);
    const details = page.getByTestId('member-details');
    await expect(details).toContainText(/ID\s*[\da-f]{12,16}.*Process ID\s*\d+/s);
    expect(await stumbles(page, '[data-testid=member-details]')).toEqual([]);
    await page.keyboard.press('Escape');
    await expect(details).toHaveCount(0);
    await expect(page.getByTestId('node-menu-n2')).toBeFocused();
  },
);

test('a change that would lose quorum needs explicit confirmation', inFull, async ({ page }) => {
  await goTo(page, 'overview');
  await withNode(page, 'n3', 'kill');
  await expect(row(page, 'n3')).toHaveAttribute('data-role', 'down');
  await act(page, 'n2', /Remove/);
  await expect(page.getByTestId('member-refusal')).toContainText(
    /1 of 2 voters would work.*n3 makes no progress/,
  );
  await expect(page.getByTestId('member-submit')).toBeDisabled();
  await page.getByTestId('member-insist').click();
  await expect(page.getByTestId('member-submit')).toBeEnabled();
});

test(
  'a change that relies on an unverified member needs explicit confirmation',
  inFull,
  async ({ page }) => {
    test.skip(!hasEtcd, 'etcd is not installed');
    // Only one follower is reachable, as through a forwarded port.
    const nowhere = await freePorts(3);
    const advertise = (i: number): string => `http://127.0.0.1:${nowhere[i]}`;
    const etcd = await TestCluster.start({ engine: 'etcd', count: 3, advertise });
    try {
      const leader = await etcd.leader();
      const [reachable, hidden] = etcd.others(leader) as [TestMember, TestMember];
      await addRemote(page, reachable.address);
      await expect(page.getByTestId('member-add')).toBeEnabled();
      await act(page, leader.name, /Remove/);
      await expect(page.getByTestId('member-refusal')).toContainText(
        `the progress of ${hidden.name} is unknown`,
      );
      await expect(page.getByTestId('member-submit')).toBeDisabled();
      await screenshots(page, 'members-unverified');
      await page.getByTestId('member-insist').click();
      await submit(page);
      await expect
        .poll(() => Object.keys(members(reachable.address)).sort())
        .toEqual([reachable.name, hidden.name].sort());
      await expect(row(page, leader.name)).toHaveCount(0);
    } finally {
      await etcd.dispose();
    }
  },
);

test.describe('a remote etcd of three members', inFull, () => {
  test.skip(!hasEtcd, 'etcd is not installed');
  let etcd: TestCluster;
  let added: TestMember;
  test.beforeAll(async () => {
    etcd = await TestCluster.start({ engine: 'etcd', count: 3 });
    added = (await TestCluster.prepare({ engine: 'etcd' })).at(0);
  });
  test.afterAll(() => Promise.all([etcd.dispose(), added.dispose()]));

  test('adds and promotes a member, changes its peer URLs, transfers leadership and removes a member', async ({
    page,
  }) => {
    await addRemote(page, etcd.endpoints.join(','));
    await goTo(page, 'overview');
    await page.getByTestId('member-add').click();
    await page.getByTestId('member-name').fill('m3');
    await page.getByTestId('member-urls').fill(added.peerUrl);
    await page.getByTestId('member-start-command-show').click();
    await expect(page.getByTestId('member-start-command')).toContainText(`m3=${added.peerUrl}`);
    await screenshots(page, 'members-add-remote');
    await page.keyboard.press('Escape');
    await submit(page);
    await expect(page.getByTestId('member-start-line')).toContainText(`m3=${added.peerUrl}`);
    await expectAccessible(page, 'member-start-dialog');
    await page.getByTestId('member-start-close').click();
    await expect(page.getByTestId('member-state')).toHaveCount(4);
    const peers = [
      ...etcd.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`),
      `m3=${added.peerUrl}`,
    ];
    added.run(
      '--name=m3',
      `--initial-cluster=${peers}`,
      '--initial-cluster-state=existing',
      '--election-timeout=2000',
    );
    await expect(row(page, 'm3')).toHaveAttribute('data-role', 'learner', { timeout: 30_000 });
    await promote(page, 'm3');
    await expect.poll(() => members(etcd.at(0).address)).toMatchObject({ m3: false });
    await act(page, 'm3', /Change peer URLs/);
    await expect(page.getByTestId('member-submit')).toBeDisabled();
    await page.getByTestId('member-urls').fill(added.peerUrl.replace('127.0.0.1', 'localhost'));
    await submit(page);
    await act(page, 'm3', /Details/);
    await expect(page.getByTestId('member-details')).toContainText('http://localhost:');
    await page.keyboard.press('Escape');
    await expect(row(page, 'm3')).toHaveAttribute('data-role', 'follower');
    const leader = await page
      .locator('[data-testid^=node-][data-role=leader]')
      .getAttribute('data-testid');
    await act(page, leader?.replace('node-', '') ?? '', /Hand over leadership to m3/);
    await submit(page);
    await expect(row(page, 'm3')).toHaveAttribute('data-role', 'leader');
    await act(page, 'm0', /Remove/);
    await submit(page);
    expect(Object.keys(members(etcd.at(1).address)).sort()).toEqual(['m1', 'm2', 'm3']);
  });
});
