import { inFull } from '../../support/full.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import { expect, goTo, healthy, ownApp, screenshots, test, withNode } from '../fixtures.ts';

test.use({ firstRun: true });

test(
  'the first run starts three nodes and shows the getting-started steps until dismissed',
  ownApp,
  async ({ page }) => {
    await goTo(page, 'overview');
    for (const name of ['n1', 'n2', 'n3']) {
      await expect(page.getByTestId(`node-${name}`)).toHaveAttribute('data-state', 'running');
    }
    await expect(page.locator('[data-testid^="node-"][data-role="leader"]')).toHaveCount(1);
    await expect(page.locator('[data-testid^="node-"][data-role="follower"]')).toHaveCount(2);
    await expect(page.getByTestId('members-sentence')).toContainText(
      /n\d (is|has been) the leader/,
    );
    await expect(page.getByTestId('figure-database')).toContainText(/Revision \d+.*\d+\s+KiB of/s);
    await screenshots(page, 'overview');

    // The getting-started suggestions are shown until they are dismissed.
    await page.getByTestId('first-fail').click();
    await expect(page.getByTestId('scenario-list')).toBeVisible();
    await goTo(page, 'overview');
    await page.getByTestId('connect-client').click();
    await expect(page.getByTestId('connection-code')).toContainText('127.0.0.1');
    await page.keyboard.press('Escape');
    await page.getByTestId('first-close').click();
    await expect(page.getByTestId('first-steps')).toBeHidden();
    await page.reload();
    await healthy(page);
    await expect(page.getByTestId('nodes')).toBeVisible();
    await expect(page.getByTestId('first-steps')).toBeHidden();
  },
);

test(
  'the charts show their values by pointer and keyboard, and stay open after a reload',
  inFull,
  async ({ page }) => {
    await goTo(page, 'overview');
    const readout = page.getByTestId('plot-readout');
    // The line has gaps where the shared app had no window, but it always ends with a sample.
    const chart = page.getByTestId('figure-database').getByRole('slider');
    const position = await chart.evaluate(({ clientWidth }) => ({ x: clientWidth - 2, y: 5 }));
    await chart.hover({ position });
    await expect(readout).toHaveText(/\d\d:\d\d:\d\d · [\d.]+ [KM]iB/);
    await page.getByTestId('plots-toggle').click();
    await page.getByTestId('plot-watchers').getByRole('slider').press('Home');
    await expect(readout).toContainText(/n\d\s+\d+/);
    expect(await stumbles(page)).toEqual([]);
    await page.reload();
    await expect(page.getByTestId('plot-watchers')).toContainText('now');
  },
);

test('a killed leader is replaced while the app stays usable, and rejoins when started', async ({
  page,
}) => {
  await goTo(page, 'overview');
  const leader = page.locator('[data-testid^="node-"][data-role="leader"]');
  const before = (await leader.getAttribute('data-testid'))?.replace('node-', '') as string;
  await withNode(page, before, 'kill');
  await expect(page.getByTestId(`node-${before}`)).toHaveAttribute('data-role', 'down');
  await expect(leader).toHaveCount(1);
  await expect(leader).not.toHaveAttribute('data-testid', `node-${before}`);

  // Two of three are a quorum: keys can be written and read.
  await createKey(page, '/after/election', 'still here');
  await expect(page.getByTestId('key-pane')).toContainText('still here');

  await goTo(page, 'overview');
  await page.getByTestId(`start-${before}`).click();
  await expect(page.getByTestId(`node-${before}`)).toHaveAttribute('data-role', 'follower');
  await healthy(page);

  // Every start button of a paused node offers to resume it.
  await withNode(page, before, 'pause');
  await expect(page.getByTestId('primary-start-node')).toHaveText(`Resume ${before}`);
  await expect(page.getByTestId(`start-${before}`)).toHaveText('Resume');
  // An open confirmation stays up to date when the cluster changes.
  await withNode(page, before === 'n1' ? 'n2' : 'n1', 'stop');
  await expect(page.getByTestId('confirm')).toContainText('will lose quorum: 1 of 3');
  await page.getByTestId('primary-start-node').click();
  await healthy(page);
  await expect(page.getByTestId('confirm')).not.toContainText('will lose quorum: 1 of 3');
});

test(
  'the overview shows recovery steps without quorum, and starting one node restores quorum',
  inFull,
  async ({ page }) => {
    await createKey(page, '/before/it', 'kept');
    await goTo(page, 'overview');
    for (const name of ['n1', 'n2']) {
      await withNode(page, name, 'kill');
      // An action that loses quorum needs confirmation.
      if (name === 'n2') await page.getByTestId('confirm-do').click();
      await expect(page.getByTestId(`node-${name}`)).toHaveAttribute('data-role', 'down');
    }
    await expect(page.getByTestId('cluster-health')).toHaveAttribute('data-health', 'noQuorum');
    await expect(page.getByTestId('quorum-help')).toBeVisible();
    await expect(page.getByTestId('step-start-n1')).toBeVisible();
    await screenshots(page, 'no-quorum');
    // Keys can be read from the last node's local state, but not written.
    await goTo(page, 'keys');
    await expect(page.getByTestId('outage')).toBeVisible();
    await page.getByTestId('key-row').click();
    await expect(page.getByTestId('value-pane')).toContainText('kept');
    await expect(page.getByTestId('keys-new')).toBeDisabled();
    await screenshots(page, 'no-quorum-keys');
    await page.getByTestId('outage').getByRole('button').click();
    await page.getByTestId('primary-start-node').click();
    await expect(page.locator('[data-testid^="node-"][data-role="leader"]')).toHaveCount(1);
    // The outage is still shown, and the Raft view has the leadership history.
    await page.getByTestId('event-log-toggle').click();
    await expect(page.getByTestId('service-note')).toContainText(/with (one|\d+) outage/);
    await page.getByTestId('service').getByRole('button').click();
    await expect(page.getByTestId('raft-timeline')).toBeVisible();
  },
);

test('a permanently lost quorum is recovered from the last node', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  await createKey(page, '/before/it', 'kept');
  await goTo(page, 'overview');
  await withNode(page, 'n1', 'kill');
  await expect(page.getByTestId('node-n1')).toHaveAttribute('data-role', 'down');
  await withNode(page, 'n2', 'kill');
  await page.getByTestId('confirm-do').click();
  // The last resort is folded behind its condition.
  const condition = page.getByTestId('plan').getByText('Only if a majority cannot be started');
  await expect(condition).toBeVisible();
  await expect(page.getByTestId('step-force')).toBeHidden();
  await condition.click();
  expect(await stumbles(page, '[data-testid=plan]')).toEqual([]);
  await page.getByTestId('step-force').click();
  await expect(page.getByTestId('force-new-cluster')).toContainText(
    'n3 restarts as the only member',
  );
  await expectAccessible(page, 'force-new-cluster');
  await screenshots(page, 'force-new-cluster');
  await page.getByTestId('force-do').click();
  await expect(page.getByText('n3 is now the only member')).toBeVisible();
  await healthy(page);
  await expect(page.getByTestId('node-n1')).toHaveCount(0);
  await createKey(page, '/after/it', 'written');
});

test('the Logs view shows node logs, and the Notes view shows its content', async ({ page }) => {
  await goTo(page, 'logs');
  await expect(page.getByText('serving clients').first()).toBeVisible();
  await screenshots(page, 'logs');
  await goTo(page, 'store-comparison');
  await expect(page.getByText('ZooKeeper').first()).toBeVisible();
  await screenshots(page, 'store-comparison');
});

async function createKey(page: import('@playwright/test').Page, key: string, value: string) {
  await goTo(page, 'keys');
  await page.getByTestId('keys-new').click();
  await page.getByTestId('create-key').fill(key);
  await page.getByTestId('create-value').fill(value);
  await page.getByTestId('create-submit').click();
  await expect(page.getByTestId('create-dialog')).toBeHidden();
}
