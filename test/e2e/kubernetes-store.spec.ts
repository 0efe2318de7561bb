import { readFileSync } from 'node:fs';
import { EtcdConnection } from '../../src-main/remote/connection.ts';
import { hasEtcd } from '../../src-main/remote/testing/etcd.ts';
import { fillStore, storedValue } from '../../src-main/services/kubernetes/testing/fill-store.ts';
import { startMember, type TestMember } from '../support/cluster.ts';
import { expectAccessible, stumbles } from './a11y.ts';
import { addRemote, expect, goTo, ownApp, screenshots, test } from './fixtures.ts';
import { savedBy } from './saved.ts';

const SETTINGS = '/registry/configmaps/shop/settings';
const LONG_KEY =
  '/registry/secrets/observability-production/sh.helm.release.v1.kube-prometheus-stack.v112';

let member: TestMember;
let etcd: EtcdConnection;
const put = (key: string, value: Buffer) => etcd.put({ key: Buffer.from(key), value });

test.skip(!hasEtcd, 'etcd is not installed');
test.beforeEach(async () => {
  member = await startMember('etcd');
  etcd = new EtcdConnection([member.clientUrl]);
});
test.afterEach(async () => {
  etcd.dispose();
  await member.dispose();
});

test(
  'a Kubernetes store is connected read-only, summarised and exported',
  ownApp,
  async ({ page }) => {
    await fillStore(etcd);
    await put(SETTINGS, storedValue(SETTINGS));
    await put(LONG_KEY, Buffer.from(`k8s:enc:aescbc:v1:key1:${'x'.repeat(40_000)}`));
    await etcd.deleteRange({ key: Buffer.from('/registry/jobs/shop/migrate') });
    await expect(page.getByTestId('nav-keys')).toBeVisible();
    await expect(page.getByTestId('nav-kubernetes')).toHaveCount(0);
    await addRemote(page, member.clientUrl);
    await expect(page.getByText('Connected read-only')).toBeVisible();
    await goTo(page, 'kubernetes');
    await expect(page.getByTestId('kubernetes-summary')).toContainText('51 objects');
    await expect(page.getByTestId('read-only-offer')).toHaveCount(0);
    const group = (id: string) => page.locator(`[data-testid=kubernetes-group][data-id="${id}"]`);
    await expect(group('minions')).toContainText('Node');
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'kubernetes-kinds');

    await page.getByRole('tab', { name: 'Namespaces' }).click();
    await group('shop').getByTestId('kubernetes-export-row').click();
    await expect(page.getByTestId('manifests-notes')).toContainText('Skipped Secrets');
    await expectAccessible(page, 'manifests-dialog');
    await screenshots(page, 'kubernetes-export');
    await page.getByTestId('manifests-secrets').check();
    await expect(page.getByTestId('manifests-preview')).toContainText('not in the preview');
    await expect(page.getByTestId('manifests-preview')).not.toContainText(/^kind: Secret/m);
    const saved = await savedBy(page, () => page.getByTestId('manifests-save').click());
    expect(saved.name).toMatch(/^shop-with-secrets-.*\.yaml$/);
    expect(readFileSync(saved.path, 'utf8')).toMatch(/^kind: Namespace$.*^kind: Secret$/ms);
    await page.keyboard.press('Escape');

    await group('shop').getByRole('button', { name: 'shop', exact: true }).click();
    await expect(group('jobs')).toContainText('Deleted');
    await screenshots(page, 'kubernetes-namespace');
    await page.getByRole('tab', { name: 'Largest' }).click();
    await screenshots(page, 'kubernetes-largest');
    await page.getByRole('tab', { name: 'Not decoded' }).click();
    await expect(page.getByTestId('kubernetes-object')).toContainText(
      'Encrypted at rest: aescbc key1',
    );
    await page.getByRole('tab', { name: 'Most rewritten' }).click();
    await page.locator(`[data-key="${SETTINGS}"]`).getByRole('button').first().click();
    await expect(page).toHaveURL(/keys\?.*key=%2Fregistry%2Fconfigmaps%2Fshop%2Fsettings/);
  },
);
