import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { etcdctl } from '../../support/tools.ts';
import { expectAccessible } from '../a11y.ts';
import { endpoints, expect, goTo, healthy, inShell, screenshots, test } from '../fixtures.ts';

/** Three nodes restart one after another, which takes longer than the default timeout beside other tests. */
const AFTER_RESTARTS = { timeout: 90_000 };

test(
  'securing a cluster shows the client settings, and can be reverted',
  inFull,
  async ({ page }) => {
    test.skip(!has('etcdctl'), 'etcdctl was not found');
    const nodes = await endpoints(page);
    const menu = async (item: string) => {
      await page.getByTestId('cluster-menu').click();
      await page.getByTestId(item).click();
    };
    const run = (command: string | null) => inShell(`export ETCDCTL_API=3\n${command}`);

    const events = page.getByTestId('events');
    const killed = () => events.getByText('Killed').count();
    await goTo(page, 'overview');
    await page.getByTestId('event-log-toggle').click();
    await expect(events).toContainText('Running');
    // Another test may have killed nodes of this shared cluster.
    const killedBefore = await killed();
    await menu('menu-secure');
    await expectAccessible(page, 'secure-cluster');
    await expect(page.getByTestId('secure-programs')).toHaveText('No other clients');
    await screenshots(page, 'secure');
    await page.getByTestId('secure-do').click();
    const code = page.getByTestId('connection-code').locator('code');
    await expect(code).toContainText('client.pem', AFTER_RESTARTS);
    await screenshots(page, 'secure-connect');
    expect(run(await code.textContent())).toContain(nodes[0]);
    await page.keyboard.press('Escape');
    await healthy(page);
    expect(etcdctl(nodes, 'get', 'a').stderr).toContain('DeadlineExceeded');

    // The commands in other views include the same TLS flags.
    await goTo(page, 'keys');
    await page.getByTestId('keys-empty').getByRole('button', { expanded: false }).click();
    const put = page.getByTestId('keys-empty').locator('code');
    expect(run(await put.textContent())).toBe('OK\n');

    // The events show a graceful restart, with no node killed.
    await goTo(page, 'overview');
    await expect(events).toContainText('Stopped');
    expect(await killed()).toBeLessThanOrEqual(killedBefore);

    // A user without a password authenticates with a certificate.
    await goTo(page, 'users');
    await page.getByTestId('user-new').click();
    await page.getByTestId('user-name').fill('ci');
    await page.getByText('No password').click();
    await page.getByTestId('role-root').check();
    await page.getByTestId('users-do').click();
    await expect(page.getByTestId('users-dialog')).toBeHidden();
    await menu('menu-connect');
    await expectAccessible(page, 'connection');
    await page.getByTestId('connection-user').selectOption('ci');
    await expect(code).toContainText('--user');
    await page.getByTestId('connection-certificate').check();
    await expect(code).toContainText('user-ci-');
    expect(run(await code.textContent())).toContain(nodes[0]);
    await page.keyboard.press('Escape');

    await menu('menu-secure');
    await page.getByTestId('secure-do').click();
    await expect(page.getByTestId('secure-cluster')).toBeHidden(AFTER_RESTARTS);
    await healthy(page);
    expect(etcdctl(nodes, 'get', '/greeting').stdout).toContain('hello');
  },
);
