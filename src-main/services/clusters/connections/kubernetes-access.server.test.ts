import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findCredentials, findEtcd } from '#remote/kubernetes/find.ts';
import { Ssh } from '#remote/ssh/ssh.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { chartEtcd } from '#remote/testing/kubernetes-pods.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { testEndpoints } from './endpoint-test.ts';
import { accessSettings } from './profile-access.ts';

describe.skipIf(!hasKubernetes || !hasEtcd)('etcd from a Helm chart', inFull, () => {
  let kubernetes: TestKubernetes;
  let etcd: TestMember;
  beforeAll(async () => {
    [kubernetes, etcd] = await Promise.all([TestKubernetes.start(), startMember('etcd')]);
    enableAuth((...args) => etcdctl('--endpoints', etcd.clientUrl, ...args));
    const port = Number(new URL(etcd.clientUrl).port);
    kubernetes.kubelet.ports.set('default/orders-etcd-0:2379', port);
    await kubernetes.createPod(chartEtcd('default', 'orders'), '10.244.0.7');
    await kubernetes.ask('POST', '/api/v1/namespaces/default/secrets', {
      metadata: { name: 'orders-etcd' },
      data: { 'etcd-root-password': Buffer.from('secret').toString('base64') },
    });
  });
  afterAll(async () => {
    await Promise.all([kubernetes?.dispose(), etcd?.dispose()]);
  });

  it('accepts a root login with the password from its Secret', async () => {
    const kubeTarget = { kubeconfig: kubernetes.kubeconfig, context: 'admin' };
    const [found] = (await findEtcd(kubeTarget)).clusters;
    if (found === undefined) throw new Error('none');
    const { namespace, labels, endpoints } = found;
    const { login } = await findCredentials({ ...kubeTarget, namespace, labels });
    const password = { name: 'orders-etcd', key: 'etcd-root-password' };
    expect(login).toEqual({ user: 'root', password });
    const tryWith = async (written: string) => {
      const user = { name: 'root', password: written };
      const via = { kind: 'kubernetes', ...kubeTarget, namespace, labels } as const;
      return testEndpoints(endpoints, accessSettings({ endpoints, user, via }, {}, new Ssh()));
    };
    expect(await tryWith('secret:orders-etcd/etcd-root-password')).toMatchObject([{ ok: true }]);
    expect(await tryWith('secret:orders-etcd/other')).toMatchObject([
      { problem: 'authFailed', error: 'the password is not in the Secret orders-etcd/other' },
    ]);
    expect(await tryWith('secret:gone/other')).toMatchObject([{ ok: false, problem: 'way' }]);
  });
});
