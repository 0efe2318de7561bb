import type { Locator, Page } from '@playwright/test';
import type { CallInput } from '#contract/calls.ts';
import { connectToApp } from '#hosts/control/client.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl, startMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { stumbles } from '../a11y.ts';
import {
  addRemote,
  copied,
  expect,
  goTo,
  healthy,
  ownApp,
  screenshots,
  test,
  withNode,
} from '../fixtures.ts';
import { holdBack } from '../holds.ts';

const finding = (page: Page, id: string): Locator =>
  page.locator(`[data-testid="finding"][data-id="${id}"]`);
const links = (page: Page, kind: string): Locator =>
  page.locator(`[data-testid="link"][data-kind="${kind}"]`);

async function inject(dataDir: string, nodes: CallInput<'faults.set'>['nodes']): Promise<void> {
  const client = await connectToApp(dataDir);
  if (client === null) throw new Error('the app is not running');
  await client.call('faults.set', { clusterId: 'dev', nodes }).finally(() => client.close());
}

/** Returns the names of the two followers. */
async function followers(page: Page): Promise<[string, string]> {
  const rows = page.locator('[data-testid^="node-"][data-role="follower"]');
  await expect(rows).toHaveCount(2);
  const nameOf = async (row: Locator): Promise<string> =>
    `${await row.getAttribute('data-testid')}`.replace('node-', '');
  return [await nameOf(rows.first()), await nameOf(rows.last())];
}

test(
  'the members route shows the overview, which counts and lists its checks',
  inFull,
  async ({ page }) => {
    await goTo(page, 'keys');
    await page.evaluate("location.hash = '#/c/dev/members'");
    await expect(page.getByTestId('nav-overview')).toHaveAttribute('aria-current', 'page');
    await expect(page.getByTestId('member-add')).toBeEnabled();
    await expect(page.getByTestId('overview-sentence')).toContainText(
      /^\s*Healthy\.\s+3 of 3 members examined\./,
    );
    await expect(page.getByTestId('findings')).toHaveCount(0);
    await expect(page.getByTestId('checks-toggle')).toHaveText(
      /Checks\s+\d+ passed, .*\d+ skipped/,
    );
    await expect(links(page, 'live')).toHaveCount(2);
    await page.getByTestId('checks-toggle').click();
    await expect(page.getByTestId('check-no-quorum')).toContainText('Passed');
    await expect(page.getByTestId('check-certificate-expiry')).toContainText(
      /Skipped.*does not use TLS/s,
    );
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'overview-checks');
  },
);

test(
  'reports an isolated node and its cut links, copies a report, and warns before stopping another node',
  inFull,
  async ({ page, dataDir }) => {
    await goTo(page, 'overview');
    const [node, other] = await followers(page);
    const peers = ['n1', 'n2', 'n3'].filter((name) => name !== node);
    await inject(dataDir, [
      { node, links: peers.map((peer) => ({ peer, cutOutgoing: true, cutIncoming: true })) },
    ]);
    await expect(finding(page, 'member-isolated').getByTestId('finding-members')).toHaveText(node, {
      timeout: 30_000,
    });
    await expect(page.getByTestId('overview-sentence')).toContainText(/problems? needs? attention/);
    await expect(page.getByTestId('view-overview').getByText('Member is isolated')).toHaveCount(1);
    await expect(page.getByTestId('view-overview')).not.toContainText(
      /Healthy|Start the stopped members/,
    );
    await expect(page.getByTestId(`node-${node}`)).toContainText('No progress');
    await expect(links(page, 'cut')).toHaveCount(2);
    await expect(links(page, 'live')).toHaveCount(1);
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'overview-isolated');

    await page.getByTestId('overview-more').click();
    await page.getByTestId('menu-report').click();
    await expect(page.getByTestId('toast')).toContainText('Copied');
    expect(await copied(page)).toMatch(
      new RegExp(`^### .*\`member-isolated\`\\)\n\n- Evidence: ${node}: `, 'm'),
    );

    await withNode(page, other, 'stop');
    await expect(page.getByTestId('confirm')).toContainText(`${node} makes no progress`);
    await page.keyboard.press('Escape');
    await page.getByTestId('title-heal').click();
    await healthy(page);
    await expect(page.getByTestId('finding')).toHaveCount(0);
  },
);

test('reports and plots a slow disk without showing quorum recovery steps', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, dataDir, target: { client } }) => {
  const [node] = await followers(page);
  await inject(dataDir, [{ node, links: [], disk: { syncDelayMs: 300 } }]);
  await expect(page.getByTestId('topology')).toContainText('disk +300 ms');
  await page.getByTestId('plots-toggle').click();
  const afterWrite = async (shown: Locator): Promise<string> => {
    await client.put('/slow', 'x');
    return (await shown.allTextContents()).join();
  };
  const patiently = { timeout: 40_000, intervals: [200] };
  await expect
    .poll(() => afterWrite(finding(page, 'slow-disk')), patiently)
    .toMatch(/3\d\d ms.*100 ms/s);
  await expect
    .poll(() => afterWrite(page.getByTestId('plot-walSyncMs')), patiently)
    .toMatch(/3\d\d ms, others/);
  await expect(page.getByTestId('figure-logSync')).toContainText(/3\d\d\s+ms/);
  await expect(page.getByTestId('plots-members').getByRole('button', { pressed: true })).toHaveText(
    node,
  );
  await expect(page.getByTestId('quorum-help')).toHaveCount(0);
  const colors = (shown: Locator, property: 'color' | 'stroke') =>
    shown.evaluateAll((all, name) => all.map((one) => getComputedStyle(one)[name]), property);
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme);
    const legend = new Set(await colors(page.getByTestId('plots-members').locator('i'), 'color'));
    expect(legend.size).toBe(3);
    const lines = page.getByTestId('plot-walSyncMs').locator('.line');
    expect(new Set(await colors(lines, 'stroke'))).toEqual(legend);
  }
  await expect(page.getByTestId('cluster-latency')).toHaveText(/^Latency \d/);
  await screenshots(page, 'overview-slow-disk');
});

test("running all checks also compares the members' data", {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  const release = await holdBack(page, 'diagnosis.run');
  await page.reload();
  await goTo(page, 'overview');
  await page.getByTestId('checks-toggle').click();
  await expect(page.getByTestId('checks-compare')).toBeVisible();
  // A run from the menu opens the folded section, which shows its progress.
  await page.getByTestId('checks-toggle').click();
  await page.getByTestId('overview-more').click();
  await page.getByTestId('menu-checks').click();
  await expect(page.getByTestId('checks-progress')).toContainText('Sampling');
  release();
  await expect(page.getByTestId('checks-progress')).toContainText('Last full run', {
    timeout: 30_000,
  });
  await expect(page.getByTestId('check-diverged')).toHaveAttribute('data-result', 'passed');
  await expect(page.getByTestId('checks-compare')).toBeHidden();
});

test(
  'plans to start a learner that never started, which the user can still remove',
  inFull,
  async ({ page }) => {
    test.skip(!hasEtcd, 'etcd is not installed');
    const etcd = await startMember('etcd');
    try {
      await addRemote(page, etcd.address);
      const added = etcdctl(
        [etcd.address],
        'member',
        'add',
        'x',
        '--learner',
        '--peer-urls=unix://never-started:1',
      );
      expect(added.code).toBe(0);
      await expect(finding(page, 'member-unstarted')).toBeVisible({ timeout: 30_000 });
      await expect(page.getByTestId('nodes')).toContainText('Not started');
      await page.getByTestId('plan-deployment').selectOption('kubeadm');
      await expect(page.getByTestId('plan')).toContainText('/etc/kubernetes/manifests');
      await screenshots(page, 'overview-unstarted');
      await expect(page.getByTestId('plan').getByRole('button', { name: /^Remove/ })).toBeHidden();
      const learner = page.getByTestId('nodes').getByRole('row').filter({ hasText: 'Not started' });
      await learner.getByTestId(/^node-menu-/).click();
      await page
        .getByTestId('node-menu')
        .getByRole('menuitem', { name: /^Remove/ })
        .click();
      await page.getByTestId('member-submit').click();
      await healthy(page);
      await expect(page.getByTestId('member-state')).toHaveCount(1);
    } finally {
      await etcd.dispose();
    }
  },
);
