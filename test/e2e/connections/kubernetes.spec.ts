import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { kubeadmEtcd, NODE_ADDRESS, vclusterEtcd } from '#remote/testing/kubernetes-pods.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, goTo, healthy, ownApp, screenshots, test } from '../fixtures.ts';

test.describe('an etcd inside Kubernetes', { tag: [inFull.tag, ownApp.tag] }, () => {
  test.skip(!hasEtcd || !hasKubernetes, 'etcd or an API server of Kubernetes is not there');
  let etcd: SecureEtcd;
  let kubernetes: TestKubernetes;
  const { KUBECONFIG } = process.env;
  test.beforeAll(async () => {
    [etcd, kubernetes] = await Promise.all([SecureEtcd.start(), TestKubernetes.start()]);
    process.env.KUBECONFIG = kubernetes.kubeconfig;
    const server = await etcd.authority.sign('dev', 'DNS:dev-etcd-0.dev-etcd-headless.team');
    await etcd.restart({ server, demandsCertificate: true });
    kubernetes.kubelet.ports.set('team/dev-etcd-0:2379', Number(etcd.address.split(':')[1]));
    await kubernetes.ask('POST', '/api/v1/namespaces', { metadata: { name: 'team' } });
    const read = (path: string) => readFile(path, 'base64');
    await kubernetes.ask('POST', '/api/v1/namespaces/team/secrets', {
      metadata: { name: 'dev-certs' },
      data: {
        'etcd-ca.crt': await read(etcd.authority.ca),
        'etcd-healthcheck-client.crt': await read(etcd.client.cert),
        'etcd-healthcheck-client.key': await read(etcd.client.key),
      },
    });
    await kubernetes.createPod(kubeadmEtcd(), NODE_ADDRESS);
    await kubernetes.createPod(vclusterEtcd('team', 'dev'), '10.244.0.10');
  });
  test.afterAll(async () => {
    process.env.KUBECONFIG = KUBECONFIG;
    await Promise.all([etcd?.dispose(), kubernetes?.dispose()]);
  });

  test('is selected from the pods of a context, and uses the certificates from its Secret', async ({
    page,
  }) => {
    const loggedIn = join(kubernetes.dir, 'logged-in');
    const script = `echo 'Open https://login.example/device and enter ABCD-1234' >&2
      while [ ! -e "$0" ]; do sleep 0.1; done; echo '{"status":{"token":"admin"}}'`;
    const exec = {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: 'sh',
      args: ['-c', script, loggedIn],
    };
    const config = parse(await readFile(kubernetes.kubeconfig, 'utf8'));
    await writeFile(
      kubernetes.kubeconfig,
      stringify({ ...config, users: [{ name: 'admin', user: { exec } }] }),
    );
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('remote-connect').click();
    const reach = page.getByTestId('connect-reach');
    await reach.getByRole('radio', { name: 'In Kubernetes' }).click();
    await expect(page.getByTestId('plugin-output')).toContainText('enter ABCD-1234');
    await expectAccessible(page, 'plugin-output');
    await screenshots(page, 'kubernetes-device-code');
    await writeFile(loggedIn, '');
    await expect(page.getByTestId('plugin-output')).toBeHidden();
    const found = page.getByTestId('connect-etcd');
    await expect(found).toHaveText([/Control plane.*kube-system/, /vcluster.*team.*:2379/]);
    await found.first().click();
    await expect(page.getByTestId('connect-on-node')).toContainText(`ssh ${NODE_ADDRESS} sudo cat`);
    await screenshots(page, 'kubernetes-on-node');
    await found.last().click();
    await expect(page.getByTestId('connect-ca')).toHaveValue('secret:dev-certs/etcd-ca.crt');
    await screenshots(page, 'kubernetes-found');
    await page.getByTestId('connect-save').click();
    await healthy(page);
    await goTo(page, 'keys');
    await page.getByTestId('keys-empty').getByRole('button', { expanded: false }).click();
    await expect(page.getByTestId('keys-empty')).toContainText('kubectl port-forward');
    await expect(page.getByTestId('cluster-health')).toBeVisible();
  });
});
