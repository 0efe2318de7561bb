import { freeBasePort, TestCluster } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { hasPostgres, TestPostgres } from '../../support/postgres.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import { addRemote, expect, goTo, healthy, putMany, screenshots, test } from '../fixtures.ts';

test.describe('nodes on a database', () => {
  test.skip(!hasPostgres, 'PostgreSQL is not installed');
  let postgres: TestPostgres;
  let nodes: TestCluster;
  test.beforeAll(async () => {
    postgres = await TestPostgres.start();
    nodes = await TestCluster.start({ engine: 'database', count: 3, postgres });
  });
  test.afterAll(async () => {
    await nodes?.dispose();
    await postgres?.dispose();
  });

  test('are shown with the Database view instead of the Raft view', inFull, async ({ page }) => {
    await addRemote(page, nodes.endpoints.join(','), 'shared');
    await expect(page.getByTestId('overview-sentence')).toHaveText(
      /^Healthy\.\s+The database is online/,
    );
    await expect(page.getByTestId('ring-database')).toBeVisible();
    await expect(page.getByTestId('nav-raft')).toHaveCount(0);
    await expect(page.getByTestId('member-add')).toHaveCount(0);

    // Database is the seventh view, where other clusters have Raft.
    await page.keyboard.press('Control+7');
    const sentence = page.getByTestId('database-sentence');
    await expect(sentence).toContainText('No recent writes were reported.');
    let isWriting = true;
    const write = async () => {
      for (let i = 0; isWriting; i++) {
        await putMany(nodes.at(i % 3).client, 500, (k) => [`/k/${i}/${k}`, 'value']);
      }
    };
    const written = write();
    await expect(sentence).toContainText(/commits? per second/);
    await expect(page.getByTestId('database-commits-note')).toContainText('per second');
    await expect(page.getByTestId('database-node-m2')).toContainText('Online');
    await expect(page.getByTestId('database-table-live')).toContainText('current keys and values');
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'database');
    isWriting = false;
    await written;

    // Simulate an old URL, or one from another cluster.
    await page.evaluate("location.hash = location.hash.replace('/database', '/raft')");
    await expect(page.getByTestId('view-database')).toBeVisible();
    await goTo(page, 'storage');
    await expect(page.getByTestId('storage-database')).toBeVisible();
    await expect(page.getByTestId('storage-quota')).toHaveCount(0);
    await page.getByTestId('storage-more').click();
    await expect(page.getByTestId('menu-compact')).toBeVisible();
    await expect(page.getByTestId('menu-defragment')).toHaveCount(0);
  });

  test('can be added to and removed from a local cluster', inFull, async ({ page }) => {
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('local-name').fill('shop');
    await page.getByTestId('local-nodes').getByText('1', { exact: true }).click();
    await page.getByTestId('local-port').fill(String(await freeBasePort(4)));
    await page.getByTestId('local-more').click();
    await page.getByTestId('local-engine').getByText('Raftdeck on PostgreSQL').click();
    await page.getByTestId('local-database-url').fill(postgres.database());
    await page.getByTestId('local-start').click();
    await expect(page.getByTestId('cluster-menu')).toContainText('shop');
    await healthy(page);
    await goTo(page, 'database');
    await page.getByTestId('database-add').click();
    await expect(page.getByTestId('database-node-n2')).toContainText('Online');
    await page.getByTestId('database-remove-n1').click();
    await page.getByTestId('database-remove').click();
    await expect(page.getByTestId('database-node-n1')).toHaveCount(0);
    await healthy(page);
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-database').click();
    await expectAccessible(page, 'change-database');
  });

  test('report a database outage and recover from it', inFull, async ({ page }) => {
    await addRemote(page, nodes.endpoints.join(','), 'shared');
    await postgres.kill();
    const health = page.getByTestId('cluster-health');
    await expect(health).toHaveAttribute('data-health', 'noDatabase', { timeout: 60_000 });
    await expect(page.getByTestId('findings')).toContainText('Database unreachable');
    await page.getByTestId('event-log-toggle').click();
    await expect(page.getByTestId('view-overview')).not.toContainText(/leader|quorum/i);
    await screenshots(page, 'database-away');
    await postgres.start();
    await healthy(page);
    await expect(page.getByTestId('events')).toContainText('Service resumed after');
  });
});
