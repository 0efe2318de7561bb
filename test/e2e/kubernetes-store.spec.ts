import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { fillStore, storedValue } from '#services/kubernetes/testing/fill-store.ts';
import { etcdctl, startMember, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { expectAccessible, stumbles } from './a11y.ts';
import { addRemote, expect, goTo, ownApp, screenshots, test } from './fixtures.ts';
import { keyAction } from './keys/editing.ts';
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

test('a Kubernetes store is connected read-only, summarised and exported', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page }) => {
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
  await page.getByTestId('manifests-dialog').locator('button.primary').click();
  await expect(page.getByTestId('manifests-notes')).toContainText('Secrets are in clear text');
  await expect(page.getByTestId('manifests-preview')).toContainText('not in the preview');
  await expect(page.getByTestId('manifests-preview')).not.toContainText(/^kind: Secret/m);
  const saved = await savedBy(page, () => page.getByTestId('manifests-save').click());
  expect(saved.name).toMatch(/^shop-with-secrets-.*\.yaml$/);
  expect(readFileSync(saved.path, 'utf8')).toMatch(/^kind: Namespace$.*^kind: Secret$/ms);
  await expect(page.getByTestId('manifests-steps')).toContainText(
    /present content.*kubectl\s+create.*Deploy once.*kubectl replace/s,
  );
  await screenshots(page, 'kubernetes-steps');
  await page.keyboard.press('Escape');

  await group('shop').getByRole('button', { name: 'shop', exact: true }).click();
  await expect(group('jobs')).toContainText('Deleted');
  await screenshots(page, 'kubernetes-namespace');
  await page.getByRole('tab', { name: 'Largest' }).click();
  await screenshots(page, 'kubernetes-largest');
  await page.getByRole('tab', { name: 'Encryption' }).click();
  await expect(page.getByTestId('kubernetes-encryption')).toContainText('stored in clear text');
  await page.getByRole('button', { name: 'aescbc:key1' }).click();
  await expect(page.getByRole('tabpanel')).toContainText('kube-prometheus-stack');
  await page.getByRole('tab', { name: 'Most rewritten' }).click();
  await page.locator(`[data-key="${SETTINGS}"]`).getByRole('button').first().click();
  await expect(page).toHaveURL(/keys\?.*key=%2Fregistry%2Fconfigmaps%2Fshop%2Fsettings/);
});

test('Select all in History exports the deletions that were not loaded', {
  tag: [ownApp.tag, inFull.tag],
}, async ({ page }) => {
  const id = (testid: string) => page.getByTestId(testid);
  const namespace = '/registry/namespaces/shop';
  for (const key of [namespace, SETTINGS]) await put(key, storedValue(key));
  const keys = Array.from({ length: 260 }, (_, i) => `/registry/configmaps/shop/page-${i}`);
  await Promise.all(keys.map((key) => put(key, storedValue(SETTINGS))));
  await Promise.all(keys.map((key) => etcd.deleteRange({ key: Buffer.from(key) })));
  await addRemote(page, member.clientUrl);
  await id('nav-kubernetes').waitFor();
  await goTo(page, 'history');
  await page.getByRole('radio', { name: 'Deletions' }).click();
  await id('history-entry').first().click();
  await page.keyboard.press('ControlOrMeta+a');
  await id('history-selection').getByTestId('manifests-open').click();
  await expect(id('manifests-result')).toContainText('260 objects');
});

test('Watch exports a deleted namespace with its contents', {
  tag: [ownApp.tag, inFull.tag],
}, async ({ page }) => {
  const id = (testid: string) => page.getByTestId(testid);
  const namespace = '/registry/namespaces/shop';
  for (const key of [namespace, SETTINGS]) await put(key, storedValue(key));
  await addRemote(page, member.clientUrl);
  await id('nav-kubernetes').waitFor();
  await goTo(page, 'watch');
  await id('watch-new').click();
  await id('watch-key').fill('/registry/namespaces/');
  await id('watch-key').press('Enter');
  await expect(id('watch-status')).toHaveText(/Live/);
  const metadata = { name: 'shop', deletionTimestamp: '2026-01-01T00:00:00Z' };
  await put(
    namespace,
    Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata })),
  );
  for (const key of [SETTINGS, namespace]) await etcd.deleteRange({ key: Buffer.from(key) });
  await page.locator('[data-testid=watch-event][data-type=delete]').click();
  await id('manifests-open').click();
  await expect(id('manifests-result')).toHaveText(/^\s*2 objects .*before the deletion\s*$/);
});

test('an incomplete export or search is marked, and a re-created namespace can be recovered', {
  tag: [ownApp.tag, inFull.tag],
}, async ({ page }) => {
  const id = (testid: string) => page.getByTestId(testid);
  const namespace = '/registry/namespaces/shop';
  await fillStore(etcd);
  for (const key of [namespace, SETTINGS]) await etcd.deleteRange({ key: Buffer.from(key) });
  await put(namespace, storedValue(namespace));
  await put(LONG_KEY, Buffer.from('k8s:enc:aescbc:v1:key1:x'));
  await addRemote(page, member.clientUrl);
  await goTo(page, 'kubernetes');
  await page.getByRole('tab', { name: 'Namespaces' }).click();
  await page.locator('[data-id=shop]').getByTestId('kubernetes-export-row').click();
  await expect(id('manifests-result')).toContainText('Incomplete');
  await page.locator('summary', { hasText: 'Skipped deleted objects' }).click();
  await expect(id('manifests-notes').getByText(SETTINGS)).toBeVisible();
  await screenshots(page, 'kubernetes-recreated');
  await id('manifests-earlier').click();
  await expect(id('manifests-preview')).toContainText(/^ {2}name: settings$/m);
  await id('manifests-secrets').check();
  await expect(id('manifests-result')).toHaveText(/as of revision \d+\s*$/);
  await page.keyboard.press('Escape');

  await goTo(page, 'keys');
  await id('keys-search').fill('needle');
  await id('find-in-values').click();
  await expect(id('find-incomplete')).toContainText('1 encrypted value was not searched');
  await screenshots(page, 'kubernetes-search');
});

test('a saved connection is offered read-only once, warns about writes and recovers through manifests', {
  tag: [ownApp.tag, inFull.tag],
}, async ({ page }) => {
  const id = (testid: string) => page.getByTestId(testid);
  const warning = id('kubernetes-write-warning');
  const show = (route: string) =>
    page.evaluate(`location.hash = location.hash.split('/').slice(0, 3).join('/') + '/${route}'`);
  const expectManifest = async (name: string) => {
    await id('manifests-open').filter({ visible: true }).last().click();
    await expect(id('manifests-preview')).toContainText(`name: ${name}`);
    await page.keyboard.press('Escape');
    await expect(id('manifests-dialog')).toHaveCount(0);
  };
  await addRemote(page, member.clientUrl);
  await fillStore(etcd);
  const snapshot = join(member.dataDir, 'backup.db');
  etcdctl([member.clientUrl], 'snapshot', 'save', snapshot);
  await etcd.deleteRange({ key: Buffer.from('/registry/jobs/shop/migrate') });
  await goTo(page, 'kubernetes');
  await screenshots(page, 'kubernetes-offer');
  await id('read-only-decline').click();

  await show(`keys?key=${SETTINGS}`);
  await keyAction(page, 'delete');
  await expect(warning).toBeVisible();
  await screenshots(page, 'kubernetes-delete');
  await page.keyboard.press('Escape');
  await page.getByRole('tab', { name: 'History' }).click();
  await expectManifest('settings');
  await screenshots(page, 'kubernetes-history');
  await id('keys-new').click();
  await id('create-key').fill('/app/a');
  await expect(warning).toHaveCount(0);
  await id('create-key').fill('/registry/a');
  await expect(warning).toBeVisible();
  await page.keyboard.press('Escape');

  await show('history?only=deletions');
  await id('history-entry').click();
  await expectManifest('migrate');
  await id('history-revert').click();
  await expect(warning).toBeVisible();
  await screenshots(page, 'kubernetes-restore');
  await page.keyboard.press('Escape');
  await goTo(page, 'keys');
  await id('keys-more').click();
  await id('menu-txn').click();
  await id('txn-add-success-put').click();
  await id('txn-key').last().fill('/registry/a');
  await expect(warning).toBeVisible();

  await show('history?since=oldest');
  await page.reload();
  await expect(id('nav-kubernetes')).toBeVisible();
  await expect(id('read-only-offer')).toHaveCount(0);
  await expect(id('history-entry').first()).toContainText('migrate');
  await screenshots(page, 'kubernetes-changes');
  const revision = (await etcd.range({ key: Buffer.from('a') })).header?.revision ?? 0;
  await show(`history?since=${revision - 1}`);
  await expect(id('history-entry')).toHaveCount(1);
  await id('history-compare-period').click();
  await expect(id('compare-row')).toHaveCount(1);
  await expectManifest('migrate');
  await id('compare-row').click();
  await screenshots(page, 'kubernetes-diff');
  await id('compare-apply-right').click();
  await expect(warning).toBeVisible();
  await page.keyboard.press('Escape');

  const dataTransfer = await page.evaluateHandle(
    (base64) => {
      const transfer = new DataTransfer();
      const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
      transfer.items.add(new File([bytes], 'backup.db'));
      return transfer;
    },
    readFileSync(snapshot, 'base64'),
  );
  const liveUrl = page.url().replace(/\/compare.*/, '');
  await id('cluster-menu').dispatchEvent('drop', { dataTransfer });
  await expect(page).not.toHaveURL(new RegExp(liveUrl));
  await goTo(page, 'kubernetes');
  await expect(id('kubernetes-summary')).toContainText('51 objects');
  await show('keys?key=/registry/jobs/shop/migrate');
  await screenshots(page, 'kubernetes-snapshot-key');
  await expectManifest('migrate');
});
