import { connectToApp } from '#hosts/control/client.ts';
import { inFull } from '../../support/full.ts';
import { stumbles } from '../a11y.ts';
import { expect, goTo, healthy, ownApp, screenshots, test, withNode } from '../fixtures.ts';

const dev = { clusterId: 'dev' };

/** Isolates n3 as another client would. */
async function isolate(dataDir: string, durationMs?: number): Promise<void> {
  const client = await connectToApp(dataDir);
  if (client === null) throw new Error('the app is not running');
  const links = ['n1', 'n2'].map((peer) => ({ peer, cutOutgoing: true, cutIncoming: true }));
  await client
    .call('faults.set', { ...dev, nodes: [{ node: 'n3', links }], durationMs })
    .finally(() => client.close());
}

test(
  'shows an injected fault and its finding in every view, and heals it',
  inFull,
  async ({ page, dataDir }) => {
    await goTo(page, 'keys');
    await isolate(dataDir);
    const faults = page.getByTestId('title-faults');
    const count = faults.getByRole('button', { name: '1 fault active' });
    await expect(count).toHaveAttribute('title', 'n3 isolated');
    await healthy(page, 'degraded');
    await expect(page.getByTestId('cluster-health')).toContainText('n3: ');
    await expect(page.getByTestId('sidebar-dev')).toHaveAccessibleName(/n3: /);
    await expect(page.getByTestId('cluster-health').getByRole('link')).toHaveAttribute(
      'href',
      /overview/,
    );
    await expect(page.getByTestId('nav-overview')).toHaveText(/Overview\s*1/);
    expect(await stumbles(page, 'header.title')).toEqual([]);
    await screenshots(page, 'title-faults');
    await count.click();
    await expect(page.getByTestId('faults-active').locator('li')).toHaveCount(2);
    await page.getByTestId('title-heal').click();
    await expect(faults).toBeHidden();
    await healthy(page);
  },
);

test('drops a fault when it expires or its node exits, and heals without starting stopped nodes', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, dataDir }) => {
  const faults = page.getByTestId('title-faults');
  await isolate(dataDir, 3_000);
  await expect(faults).toBeVisible();
  await expect(faults).toBeHidden();

  await isolate(dataDir);
  await expect(faults).toBeVisible();
  await withNode(page, 'n3', 'kill');
  await expect(faults).toBeHidden();

  const client = await connectToApp(dataDir);
  await client?.call('nodes.pause', { ...dev, node: 'n2' }).finally(() => client.close());
  await expect(faults.getByRole('button').first()).toHaveAttribute('title', 'n2 paused');
  await page.getByTestId('title-heal').click();
  await expect(faults).toBeHidden();
  await healthy(page, 'degraded');
  await expect(page.getByTestId('node-n3')).toHaveAttribute('data-role', 'down');
});
