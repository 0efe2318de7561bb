/** A namespace is deleted before the app starts. An operator takes the primary action of each screen, and runs the printed commands. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { hasKubernetes } from '#remote/testing/kubernetes.ts';
import type { Listed } from '#services/kubernetes/testing/cluster-content.ts';
import { runScript } from '#services/kubernetes/testing/run-script.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { expect, goTo, healthy, screenshots, test } from '../fixtures.ts';
import { openInBrowser, serve } from '../hosts.ts';
import { savedBy } from '../saved.ts';
import { startControlPlane } from './control-plane.ts';

const SHOP = join(import.meta.dirname, '../../../src-main/services/kubernetes/testing/shop.yaml');
/** Restoring a version that is marked for deletion loses the objects again within seconds. */
const SURVIVAL_MS = 60_000;
/** Beside other tests, the download of the large database can take more than a minute. */
const SNAPSHOT_TIMEOUT_MS = 240_000;

const stops: (() => Promise<unknown>)[] = [];
test.afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

test('a deleted namespace is recovered from History in six steps', inFull, async () => {
  test.skip(
    !hasKubernetes || !has('bash', 'etcd', 'kubectl', 'kube-controller-manager'),
    'Kubernetes was not found',
  );
  test.setTimeout(600_000);
  const { etcd, kubernetes, encryptionConfig, kubectl } = await startControlPlane((stop) =>
    stops.push(stop),
  );
  await kubectl('apply', '-n', 'shop', '-f', SHOP);
  await kubectl('wait', '--for=condition=Established', 'crd', '--all');
  const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w' } };
  await kubernetes.ask('POST', '/apis/example.com/v1/namespaces/shop/widgets', widget);
  const kinds = (await kubectl('api-resources', '--namespaced', '--verbs=list', '-o', 'name'))
    .trim()
    .split('\n')
    .filter((name) => !name.startsWith('events'));
  const listObjects = async (): Promise<string[]> => {
    const items: (Listed & { data?: unknown })[] = JSON.parse(
      await kubectl('get', kinds.join(), '-n', 'shop', '-o', 'json'),
    ).items;
    return items
      .filter(({ metadata }) => !metadata.ownerReferences)
      .map(({ kind, metadata, data }) => `${kind} ${metadata.name} ${JSON.stringify(data)}`);
  };
  // A cluster deletes objects all the time, and the API server compacts it every few minutes.
  const churn = async (count: number) => {
    for (let i = 0; i < count; i++) {
      const metadata = { name: `job-${i}` };
      await kubernetes.ask('POST', '/api/v1/namespaces/default/configmaps', { metadata });
      await kubernetes.ask('DELETE', `/api/v1/namespaces/default/configmaps/${metadata.name}`);
    }
  };
  await kubectl('create', 'configmap', 'ledger', '-n', 'shop', '--from-literal=mode=old');
  await churn(5);
  const { cert, key } = etcd.client;
  const access = [`--endpoints=${etcd.url}`, `--cacert=${etcd.authority.ca}`];
  access.push(`--cert=${cert}`, `--key=${key}`);
  const { revision } = JSON.parse(etcdctl(...access, 'get', '-w', 'json', '/')).header;
  etcdctl(...access, 'compaction', `${revision}`);
  await churn(20);
  await kubectl('patch', 'configmap', 'ledger', '-n', 'shop', '-p', '{"data":{"mode":"newest"}}');
  await kubectl('create', 'configmap', 'added-late', '-n', 'shop', '--from-literal=a=b');
  const before = await listObjects();
  await Promise.all([kubectl('delete', 'namespace', 'shop'), churn(10)]);
  await churn(5);

  const app = await openInBrowser(await serve(join(etcd.dir, 'app')));
  stops.push(() => app.close());
  const { page } = app;
  const id = (testid: string) => page.getByTestId(testid);
  page.setDefaultTimeout(60_000);
  await healthy(page);
  await id('add-cluster').click();
  await id('remote-connect').click();
  await id('connect-paste').fill(`etcdctl ${access.join(' ')}`);
  await expect(id('connect-page')).toContainText('Found:');
  await id('connect-save').click();
  await id('nav-kubernetes').waitFor();

  const takePrimary = (testid: string) =>
    id(testid).locator('button.primary:not([disabled], [aria-disabled=true])').click();
  const startMs = Date.now();
  await goTo(page, 'history');
  await page.getByRole('radio', { name: 'Deletions' }).click();
  await id('history-entry')
    .filter({ hasText: 'namespaces/shop' })
    .filter({ hasText: 'Deleted' })
    .click();
  await expect(id('history-run')).toHaveCount(0);
  await takePrimary('history-detail');
  await expect(id('manifests-deadline')).toBeVisible();
  await takePrimary('manifests-dialog');
  await id('encryption-chooser').setInputFiles(encryptionConfig);
  await id('manifests-decrypt').waitFor({ state: 'detached' });
  const saved = await savedBy(page, () => takePrimary('manifests-dialog'));
  test.info().annotations.push({ type: 'export', description: `${Date.now() - startMs} ms` });
  await expect(id('manifests-result')).toHaveText(/before the deletion\s*$/);
  await expect(id('history-revert')).toHaveCount(0);
  await screenshots(page, 'kubernetes-drill');

  copyFileSync(saved.path, join(kubernetes.dir, saved.name));
  const commands = await id('manifests-command').locator('code').allTextContents();
  await runScript(kubernetes, 'bash', commands.join('\n'));
  page.setDefaultTimeout(SNAPSHOT_TIMEOUT_MS);
  await Promise.all([
    savedBy(page, () => id('manifests-snapshot').click()),
    page.waitForTimeout(SURVIVAL_MS),
  ]);
  expect(await listObjects()).toEqual(expect.arrayContaining(before));
});
