import { expect, test } from 'vitest';
import {
  chartEtcd,
  ciliumEtcd,
  kubeadmEtcd,
  NODE_ADDRESS,
  vclusterEtcd,
} from '../testing/kubernetes-pods.ts';
import { commandToShow, loginOf, nodeFiles } from './etcd-credentials.ts';
import { etcdClusters, podSchema } from './etcd-pods.ts';
import { podAt } from './member-pods.ts';

/** Adds the status that the API server reports for a running pod. */
const running = (pod: object, podIP: string) =>
  podSchema.parse({
    ...pod,
    status: { phase: 'Running', podIP, conditions: [{ type: 'Ready', status: 'True' }] },
  });

test('etcdClusters derives the kind, labels and endpoints of each cluster from its pods', () => {
  const members = [chartEtcd('shop', 'orders'), chartEtcd('shop', 'orders', 1)];
  const found = etcdClusters([
    running(kubeadmEtcd(), NODE_ADDRESS),
    ...members.map((pod, i) => running(pod, `10.244.0.${i}`)),
    running(ciliumEtcd(), '10.244.0.9'),
    running(vclusterEtcd('team', 'dev'), '10.244.0.10'),
    running(
      { metadata: { name: 'web', namespace: 'shop' }, spec: { containers: [{ name: 'web' }] } },
      '10.244.0.11',
    ),
  ]);
  expect(found.map(({ kind, labels, endpoints }) => [kind, labels, ...endpoints])).toEqual([
    ['controlPlane', 'component=etcd,tier=control-plane', `https://${NODE_ADDRESS}:2379`],
    [
      'chart',
      'app.kubernetes.io/component=etcd,app.kubernetes.io/instance=orders,' +
        'app.kubernetes.io/managed-by=Helm,app.kubernetes.io/name=etcd',
      'http://orders-etcd-0.orders-etcd-headless.shop.svc.cluster.local:2379',
      'http://orders-etcd-1.orders-etcd-headless.shop.svc.cluster.local:2379',
    ],
    [
      'cilium',
      'app.kubernetes.io/name=clustermesh-apiserver,app.kubernetes.io/part-of=cilium,k8s-app=clustermesh-apiserver',
      'https://127.0.0.1:2379',
    ],
    ['vcluster', 'app=vcluster-etcd,release=dev', 'https://dev-etcd-0.dev-etcd-headless.team:2379'],
  ]);
});

test('podAt finds a pod by its DNS name or IP address, and returns none for an unknown host', () => {
  const pods = [0, 1].map((i) => running(chartEtcd('shop', 'orders', i), `10.244.0.${i}`));
  const at = (host: string) => podAt(host, pods)?.metadata.name;
  expect(at('orders-etcd-1.orders-etcd-headless.shop.svc.cluster.local')).toBe('orders-etcd-1');
  expect(at('10.244.0.1')).toBe('orders-etcd-1');
  expect(at('orders-etcd.shop.svc.cluster.local')).toBe('orders-etcd-0');
  expect(at('orders-etcd-2.orders-etcd-headless.shop.svc.cluster.local')).toBeUndefined();
  expect(at('10.244.0.7')).toBeUndefined();
});

test("podAt resolves a node name to the etcd pod on that node's host network", () => {
  const pods = ['control-1', 'control-2'].map((nodeName, i) => {
    const { metadata, spec } = kubeadmEtcd();
    const pod = {
      metadata: { ...metadata, name: `etcd-${nodeName}` },
      spec: { ...spec, nodeName },
    };
    return running(pod, `192.0.2.${i}`);
  });
  expect(podAt('control-2', pods)?.metadata.name).toBe('etcd-control-2');
});

test('loginOf finds the Secret with the root password of a Helm chart', () => {
  const login = { user: 'root', password: { name: 'orders-etcd', key: 'etcd-root-password' } };
  const pod = chartEtcd('shop', 'orders');
  expect(loginOf(running(pod, '10.244.0.7'))).toEqual(login);
  const mountPath = '/opt/bitnami/etcd/secrets';
  const etcd = {
    name: 'etcd',
    env: [{ name: 'ETCD_ROOT_PASSWORD_FILE', value: `${mountPath}/etcd-root-password` }],
    volumeMounts: [{ name: 'etcd-secrets', mountPath }],
  };
  const secret = { name: 'orders-etcd' };
  const volumes = [{ name: 'etcd-secrets', projected: { sources: [{ secret }] } }];
  const newer = { ...pod, spec: { containers: [etcd], volumes } };
  expect(loginOf(running(newer, '10.244.0.7'))).toEqual(login);
  expect(loginOf(running(kubeadmEtcd(), NODE_ADDRESS))).toBeNull();
});

test('commandToShow uses ssh, docker or minikube to print the files on a node', () => {
  const pod = running(kubeadmEtcd(), NODE_ADDRESS);
  pod.spec.nodeName = 'control-1';
  const files = nodeFiles(pod) ?? [];
  expect(files).toHaveLength(3);
  const program = (context: string, paths = files) =>
    commandToShow(pod, context, paths).slice(0, 3).join(' ');
  expect(program('prod')).toBe(`ssh ${NODE_ADDRESS} sudo`);
  expect(program('kind-prod')).toBe('docker exec control-1');
  expect(program('minikube', ['/var/lib/minikube/certs/etcd/ca.crt'])).toBe('minikube ssh -p');
});
