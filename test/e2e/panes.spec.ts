import { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { endpoints, expect, goTo, healthy, screenshots, test } from './fixtures.ts';

test(
  'two clusters are shown side by side with independent views that survive a reload',
  inFull,
  async ({ page, target: { client } }) => {
    for (let i = 0; i < 40; i++) await client.put(`/app/service-${i}/config`, `{"port": ${i}}`);
    client.close();
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('local-name').fill('second');
    await page.getByTestId('local-nodes').getByText('1', { exact: true }).click();
    await page.getByTestId('local-start').click();
    await healthy(page);
    const [other] = await endpoints(page);
    const second = new TestClient(`http://${other}`);
    await second.put('/only/here', 'v');
    second.close();

    await page.getByTestId('rail-dev').click();
    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-beside').click();
    const pane = page.getByTestId('pane-1');
    await expect(pane.getByTestId('pane-cluster')).toHaveValue('second');
    await screenshots(page, 'panes-overview');

    // Each pane navigates independently.
    await pane.getByTestId('pane-nav-keys').click();
    await expect(pane.locator('.view')).toContainText('only');
    const main = page.getByRole('main');
    await expect(main.getByTestId('view-overview')).toBeVisible();
    await main.getByTestId('pane-nav-keys').click();
    await expect(main.locator('.view')).toContainText('app');
    await expect(pane.locator('.view')).not.toContainText('app');
    await screenshots(page, 'panes-keys');

    await page.reload();
    await expect(pane.locator('.view')).toContainText('only');
    await expect(main.locator('.view')).toContainText('app');

    // A shortcut applies to the pane that has the focus.
    await pane.getByTestId('pane-nav-keys').focus();
    await page.keyboard.press('Control+5');
    await expect(pane.getByTestId('pane-nav-storage')).toHaveAttribute('aria-current', 'page');
    await expect(main.getByTestId('pane-nav-keys')).toHaveAttribute('aria-current', 'page');
    for (const view of ['watch', 'leases', 'storage', 'raft', 'overview', 'logs']) {
      await main.getByTestId(`pane-nav-${view}`).click();
      await pane.getByTestId(`pane-nav-${view}`).click();
      await expect(pane.locator('.view h1')).toBeVisible();
      // The Raft view has the widest table.
      if (view === 'raft') await screenshots(page, 'panes-raft');
    }

    await pane.getByTestId('pane-close').click();
    await expect(pane).toBeHidden();
    await goTo(page, 'overview');
  },
);
