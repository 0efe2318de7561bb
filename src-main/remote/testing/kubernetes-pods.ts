/** etcd pods as common installers create them. */
import type { Manifest } from './kubernetes.ts';

/** The node's address is in a documentation range, so only the tunnel under test can reach it. */
export const NODE_ADDRESS = '192.0.2.10';

type PodManifest = Manifest & { spec: { containers: object[]; [field: string]: unknown } };

/** The pod that kubeadm 1.34 creates on the node control-1. */
export function kubeadmEtcd(): PodManifest {
  const pki = '/etc/kubernetes/pki/etcd';
  return {
    metadata: {
      name: 'etcd-control-1',
      namespace: 'kube-system',
      labels: { component: 'etcd', tier: 'control-plane' },
    },
    spec: {
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      containers: [
        {
          name: 'etcd',
          image: 'registry.k8s.io/etcd:3.6.5-0',
          command: [
            'etcd',
            `--advertise-client-urls=https://${NODE_ADDRESS}:2379`,
            `--cert-file=${pki}/server.crt`,
            '--client-cert-auth=true',
            '--data-dir=/var/lib/etcd',
            `--key-file=${pki}/server.key`,
            `--listen-client-urls=https://127.0.0.1:2379,https://${NODE_ADDRESS}:2379`,
            `--listen-peer-urls=https://${NODE_ADDRESS}:2380`,
            '--name=control-1',
            `--trusted-ca-file=${pki}/ca.crt`,
          ],
          volumeMounts: [
            { mountPath: '/var/lib/etcd', name: 'etcd-data' },
            { mountPath: pki, name: 'etcd-certs' },
          ],
        },
      ],
      volumes: [
        { name: 'etcd-certs', hostPath: { path: pki, type: 'DirectoryOrCreate' } },
        { name: 'etcd-data', hostPath: { path: '/var/lib/etcd', type: 'DirectoryOrCreate' } },
      ],
    },
  };
}

/** A member of Bitnami's StatefulSet with the chart's defaults: a password and no TLS. */
export function chartEtcd(namespace: string, release: string, index = 0): PodManifest {
  const set = `${release}-etcd`;
  const name = `${set}-${index}`;
  const domain = `${namespace}.svc.cluster.local:2379`;
  const urls = `http://$(MY_POD_NAME).${set}-headless.${domain},http://${set}.${domain}`;
  return {
    metadata: {
      name,
      namespace,
      labels: {
        'app.kubernetes.io/component': 'etcd',
        'app.kubernetes.io/instance': release,
        'app.kubernetes.io/managed-by': 'Helm',
        'app.kubernetes.io/name': 'etcd',
        'app.kubernetes.io/version': '3.6.4',
        'controller-revision-hash': `${set}-5d8f6c9b7`,
        'helm.sh/chart': 'etcd-12.0.14',
        'statefulset.kubernetes.io/pod-name': name,
      },
    },
    spec: {
      hostname: name,
      subdomain: `${set}-headless`,
      containers: [
        {
          name: 'etcd',
          image: 'registry-1.docker.io/bitnami/etcd:3.6.4',
          env: [
            { name: 'MY_POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
            {
              name: 'ETCD_ROOT_PASSWORD',
              valueFrom: { secretKeyRef: { name: set, key: 'etcd-root-password' } },
            },
            { name: 'ETCD_ADVERTISE_CLIENT_URLS', value: urls },
            { name: 'ETCD_LISTEN_CLIENT_URLS', value: 'http://0.0.0.0:2379' },
          ],
        },
      ],
    },
  };
}

/** The etcd of Cilium's cluster mesh. */
export function ciliumEtcd(): PodManifest {
  const certificates = '/var/lib/etcd-secrets';
  const secret = (name: string) => ({
    projected: { sources: [{ secret: { name, items: pair } }] },
  });
  const pair = ['tls.crt', 'tls.key', 'ca.crt'].map((key) => ({ key, path: key }));
  const image = 'quay.io/cilium/clustermesh-apiserver:v1.18.1';
  return {
    metadata: {
      name: 'clustermesh-apiserver-6b7f8c9d5-x2v4q',
      namespace: 'kube-system',
      labels: {
        'app.kubernetes.io/name': 'clustermesh-apiserver',
        'app.kubernetes.io/part-of': 'cilium',
        'k8s-app': 'clustermesh-apiserver',
        'pod-template-hash': '6b7f8c9d5',
      },
    },
    spec: {
      containers: [
        {
          name: 'etcd',
          image,
          command: ['/usr/bin/etcd'],
          args: [
            '--client-cert-auth',
            `--trusted-ca-file=${certificates}/ca.crt`,
            `--cert-file=${certificates}/tls.crt`,
            `--key-file=${certificates}/tls.key`,
            '--listen-client-urls=https://127.0.0.1:2379,https://[$(HOSTNAME_IP)]:2379',
            '--advertise-client-urls=https://[$(HOSTNAME_IP)]:2379',
          ],
          env: [{ name: 'HOSTNAME_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
          volumeMounts: [{ name: 'etcd-server-secrets', mountPath: certificates }],
        },
        {
          name: 'apiserver',
          image,
          volumeMounts: [{ name: 'etcd-admin-client', mountPath: '/var/lib/cilium/etcd-secrets' }],
        },
      ],
      volumes: [
        { name: 'etcd-server-secrets', ...secret('clustermesh-apiserver-server-cert') },
        { name: 'etcd-admin-client', ...secret('clustermesh-apiserver-admin-cert') },
      ],
    },
  };
}

/** The store of a virtual cluster. */
export function vclusterEtcd(namespace: string, release: string): PodManifest {
  const pki = '/run/config/pki';
  const name = `${release}-etcd`;
  return {
    metadata: { name: `${name}-0`, namespace, labels: { app: 'vcluster-etcd', release } },
    spec: {
      hostname: `${name}-0`,
      subdomain: `${name}-headless`,
      containers: [
        {
          name: 'etcd',
          image: 'registry.k8s.io/etcd:3.6.4-0',
          command: [
            'etcd',
            `--cert-file=${pki}/etcd-server.crt`,
            '--client-cert-auth=true',
            `--advertise-client-urls=https://$(NAME).${name}-headless.${namespace}:2379`,
            '--listen-client-urls=https://0.0.0.0:2379',
            `--key-file=${pki}/etcd-server.key`,
            `--trusted-ca-file=${pki}/etcd-ca.crt`,
          ],
          env: [{ name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
          volumeMounts: [{ name: 'certs', mountPath: pki }],
        },
      ],
      volumes: [{ name: 'certs', secret: { secretName: `${release}-certs` } }],
    },
  };
}
