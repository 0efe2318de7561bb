import { expect, it } from 'vitest';
import type { KubeCredentials, KubeEtcd } from '#contract/clusters/kubernetes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { ConnectForm } from './connect-form.svelte.ts';

const etcd = (namespace: string, isSecure: boolean): KubeEtcd => ({
  kind: 'chart',
  namespace,
  labels: 'app=etcd',
  pods: [],
  endpoints: [`${isSecure ? 'https' : 'http'}://etcd.${namespace}:2379`],
  isSecure,
});
const nothing: KubeCredentials = {
  ca: null,
  cert: null,
  key: null,
  login: null,
  onNode: null,
  refused: null,
};
const ca = { name: 'shop-certs', key: 'ca.crt' };
const login = { user: 'root', password: { name: 'team', key: 'password' } };

it('selecting an etcd in Kubernetes replaces the credentials of the previous selection', async () => {
  const fake = new FakeClient();
  const clusters = [etcd('shop', true), etcd('team', false)] as const;
  fake.answer('kubernetes.contexts', () => ({ files: [], names: ['prod'], current: 'prod' }));
  fake.answer('kubernetes.find', () => ({
    clusters: [...clusters],
    namespaces: null,
    refused: null,
  }));
  fake.answer('kubernetes.credentials', ({ namespace }) =>
    namespace === 'shop' ? { ...nothing, ca } : { ...nothing, login },
  );
  const form = new ConnectForm(fake.client, () => []);
  form.fields.tunnel.kind = 'kubernetes';
  expect(await form.fields.tunnel.kube.open()).toBeNull();
  const choose = async (chosen: KubeEtcd) => {
    form.fields.selectEtcd(chosen);
    void form.runTest();
    await expect.poll(() => fake.calls.at(-1)?.name).toBe('clusters.testEndpoints');
    fake.lastCall('clusters.testEndpoints').resolve([]);
    await expect.poll(() => form.test.isRunning).toBe(false);
    return fake.lastCall('clusters.testEndpoints').input;
  };
  expect(await choose(clusters[0])).toMatchObject({
    endpoints: ['https://etcd.shop:2379'],
    tls: { ca: { kind: 'secret', ...ca } },
  });
  const next = await choose(clusters[1]);
  expect(next).toMatchObject({ user: { name: 'root', password: 'secret:team/password' } });
  expect(next).not.toHaveProperty('tls');
  expect(form.fields.tls.ca.text).toBe('');

  const asked = fake.calls.length;
  await form.fields.tunnel.kube.searchIfChanged();
  expect(fake.calls).toHaveLength(asked);
  form.fields.tunnel.kube.namespace = 'shop';
  await form.fields.tunnel.kube.searchIfChanged();
  expect(fake.calls.at(-1)?.input).toEqual({ context: 'prod', namespace: 'shop' });
});

it('a saved connection keeps its context even if the kubeconfig no longer has it', async () => {
  const fake = new FakeClient();
  fake.answer('kubernetes.contexts', () => ({ files: [], names: ['test'], current: 'test' }));
  const { kube } = new ConnectForm(fake.client, () => []).fields.tunnel;
  kube.load({ kind: 'kubernetes', context: 'prod', namespace: 'shop', labels: 'app=etcd' });
  void kube.open();
  await expect.poll(() => fake.calls.at(-1)?.name).toBe('kubernetes.find');
  expect(fake.lastCall('kubernetes.find').input).toEqual({ context: 'prod' });
});
