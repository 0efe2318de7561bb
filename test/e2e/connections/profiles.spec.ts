import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, healthy, ownApp, screenshots, test } from '../fixtures.ts';
import { savedBy } from '../saved.ts';

test.describe('a remote cluster behind TLS and a password', () => {
  test.skip(!hasEtcd || !hasOpenssl, 'etcd, etcdctl or openssl is not there');
  let etcd: SecureEtcd;

  test.beforeAll(async () => {
    etcd = await SecureEtcd.start();
    etcd.ctl('put', '/app/key', 'away');
    etcd.enableAuth();
    await etcd.restart({ demandsCertificate: true });
  });
  test.afterAll(async () => {
    await etcd?.dispose();
  });

  test(
    'skips TLS verification only if the pasted settings request it, and then shows a warning',
    inFull,
    async ({ page }) => {
      const pod = (skip: string, password: string) =>
        [
          `- { name: ETCDCTL_ENDPOINTS, value: 'https://${etcd.address}' }`,
          `- { name: ETCDCTL_CERT, value: '${etcd.client.cert}' }`,
          `- { name: ETCDCTL_KEY, value: '${etcd.client.key}' }`,
          '- { name: ETCDCTL_USER, value: somebody }',
          `- { name: ETCDCTL_PASSWORD, ${password} }`,
          `- { name: ETCDCTL_INSECURE_SKIP_TLS_VERIFY, value: "${skip}" }`,
        ].join('\n');
      const result = page.getByTestId('try-result');
      await page.getByTestId('add-cluster').click();
      await page
        .getByTestId('remote-address')
        .fill(pod('false', 'valueFrom: { secretKeyRef: {} }'));
      await page.getByTestId('remote-connect').click();
      await expect(page.getByTestId('connect-paste-warning')).toContainText('“Password”');
      await screenshots(page, 'connect-unreadable');
      await page.getByTestId('connect-password').fill('word');
      await page.getByTestId('connect-save').click();
      await expect(result).toHaveAttribute('data-problem', 'untrusted');
      await expect(page.getByTestId('unverified-tls')).toHaveCount(0);

      await page.getByTestId('connect-paste').fill(pod('true', 'value: word'));
      await page.getByTestId('connect-name').fill('open');
      await page.getByTestId('connect-try').click();
      await expect(result.getByRole('heading')).toHaveText(
        'Connection successful TLS not verified',
      );
      await screenshots(page, 'connect-unverified');
      await page.getByTestId('connect-save').click();

      const label = 'open (TLS not verified)';
      await expect(page).toHaveTitle(`Overview – ${label} – Raftdeck`);
      await expect(page.getByRole('banner').getByTestId('unverified-tls')).toBeVisible();
      await expect(page.getByTestId('overview-unverified')).toBeVisible();
      await expect(page.getByTestId('sidebar-open')).toHaveAccessibleName(/TLS not verified/);
      await healthy(page);
      await screenshots(page, 'overview-unverified');
      await page.getByTestId('open-palette').click();
      await page.keyboard.type('remove');
      await page.getByRole('option').filter({ hasText: label }).first().click();
      await expect(page.getByTestId('remove-cluster').getByRole('heading')).toContainText(label);
    },
  );

  test('asks for the password of a pasted user, and is duplicated and exported from the sidebar', {
    tag: [inFull.tag, ownApp.tag],
  }, async ({ page }) => {
    const { cert, key } = etcd.client;
    const files = `--cacert ${etcd.authority.ca} --cert ${cert} --key ${key}`;
    const password = page.getByTestId('connect-password');
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('remote-name').fill('production');
    await page
      .getByTestId('remote-address')
      .fill(`etcdctl --endpoints=${etcd.url} ${files} --user=root`);
    await page.getByTestId('remote-connect').click();
    await expect(page.getByTestId('try-result')).toContainText('Enter the password for root');
    await expect(password).toBeFocused();
    await screenshots(page, 'connect-password');
    await page.getByTestId('connect-changes').selectOption('guarded');
    await password.fill('secret');
    await password.press('Enter');
    await expect(page.getByTestId('guarded')).toBeVisible();

    await page.getByTestId('sidebar-production').click({ button: 'right', delay: 100 });
    await page.getByRole('menuitem', { name: 'Duplicate…' }).click();
    await expect(page.getByTestId('connect-user')).toBeFocused();
    await screenshots(page, 'connect-duplicate');
    await page.keyboard.type('somebody');
    await page.keyboard.press('Tab');
    await page.keyboard.type('word');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('current-user')).toContainText('somebody');
    await expect(page.getByTestId('guarded')).toHaveAttribute('title', /^You must type/);

    await page.getByTestId('sidebar-production').press('Shift+F10');
    await screenshots(page, 'sidebar-menu');
    await page.getByRole('menuitem', { name: 'Export connection…' }).click();
    await expectAccessible(page, 'export-cluster');
    await screenshots(page, 'export-cluster');
    const { path } = await savedBy(page, () => page.getByTestId('export-cluster-do').click());
    const { clusters } = JSON.parse(readFileSync(path, 'utf8'));
    expect(clusters).toMatchObject([{ name: 'production', user: 'root', guarded: true }]);
    await expect(page.getByTestId('sidebar-production')).toBeFocused();
    await expect(page.getByTestId('cluster-menu')).toContainText('production-copy');
  });

  test(
    'reports each missing setting, stores secrets separately, and can be edited',
    inFull,
    async ({ page, dataDir }) => {
      await page.getByTestId('add-cluster').click();
      // TLS is detected without being specified.
      await page.getByTestId('remote-address').fill(etcd.address);
      await page.getByTestId('remote-address').press('Enter');
      const fill = (field: string, text: string) => page.getByTestId(`connect-${field}`).fill(text);
      const shows = (code: string) =>
        expect(page.getByTestId('try-result')).toHaveAttribute('data-problem', code);
      const tryIt = async () => {
        await page.getByTestId('connect-try').click();
        await expect(page.getByTestId('connect-try')).not.toContainText('Testing');
      };
      await shows('untrusted');
      await screenshots(page, 'connect-untrusted');
      await fill('ca', etcd.authority.ca);
      await fill('server-name', 'etcd.example');
      await tryIt();
      await shows('wrongName');
      await fill('server-name', '');
      await tryIt();
      await shows('certificateDemanded');
      await page.getByTestId('connect-cert-file').setInputFiles(etcd.client.cert);
      await fill('key', readFileSync(etcd.client.key, 'utf8'));
      await tryIt();
      await shows('certificateUser');
      await fill('user', 'somebody');
      await fill('password', 'wrong');
      await tryIt();
      await shows('authFailed');
      await screenshots(page, 'connect-login');
      await fill('password', 'word');
      await fill('name', 'safe');
      await page.getByTestId('connect-save').click();
      // The previous cluster is healthy too, and its menu would close on the switch, so wait for the new name.
      await expect(page.getByTestId('cluster-menu')).toContainText('safe');
      await healthy(page);
      const secrets = join(dataDir, 'secrets.json');
      expect(statSync(secrets).mode & 0o777).toBe(0o600);
      expect(readFileSync(join(dataDir, 'remotes.json'), 'utf8')).not.toMatch(/word|PRIVATE KEY/);

      // Edit the connection to sign in as root.
      await page.getByTestId('cluster-menu').click();
      await page.getByRole('menuitem', { name: 'Edit connection…' }).click();
      await expect(page.getByTestId('connect-user')).toHaveValue('somebody');
      await expect(page.getByTestId('connect-password')).toHaveValue('');
      await expect(page.getByTestId('connect-save')).toBeDisabled();
      await tryIt();
      await expect(page.getByTestId('try-result')).toHaveAttribute('data-ok', 'true');
      await screenshots(page, 'connect-edit');
      await fill('user', 'root');
      await fill('password', 'secret');
      await page.getByTestId('connect-save').click();
      await healthy(page);
      await goTo(page, 'keys');
      await expect(page.getByTestId('key-row').filter({ hasText: '/app/key' })).toHaveCount(1);

      // A restart invalidates the token, and the app signs in again automatically.
      await goTo(page, 'watch');
      await page.getByTestId('watch-new').click();
      await page.getByTestId('watch-key').fill('/app/');
      await page.getByTestId('watch-start').click();
      await expect(page.getByTestId('watch-status')).toBeVisible();
      await etcd.restart();
      await healthy(page);
      etcd.ctl('--user', 'somebody:word', 'put', '/app/other', 'seen');
      await expect(page.getByTestId('watch-event').filter({ hasText: '/app/other' })).toHaveCount(
        1,
        {
          timeout: 20_000,
        },
      );
    },
  );
});
