import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { errorMessage } from '#base/errors.ts';
import { until } from '#base/testing/wait.ts';
import type { KubeEtcd, KubeRefusal } from '#contract/clusters/kubernetes.ts';
import { MetricsSource } from '#services/shared/metrics-source.ts';
import { inFull } from '#test/support/full.ts';
import { Access } from '../access.ts';
import { EtcdConnection } from '../connection.ts';
import { Authority } from '../testing/certificates.ts';
import { hasEtcd } from '../testing/etcd.ts';
import { hasKubernetes, type Manifest, TestKubernetes } from '../testing/kubernetes.ts';
import { kubeadmEtcd, NODE_ADDRESS, vclusterEtcd } from '../testing/kubernetes-pods.ts';
import { SecureEtcd } from '../testing/secure-etcd.ts';
import type { TlsSettings } from '../tls/tls-material.ts';
import { findCredentials, findEtcd } from './find.ts';
import { KubernetesTunnel } from './kubernetes-tunnel.ts';

const TEAM = '/api/v1/namespaces/team';

describe.skipIf(!hasKubernetes || !hasEtcd)('etcd inside Kubernetes', inFull, () => {
  let kubernetes: TestKubernetes;
  let etcd: SecureEtcd;
  let port: number;
  beforeAll(async () => {
    [kubernetes, etcd] = await Promise.all([TestKubernetes.start(), SecureEtcd.start()]);
    port = Number(etcd.address.split(':')[1]);
    const names = `IP:${NODE_ADDRESS},IP:127.0.0.1,DNS:dev-etcd-0.dev-etcd-headless.team`;
    const server = await etcd.authority.sign('control-1', names);
    await etcd.restart({ server, demandsCertificate: true });
    kubernetes.kubelet.ports.set('kube-system/etcd-control-1:2379', port);
    kubernetes.kubelet.ports.set('team/dev-etcd-0:2379', port);
    await kubernetes.createPod(kubeadmEtcd(), NODE_ADDRESS);
    await kubernetes.ask('POST', '/api/v1/namespaces', { metadata: { name: 'team' } });
    await kubernetes.createPod(vclusterEtcd('team', 'dev'), '10.244.0.10');
    await kubernetes.ask('POST', `${TEAM}/secrets`, {
      metadata: { name: 'dev-certs' },
      data: await certificates(etcd.authority),
    });
  });
  afterAll(async () => {
    await Promise.all([kubernetes?.dispose(), etcd?.dispose()]);
  });

  /** Returns certificates under vcluster's file names. `authority` signs the client certificate. */
  async function certificates(authority: Authority): Promise<Record<string, string>> {
    const client = await authority.sign('healthcheck', 'DNS:client');
    const files = {
      'etcd-ca.crt': etcd.authority.ca,
      'etcd-healthcheck-client.crt': client.cert,
      'etcd-healthcheck-client.key': client.key,
    };
    const read = async ([name, path]: [string, string]) => [name, await readFile(path, 'base64')];
    return Object.fromEntries(await Promise.all(Object.entries(files).map(read)));
  }

  const kubeTarget = (context = 'admin') => ({ kubeconfig: kubernetes.kubeconfig, context });

  async function find(kind: KubeEtcd['kind']): Promise<KubeEtcd> {
    const { clusters } = await findEtcd(kubeTarget());
    const found = clusters.find((cluster) => cluster.kind === kind);
    if (found === undefined) throw new Error(`there is no ${kind}`);
    return found;
  }

  /** Opens a connection that lasts until the end of the test. */
  function connect(
    { namespace, labels, endpoints }: KubeEtcd,
    tls: (tunnel: KubernetesTunnel) => Omit<TlsSettings, 'skipVerify'>,
  ) {
    const tunnel = new KubernetesTunnel({ kind: 'kubernetes', ...kubeTarget(), namespace, labels });
    const access = new Access({ tls: { ...tls(tunnel), skipVerify: false }, tunnel: tunnel });
    const connection = new EtcdConnection(endpoints, { access });
    return {
      revision: async () => {
        const limits = { timeoutMs: 10_000 };
        return (await connection.range({ key: Buffer.from('a') }, limits)).header?.revision ?? 0;
      },
      [Symbol.dispose]: () => {
        connection.dispose();
        access.dispose();
      },
    };
  }

  it('serves its metrics on another port of the pod', async () => {
    const server = createServer((_, response) => response.end('etcd_server_has_leader 1\n'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port: metricsPort } = server.address() as AddressInfo;
    kubernetes.kubelet.ports.set('kube-system/etcd-control-1:2381', metricsPort);
    const { namespace, labels } = await find('controlPlane');
    const tunnel = new KubernetesTunnel({ kind: 'kubernetes', ...kubeTarget(), namespace, labels });
    const access = new Access({ tunnel });
    onTestFinished(() => {
      access.dispose();
      server.close().closeAllConnections();
    });
    for (const host of [NODE_ADDRESS, '127.0.0.1']) {
      const { metrics } = await new MetricsSource(access).scrape(`http://${host}:2381`);
      expect(metrics.value('etcd_server_has_leader'), host).toBe(1);
    }
  });

  it('is found and read, and found again when its pod was replaced', async () => {
    const cluster = await find('controlPlane');
    const { onNode } = await findCredentials({ ...kubeTarget(), ...cluster });
    const pki = '/etc/kubernetes/pki/etcd';
    expect(onNode?.command.join(' ')).toBe(
      `ssh ${NODE_ADDRESS} sudo cat ${pki}/ca.crt ${pki}/healthcheck-client.crt ${pki}/healthcheck-client.key`,
    );
    const file = (path: string) => ({ kind: 'file' as const, path });
    const { cert, key } = etcd.client;
    using calls = connect(cluster, () => ({
      ca: file(etcd.authority.ca),
      cert: file(cert),
      key: file(key),
    }));
    expect(await calls.revision()).toBeGreaterThan(0);
    const pod = kubeadmEtcd();
    await kubernetes.ask('DELETE', '/api/v1/namespaces/kube-system/pods/etcd-control-1', {
      gracePeriodSeconds: 0,
    });
    kubernetes.kubelet.cut();
    await until('the pod is missed', async () => {
      const outcome = await calls.revision().then(String, errorMessage);
      return outcome.includes('no etcd in the namespace kube-system') || undefined;
    });
    pod.metadata.name = 'etcd-control-1b';
    kubernetes.kubelet.ports.set('kube-system/etcd-control-1b:2379', port);
    await kubernetes.createPod(pod, NODE_ADDRESS);
    await until('the new pod responds', () => calls.revision().catch(() => undefined));
  });

  it('is probed for TLS if its settings are in a file, as in RKE2', async () => {
    const metadata = { name: 'etcd-rke2', namespace: 'default', labels: { app: 'rke2' } };
    const containers = [
      { name: 'etcd', image: 'rancher/hardened-etcd', args: ['--config-file=/config'] },
    ];
    await kubernetes.createPod({ metadata, spec: { containers } }, '10.244.0.20');
    kubernetes.kubelet.ports.set('default/etcd-rke2:2379', port);
    expect((await find('other')).endpoints).toEqual(['https://127.0.0.1:2379']);
  });

  it('is reached with the certificates in its Secret, which are reloaded after a change', async () => {
    const cluster = await find('vcluster');
    const { ca, cert, key, refused } = await findCredentials({ ...kubeTarget(), ...cluster });
    expect([refused, ca?.key, cert?.key, key?.key]).toEqual([
      null,
      'etcd-ca.crt',
      'etcd-healthcheck-client.crt',
      'etcd-healthcheck-client.key',
    ]);
    if (ca === null || cert === null || key === null) return;
    const foreign = await certificates(new Authority(kubernetes.dir, 'foreign'));
    await kubernetes.ask('PATCH', `${TEAM}/secrets/dev-certs`, { data: foreign });
    using calls = connect(cluster, (tunnel) => ({
      ca: tunnel.secret(ca),
      cert: tunnel.secret(cert),
      key: tunnel.secret(key),
    }));
    await expect(calls.revision()).rejects.toThrow();
    const data = await certificates(etcd.authority);
    await kubernetes.ask('PATCH', `${TEAM}/secrets/dev-certs`, { data });
    await until('the new files are used', () => calls.revision().catch(() => undefined));

    await kubernetes.ask('PATCH', `${TEAM}/secrets/dev-certs`, { data: { [key.key]: null } });
    using later = connect(cluster, (tunnel) => ({
      ca: tunnel.secret(ca),
      cert: tunnel.secret(cert),
      key: tunnel.secret(key),
    }));
    await expect(later.revision()).rejects.toThrow(`is not in the Secret dev-certs/${key.key}`);
    await kubernetes.ask('PATCH', `${TEAM}/secrets/dev-certs`, { data });
    await until('the Secret is read again', () => later.revision().catch(() => undefined));
  });

  it('is found by a user without permissions after the suggested RBAC manifests are applied', async () => {
    const jane = { ...kubeTarget('jane'), namespace: 'team' };
    const { refused, clusters } = await findEtcd(jane);
    expect([clusters, refused?.message]).toEqual([
      [],
      'Kubernetes does not let jane list pods in the namespace team',
    ]);
    await apply(refused);
    const [cluster] = (await until('she may see the pods', async () => {
      const found = await findEtcd(jane);
      return found.clusters.length > 0 ? found.clusters : undefined;
    })) as [KubeEtcd];
    const certificatesOf = () => findCredentials({ ...jane, ...cluster });
    const { refused: secret } = await certificatesOf();
    expect(secret?.message).toBe('Kubernetes does not let jane get secrets in the namespace team');
    await apply(secret);
    const found = await until('she may read the Secret', async () => {
      const now = await certificatesOf();
      return now.refused === null ? now : undefined;
    });
    expect(found.key?.name).toBe('dev-certs');
  });

  /** Applies the manifest as `kubectl apply` does. */
  async function apply(refusal: KubeRefusal | null): Promise<void> {
    for (const document of parseAllDocuments(refusal?.manifest ?? '')) {
      const object = document.toJS() as Manifest & { kind: string };
      const { namespace, name } = object.metadata;
      const list = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/${object.kind.toLowerCase()}s`;
      await kubernetes
        .ask('POST', list, object)
        .catch(() => kubernetes.ask('PUT', `${list}/${name}`, object));
    }
  }
});
