import type { Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl, TestCluster } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import {
  addRemote,
  endpoints,
  expect,
  goTo,
  ownApp,
  screenshots,
  test,
  withNode,
} from '../fixtures.ts';

test.use({ firstRun: true });

const members = (page: Page, role: string) =>
  page.locator(`[data-testid="raft-members"] [role="row"][data-role="${role}"]`);

async function leaderOf(page: Page): Promise<string> {
  await expect(members(page, 'leader')).toHaveCount(1);
  const id = await members(page, 'leader').getAttribute('data-testid');
  return (id ?? '').replace('raft-', '');
}

async function choose(page: Page, kind: string, node: string): Promise<void> {
  await page.getByTestId('fault-kind').selectOption(kind);
  await page.getByTestId('fault-node').selectOption(node);
}

test('the Raft view shows the members, the replication state of the followers, and events', async ({
  page,
}) => {
  await goTo(page, 'raft');
  const leader = await leaderOf(page);
  await expect(members(page, 'follower')).toHaveCount(2);
  await expect(page.getByTestId('raft-sentence')).toContainText(`${leader} is the leader`);
  // Heartbeat responses provide the round-trip time.
  await expect(page.getByTestId('raft-members').getByText(/\d+(\.\d+)? ms/)).toHaveCount(2);
  await members(page, 'follower').first().getByRole('button').click();
  await expect(page.getByTestId('member-details')).toContainText('replicate');
  await expect(page.getByTestId('raft-events')).toContainText('won the election of term');
  await screenshots(page, 'raft');
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox').fill('>中文');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('raft-timeline')).toContainText('时间线');
  await page.getByTestId('open-lab').click();
  await screenshots(page, 'raft-zh');
});

test(
  'an isolated leader is replaced, and rejoins as a follower when healed',
  inFull,
  async ({ page }) => {
    await goTo(page, 'raft');
    const leader = await leaderOf(page);
    await page.getByTestId('open-lab').click();
    await choose(page, 'isolate', leader);
    await expect(page.getByTestId('fault-consequence')).toContainText('elect a new leader');
    await page.getByTestId('fault-lab').getByRole('radio', { name: 'Until healed' }).click();
    await screenshots(page, 'raft-lab');
    await page.getByTestId('fault-inject').click();
    await expect(page.getByTestId('faults-active').locator('li')).toHaveCount(2);
    await expect(page.getByTestId(`raft-${leader}`)).not.toHaveAttribute('data-role', 'leader');
    const next = await leaderOf(page);
    expect(next).not.toBe(leader);
    await screenshots(page, 'raft-isolated');
    await page.getByTestId('fault-heal').click();
    await expect(page.getByTestId('faults-active')).toContainText('No active faults');
    await expect(page.getByTestId(`raft-${leader}`)).toHaveAttribute('data-role', 'follower');
    await expect(page.getByTestId('raft-sentence')).toContainText('All members report this leader');
  },
);

test('a killed leader is shown as crashed in the timeline, is replaced, and can be restarted', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  await goTo(page, 'raft');
  const leader = await leaderOf(page);
  await page.getByTestId(`raft-${leader}`).getByRole('button').click();
  await expect(page.getByTestId('member-details')).toContainText(/Snapshot at\s*\d+\s*WAL.*B in/);
  await page.getByTestId('open-lab').click();
  await choose(page, 'kill', leader);
  await expect(page.getByTestId('fault-consequence')).toContainText(
    'is killed immediately and its pending requests fail',
  );
  await page.getByTestId('fault-inject').click();
  const active = page.getByTestId('faults-active');
  await expect(active).toContainText(`${leader} is not running`);
  const lane = page.getByTestId(`lane-${leader}`);
  await expect(lane.locator('[data-mark="crash"]')).toHaveCount(1);
  await expect(page.getByTestId('raft-events')).toContainText('was killed');
  const next = await leaderOf(page);
  expect(next).not.toBe(leader);
  await expect(page.getByTestId(`lane-${next}`).locator('.leader')).not.toHaveCount(0);
  await screenshots(page, 'raft-killed');
  await active.getByTestId('fault-undo').click();
  await expect(active).toContainText('No active faults');
  await expect(page.getByTestId(`raft-${leader}`)).toHaveAttribute('data-role', 'follower');
});

test('stopping the leader is listed before the election, and both views report the same outage', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  await goTo(page, 'overview');
  const row = page.locator('[data-testid="nodes"] [role="row"][data-role="leader"]');
  await expect(row).toHaveCount(1);
  const leader = ((await row.getAttribute('data-testid')) ?? '').replace('node-', '');
  await withNode(page, leader, 'stop');
  await page.getByTestId('event-log-toggle').click();
  const events = page.getByTestId('events').getByRole('row');
  await expect(events.filter({ hasText: 'Stopped' })).toHaveCount(1);
  const won = events.filter({ hasText: /after [\d.]+ m?s without a leader/ });
  await expect(won).toHaveCount(1);
  const kinds = () => events.evaluateAll((all) => all.map((one) => one.getAttribute('data-kind')));
  // Events are listed newest first, so the election appears above the stop that caused it.
  await expect
    .poll(async () => (await kinds()).indexOf('stopped') - (await kinds()).indexOf('leader'))
    .toBeGreaterThan(0);
  // The polled duration is replaced when the winner reports its own times.
  let gap = '';
  await expect(async () => {
    await goTo(page, 'overview');
    [gap = 'no duration'] = /after .* without a leader/.exec(await won.innerText()) ?? [];
    await goTo(page, 'raft');
    await expect(page.getByTestId('raft-events')).toContainText(gap, { timeout: 5_000 });
  }).toPass({ timeout: 30_000 });
  await expect(page.getByTestId(`raft-${leader}`).getByTestId('raft-state')).toHaveText(
    'Not running',
  );
  // The history stays visible, although the restarted process has no record of it.
  await goTo(page, 'overview');
  await page.getByTestId(`start-${leader}`).click();
  await goTo(page, 'raft');
  await expect(page.getByTestId(`raft-${leader}`).getByTestId('raft-state')).toHaveText(
    'Following',
  );
  await expect(page.getByTestId(`lane-${leader}`).locator('.leader')).not.toHaveCount(0);
  await expect(page.getByTestId('raft-events')).toContainText(gap);
});

test('link and disk faults can be healed individually', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  await goTo(page, 'raft');
  const leader = await leaderOf(page);
  const [a, b] = ['n1', 'n2', 'n3'].filter((name) => name !== leader) as [string, string];
  await page.getByTestId('open-lab').click();
  await page.getByTestId('fault-lab').getByRole('radio', { name: 'Until healed' }).click();
  const active = page.getByTestId('faults-active');
  const faults = [
    ['cutBoth', `${a}–${b} link cut`],
    ['delay', `${a} and ${b}: 200 ms delay`],
    ['loss', `${a} and ${b}: 100 per 1,000 dropped`],
    ['slowDisk', `${a}: 200 ms sync delay`],
  ] as const;
  for (const [kind, text] of faults) {
    await choose(page, kind, a);
    if (kind !== 'slowDisk') await page.getByTestId('fault-peer').selectOption(b);
    await page.getByTestId('fault-inject').click();
    await expect(active).toContainText(text);
  }
  await screenshots(page, 'raft-faults');
  // The lab stays open, with its form.
  await goTo(page, 'overview');
  await goTo(page, 'raft');
  await expect(page.getByTestId('fault-kind')).toHaveValue('slowDisk');
  // Removing one fault leaves the others active.
  for (const [i, [, text]] of faults.entries()) {
    await active.getByRole('listitem').filter({ hasText: text }).getByRole('button').click();
    await expect(active).not.toContainText(text);
    await expect(active.getByRole('listitem')).toHaveCount(faults.length - i - 1);
  }
  const events = page.getByTestId('raft-events');
  for (const text of ['had a fault injected', 'but others remain', 'was healed']) {
    await expect(events).toContainText(text);
  }
  await choose(page, 'cutOut', a);
  await page.getByTestId('fault-peer').selectOption(leader);
  await page.getByTestId('fault-inject').click();
  await expect(active).toContainText(`${a} to ${leader} cut one way`);
  await page.getByTestId('fault-heal').click();
  await expect(active).toContainText('No active faults');
  const starts = page.locator('[data-testid="raft-events"] [data-kind="started"]');
  await expect(starts).toHaveCount(3);
  await choose(page, 'restart', leader);
  await page.getByTestId('fault-inject').click();
  await expect(starts).toHaveCount(4);
  await expect(members(page, 'follower')).toHaveCount(2);
});

test(
  'a node crashes and restarts on disk failure, and a paused node resumes when healed',
  inFull,
  async ({ page }) => {
    await goTo(page, 'raft');
    const leader = await leaderOf(page);
    const follower = ['n1', 'n2', 'n3'].find((name) => name !== leader) as string;
    await page.getByTestId('open-lab').click();
    await choose(page, 'pause', follower);
    await page.getByTestId('fault-inject').click();
    await expect(page.getByTestId('faults-active')).toContainText(`${follower} paused`);
    await expect(page.getByTestId(`log-${follower}`)).toContainText('this row is old');
    await page.getByTestId('fault-heal').click();
    await expect(page.getByTestId(`log-${follower}`)).not.toContainText('this row is old');
    await choose(page, 'brokenDisk', leader);
    await expect(page.getByTestId('fault-consequence')).toContainText('the node crashes');
    await page.getByTestId('fault-inject').click();
    // Trigger the next write by granting a lease, instead of waiting for an election.
    await goTo(page, 'leases');
    await page.getByTestId('leases-grant').click();
    await page.getByTestId('grant-ttl').fill('60');
    await page.getByTestId('grant-submit').click();
    // The leader crashes on that write. The grant is either retried on the next leader or fails in the dialog, which
    // stays open for another attempt.
    const dialog = page.getByTestId('grant-dialog');
    await expect(async () => {
      const refused = await page.getByTestId('grant-error').isVisible();
      expect(refused || (await dialog.isHidden())).toBe(true);
    }).toPass({ timeout: 60_000 });
    if (await dialog.isVisible()) await page.keyboard.press('Escape');
    await expect(dialog).toBeHidden();
    await goTo(page, 'raft');
    await expect(page.getByTestId(`raft-${leader}`)).toHaveAttribute('data-source', 'inspect');
    await expect(page.getByTestId('raft-events')).toContainText(`${leader}`);
    await expect(members(page, 'leader')).toHaveCount(1);
  },
);

test('a scenario waits at each step, shows the lost write in the log, and heals the cluster', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  await goTo(page, 'raft');
  const leader = await leaderOf(page);
  await page.getByTestId('open-lab').click();
  await page.getByRole('tab', { name: 'Scenarios' }).click();
  await expect(page.getByTestId('scenario-list').getByRole('listitem')).toHaveCount(7);
  await screenshots(page, 'raft-scenarios');
  await page.getByRole('button', { name: 'Run: A leader in the minority' }).click();
  const steps = page.getByTestId('scenario-step');
  const next = page.getByTestId('scenario-next');
  const waitAt = (step: number) =>
    expect(steps.nth(step).getByTestId('scenario-next')).toBeEnabled({ timeout: 60_000 });
  const lastEntry = page.getByTestId(`log-${leader}`).locator('[data-state]').last();
  const states = [
    'committed',
    'uncommitted',
    'conflicting',
    'conflicting',
    'conflicting',
    'conflicting',
    'committed',
  ];
  for (const [i, state] of states.entries()) {
    await waitAt(i);
    await expect(page.getByTestId('scenario-explanation')).toHaveCount(1);
    await expect(lastEntry).toHaveAttribute('data-state', state);
    // The focus follows the button from step to step.
    await expect(next).toBeFocused();
    await page.keyboard.press('Enter');
  }
  await expect(page.getByTestId('raft-events')).toContainText(`${leader} replaced its entry`);
  await expect(page.getByTestId('scenario-status')).toHaveAttribute('data-state', 'done');
  for (const step of await steps.all()) await expect(step).toHaveAttribute('data-state', 'seen');
  await screenshots(page, 'raft-scenario-done');
  await expect(members(page, 'follower')).toHaveCount(2);
  await page.getByTestId('scenario-back').click();
  await page.getByRole('button', { name: 'Run: The quorum is lost' }).click();
  await waitAt(0);
  await next.click();
  // The scenario continues while another view is open.
  await goTo(page, 'overview');
  await goTo(page, 'raft');
  await waitAt(1);
  await page.getByTestId('scenario-stop').click();
  await expect(page.getByTestId('scenario-status')).toContainText(
    'Stopped. All faults are healed.',
    { timeout: 60_000 },
  );
  await expect(members(page, 'leader')).toHaveCount(1, { timeout: 60_000 });
  await expect(members(page, 'follower')).toHaveCount(2, { timeout: 60_000 });
  await page.getByTestId('scenario-back').click();
  await page.getByTestId('scenario-quota-exceeded').getByRole('button').click();
  await expect(page.getByTestId('note-title')).toContainText(/full/i);
});

test(
  'the Reads tab shows that an isolated member has no quorum and serves stale serializable reads',
  inFull,
  async ({ page }) => {
    await goTo(page, 'raft');
    const leader = await leaderOf(page);
    const follower = ['n1', 'n2', 'n3'].find((name) => name !== leader) as string;
    await page.getByTestId('open-lab').click();
    await page.getByRole('tab', { name: 'Reads' }).click();
    await page.getByTestId('reads-write').click();
    const verdict = page.getByTestId('reads-verdict');
    await expect(verdict).toContainText('All responding nodes return the same value');
    await page.getByRole('tab', { name: 'Faults' }).click();
    await choose(page, 'isolate', follower);
    await page.getByTestId('fault-lab').getByRole('radio', { name: 'Until healed' }).click();
    await page.getByTestId('fault-inject').click();
    await expect(page.getByTestId('faults-active').locator('li')).toHaveCount(2);
    await page.getByRole('tab', { name: 'Reads' }).click();
    await expect(verdict).toContainText(`${follower} cannot reach a quorum`);
    await expect(async () => {
      await page.getByTestId('reads-write').click();
      await expect(verdict).toContainText(`Stale serializable reads on ${follower}`, {
        timeout: 2_000,
      });
    }).toPass({ timeout: 60_000 });
    await screenshots(page, 'raft-reads');
    await page.getByRole('tab', { name: 'Faults' }).click();
    await page.getByTestId('fault-heal').click();
    await page.getByRole('tab', { name: 'Reads' }).click();
    await expect(verdict).toHaveText(/All responding nodes return the same value\.\s*$/);
  },
);

test.describe('a remote etcd of three members', inFull, () => {
  test.skip(!hasEtcd, 'etcd is not installed');
  let etcd: TestCluster;
  test.beforeAll(async () => {
    etcd = await TestCluster.start({ engine: 'etcd', count: 3, fastElections: true });
  });
  test.afterAll(() => etcd.dispose());

  test('shows Status and /metrics, explains the missing details, and detects a leader failure', async ({
    page,
  }) => {
    await addRemote(page, etcd.endpoints.join(','));
    await goTo(page, 'raft');
    await expect(page.getByTestId('raft-status-only')).toContainText(
      'need Raftdeck’s built-in nodes',
    );
    await expect(page.getByTestId('open-lab')).toHaveCount(0);
    await expect(page.getByTestId('raft-log')).toHaveCount(0);
    const leader = await leaderOf(page);
    const metrics = page.getByTestId(`raft-${leader}`);
    // The leader reports its log sync time and the round-trip time to both peers.
    await expect(metrics).toContainText(/\d ms/);
    for (const name of ['m0', 'm1', 'm2'].filter((one) => one !== leader)) {
      await expect(metrics).toContainText(new RegExp(`${name} [\\d.]+ m?s`), { timeout: 60_000 });
    }
    await screenshots(page, 'raft-remote');
    await etcd.at(Number(leader.slice(1))).kill();
    await expect(page.getByTestId(`raft-${leader}`)).toHaveAttribute('data-source', 'none');
    const next = await leaderOf(page);
    expect(next).not.toBe(leader);
    const events = page.getByTestId('raft-events');
    await expect(events).toContainText(`${leader} became unreachable`);
    await expect(events).toContainText(`${next} won the election of term`);
    // To the app, a killed remote member is indistinguishable from a partitioned one.
    const lane = page.getByTestId(`lane-${leader}`);
    await expect(lane.locator('.unknown')).not.toHaveCount(0);
    await expect(lane.locator('.down')).toHaveCount(0);
    await expect(page.getByTestId(`raft-${next}`)).toContainText(`${leader} disconnected`);
    await screenshots(page, 'raft-remote-lost');
  });
});

test(
  'the Clients tab triggers failures, and reports a failure that affects no client',
  inFull,
  async ({ page }) => {
    test.skip(!has('etcdctl'), 'etcdctl was not found');
    const [endpoint = ''] = await endpoints(page);
    await goTo(page, 'raft');
    const leader = await leaderOf(page);
    await page.getByTestId('open-lab').click();
    await page.getByRole('tab', { name: 'Clients' }).click();
    const trigger = async (failure: string) => {
      await page.getByTestId('failure-kind').selectOption(failure);
      await page.getByTestId('failure-trigger').click();
    };
    await trigger('lease-expires');
    await expect(page.getByTestId('fault-lab')).toContainText('no matching lease');
    await screenshots(page, 'raft-clients');
    await trigger('lost-response');
    await expect(page.getByText('The next write will lose its response')).toBeVisible();
    expect(etcdctl([endpoint], 'put', 'a', 'b').stderr).toContain('connection lost');
    await trigger('connections-cut');
    await expect(page.getByText(/^Cut \d+ connections?$/)).toBeVisible();
    await trigger('leader-dies');
    await expect(page.getByTestId('faults-active')).toContainText(leader);
    await page.getByTestId('fault-heal').click();
    await expect(page.getByTestId(`raft-${leader}`)).toHaveAttribute('data-role', 'follower');
  },
);
