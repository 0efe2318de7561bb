import { connectToApp } from '#hosts/control/client.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { etcdctl } from '../../support/tools.ts';
import { expectAccessible } from '../a11y.ts';
import { endpoints, expect, goTo, ownApp, screenshots, test } from '../fixtures.ts';

test('creates users and roles, enables authentication, shows permissions and revokes them', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  test.skip(!has('etcdctl'), 'etcdctl was not found');
  const nodes = await endpoints(page);
  for (const key of ['billing/a', 'billing/b', 'config/limits', 'config/shared/x', 'jobs/1']) {
    etcdctl(nodes, 'put', `/${key}`, '1');
  }
  await goTo(page, 'users');
  await expect(page.getByTestId('users-sentence')).toContainText('Authentication is disabled');
  await expect(page.getByTestId('users-empty')).toBeVisible();

  const dialog = page.getByTestId('users-dialog');
  const save = async () => {
    await page.getByTestId('users-do').click();
    await expect(dialog).toBeHidden();
  };
  await page.getByTestId('role-new').click();
  await page.getByTestId('role-name').fill('invoices');
  await expectAccessible(page, 'users-dialog');
  await page.getByTestId('role-key').fill('/billing/*');
  await expect(dialog).toContainText('* is not a wildcard');
  await page.getByTestId('role-key').fill('/billing/');
  await expect(dialog.getByLabel('Access')).toHaveValue('read');
  await dialog.getByLabel('Access').selectOption('both');
  await page.getByRole('button', { name: 'Add permission' }).click();
  const second = page.getByTestId('role-permission').nth(1);
  await second.getByTestId('role-key').fill('/config/limits');
  await second.getByLabel('Access').selectOption('both');
  // A range without an end would be a single key.
  await second.getByTestId('role-reach').selectOption('range');
  await page.getByTestId('users-do').click();
  await expect(second).toContainText('The end must sort after the start key.');
  await second.getByTestId('role-reach').selectOption('one');
  await screenshots(page, 'users-role');
  await save();
  await page.getByTestId('user-new').click();
  await expectAccessible(page, 'users-dialog');
  await page.getByTestId('user-name').fill('billing');
  await page.getByTestId('user-password').fill('word');
  await page.getByTestId('user-password-again').fill('word');
  await page.getByTestId('role-invoices').check();
  // The root role can be granted to other users, although it is not listed as a role yet.
  await expect(page.getByTestId('role-root')).not.toBeChecked();
  await save();
  await expect(page.getByTestId('permissions')).toContainText('keys with prefix /billing/');

  await page.getByTestId('users-more').click();
  await page.getByTestId('menu-access-switch').click();
  await expect(page.getByTestId('access-who')).toHaveText('Besides root, one user can log in.');
  await expectAccessible(page, 'users-dialog');
  await page.getByTestId('root-password').fill('secret');
  await page.getByTestId('root-password-again').fill('secret');
  await screenshots(page, 'users-on');
  await save();
  await expect(page.getByTestId('users-sentence')).toHaveText(/is enabled\.\s+Logged in as root\./);
  expect(etcdctl(nodes, 'get', '/billing/a').stderr).toContain('user name is empty');
  expect(etcdctl(nodes, '--user=billing:word', 'get', '/billing/a').stdout).toContain('/billing/a');

  await page.getByTestId('user-row').filter({ hasText: 'billing' }).click();
  await page.getByTestId('who-key').fill('/config/limits');
  await expect(page.getByTestId('who-answers')).toContainText(/root.*billing.*can read and write/s);
  await expect(page.getByTestId('key-space')).toContainText('/billing/');
  etcdctl(nodes, '--user=root:secret', 'put', '/zzz/a', '1');
  await expect(page.getByTestId('key-space')).toContainText('/zzz/');
  await screenshots(page, 'users');

  // Switch to a user with fewer permissions.
  await page.getByTestId('users-more').click();
  await page.getByTestId('menu-users-login').click();
  await page.getByTestId('login-name').fill('billing');
  await page.getByTestId('login-name').press('Enter');
  await expect(page.getByTestId('login')).toContainText('Enter a password');
  await page.getByTestId('login-password').fill('wrong');
  await page.getByTestId('login-password').press('Enter');
  await expect(page.getByTestId('login')).toContainText('rejected this user name or password');
  await page.getByTestId('login-password').fill('word');
  await page.getByTestId('login-password').press('Enter');
  await expect(page.getByTestId('users-sentence')).toContainText(
    'Logged in as billing. Only root can list all',
  );
  await expect(page.getByTestId('user-new')).toHaveCount(0);
  await expect(page.getByTestId('nav-keys')).toHaveText(/^\s*Keys\s*$/);
  await goTo(page, 'keys');
  // A single readable key opens, although the user cannot read all keys with that prefix.
  const readable = page.getByTestId('keys-readable');
  await readable.getByRole('button', { name: '/config/limits' }).click();
  await expect(page.getByTestId('key-row')).toHaveText(/\/config\/limits/);
  await expect(page.getByTestId('key-name')).toContainText('/config/limits');
  await expect(page.getByTestId('keys-live')).toHaveAttribute('data-state', 'live');
  const allReadable = readable.getByRole('button', { name: 'All readable keys' });
  await allReadable.click();
  await expect(page.getByTestId('key-row')).toHaveCount(3);
  await goTo(page, 'overview');
  await goTo(page, 'keys');
  await expect(page.getByTestId('key-row')).toHaveCount(3);
  await expect(allReadable).toHaveAttribute('aria-pressed', 'true');
  await page.getByTestId('keys-readable').getByRole('button', { name: '/billing/' }).click();
  await expect(page.getByTestId('key-row')).toHaveCount(2);
  await goTo(page, 'watch');
  await page.getByTestId('keys-readable').getByRole('button', { name: '/billing/' }).click();
  await expect(page.getByTestId('watch-status')).toHaveText('Live');
  await goTo(page, 'storage');
  await expect(page.getByTestId('storage-reclaim')).toBeDisabled();
  await page.getByTestId('storage-more').click();
  await expect(page.getByTestId('menu-defragment')).toBeDisabled();
  await expect(page.getByTestId('menu-snapshot')).toHaveAttribute('title', /^Only root can/);
  await page.keyboard.press('Escape');
  await goTo(page, 'overview');
  await expect(page.getByTestId('member-add')).toBeDisabled();
  await expect(page.getByTestId('member-add')).toHaveAttribute('title', /^Only root can/);
});

test('a stale form keeps the changes of another client or reports a conflict', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
  test.skip(!has('etcdctl'), 'etcdctl was not found');
  const nodes = await endpoints(page);
  const ctl = (command: string) => etcdctl(nodes, ...command.split(' ')).stdout;
  const range = '/gateways/europe-west/production/routes/a-rather-long-name-of-a-route';
  ctl('role add gateway');
  ctl(`role grant-permission gateway readwrite ${range}`);
  ctl('user add ops --no-password');
  ctl('user grant-role ops root');
  await goTo(page, 'users');
  const dialog = page.getByTestId('users-dialog');
  const save = page.getByTestId('users-do');

  await page.getByTestId('holder-edit').click();
  ctl('user revoke-role ops root');
  // The table refreshes behind the dialog, which keeps what the user saw.
  await expect(page.getByTestId('user-row')).toContainText('no roles', { timeout: 30_000 });
  await expect(page.getByTestId('role-root')).toBeChecked();
  await page.getByTestId('role-gateway').check();
  await save.click();
  await expect(dialog).toBeHidden();
  expect(ctl('user get ops')).toMatch(/Roles: gateway\n/);

  await page.getByTestId('role-row').click();
  await page.getByTestId('holder-edit').click();
  ctl(`role grant-permission gateway write ${range}`);
  const right = dialog.getByLabel('Access');
  await right.selectOption('read');
  await expect(page.getByTestId('role-loses')).toContainText('Write only');
  await save.click();
  await expect(dialog.getByRole('alert')).toContainText(
    `The permission on ${range} has changed since the role was loaded`,
  );
  await expectAccessible(page, 'users-dialog');
  await screenshots(page, 'users-conflict');
  await page.getByTestId('users-reload').click();
  await expect(right).toHaveValue('write');
  await right.selectOption('read');
  await save.click();
  await expect(dialog).toBeHidden();
  expect(ctl('role get gateway')).toBe(`Role gateway\nKV Read:\n\t${range}\nKV Write:\n`);

  await page.getByTestId('role-new').click();
  ctl('role add audit');
  await page.getByTestId('role-name').fill('audit');
  await page.getByTestId('role-key').fill('/audit/');
  await save.click();
  await expect(dialog.getByRole('alert')).toContainText('role audit already exists', {
    ignoreCase: true,
  });
  expect(ctl('role get audit')).not.toContain('/audit/');
});

test.describe('a user who can only read one prefix', inFull, () => {
  test(
    'is shown as the current user, starts at that prefix, and is offered no writes',
    ownApp,
    async ({ page, dataDir }) => {
      test.skip(!has('etcdctl'), 'etcdctl was not found');
      const nodes = await endpoints(page);
      for (const key of ['/admin/a', '/app/public/a']) etcdctl(nodes, 'put', key, '1');
      await goTo(page, 'users');
      await expect(page.getByTestId('current-user')).toHaveCount(0);
      await page.getByTestId('users-secure').click();
      await expect(page.getByRole('dialog')).toContainText('Secure dev?');
      await page.keyboard.press('Escape');

      const save = async () => {
        await page.getByTestId('users-do').click();
        await expect(page.getByTestId('users-dialog')).toBeHidden();
      };
      await page.getByTestId('user-new').click();
      await page.getByTestId('user-name').fill('viewer');
      await page.getByTestId('user-password').fill('word');
      await page.getByTestId('user-password-again').fill('word');
      await page.getByTestId('user-adds-role').check();
      await page.getByTestId('users-do').click();
      await expect(page.getByTestId('users-dialog')).toContainText('Enter a prefix');
      await page.getByTestId('user-role-prefix').fill('/app/public/');
      await expectAccessible(page, 'users-dialog');
      await screenshots(page, 'users-new-with-role');
      await save();
      expect(etcdctl(nodes, 'role', 'get', 'viewer').stdout).toMatch(
        /prefix \/app\/public\/\)\nKV Write:\n$/,
      );
      await page.getByTestId('users-more').click();
      await page.getByTestId('menu-access-switch').click();
      await page.getByTestId('root-password').fill('secret');
      await page.getByTestId('root-password-again').fill('secret');
      await save();
      await expect(page.getByTestId('current-user')).toHaveText('root');

      await page.getByTestId('users-more').click();
      await page.getByTestId('menu-users-login').click();
      await page.getByTestId('login-name').fill('viewer');
      await page.getByTestId('login-password').fill('word');
      await page.getByTestId('login-password').press('Enter');
      await expect(page.getByTestId('current-user')).toHaveText(/viewer\s+read only/);
      await goTo(page, 'keys');
      await page.getByTestId('key-row').filter({ hasText: '/app/public/a' }).click();
      await expect(page.getByTestId('key-name')).toContainText('/app/public/a');
      const writes = page.getByRole('button', {
        name: /^(New key|Edit|Delete\b)/,
        disabled: false,
      });
      await expect(writes).toHaveCount(0);
      await screenshots(page, 'keys-restricted');

      // A login from another window or the command line replaces the rows of the open view.
      const client = await connectToApp(dataDir);
      const hidden = page.getByTestId('key-row').filter({ hasText: '/admin/a' });
      await client?.call('users.logIn', { clusterId: 'dev', name: 'root', password: 'secret' });
      // The login remounts the view, which would discard a search that is typed before then.
      await expect(page.getByTestId('current-user')).toHaveText('root');
      await page.getByTestId('keys-search').fill('');
      await expect(hidden).toBeVisible();
      await client?.call('users.logIn', { clusterId: 'dev', name: 'viewer', password: 'word' });
      client?.close();
      await expect(hidden).toHaveCount(0);

      await goTo(page, 'leases');
      await expect(page.getByTestId('leases-grant')).toHaveCount(0);
    },
  );
});
