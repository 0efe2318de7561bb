/** Lists the user's Kubernetes contexts and finds etcd clusters in them. */

import type {
  FoundInKubernetes,
  KubeContexts,
  KubeCredentials,
  ViaKubernetes,
} from '../../contract/clusters/kubernetes.ts';
import { tunnelMessage } from '../../messages/tunnels.ts';
import { ApiServer, type KubeTarget } from './api-server.ts';
import { KubeForbidden, kubeError } from './errors.ts';
import { etcdClusters, type Pod, podListSchema } from './etcd-pods.ts';
import { Kubeconfig } from './kubeconfig.ts';
import { MemberPods } from './member-pods.ts';

/** The number of pods that are searched without a filter. Further pods are found only by well-known etcd labels. */
const PAGE = 500;
const KNOWN_LABELS = [
  'component=etcd',
  'app in (etcd,vcluster-etcd)',
  'app.kubernetes.io/name=etcd',
  'app.kubernetes.io/component=etcd',
  'k8s-app in (calico-etcd,clustermesh-apiserver,etcd)',
  'etcd_cluster',
];
/** The namespace of the control plane. */
const SYSTEM = 'kube-system';

export function kubeContexts(kubeconfig?: string): KubeContexts {
  const { files, names, current } = new Kubeconfig(kubeconfig);
  if (names.length === 0)
    throw kubeError('NotFound', tunnelMessage('kubeNoContexts', { files: files.join(', ') }));
  return { files: [...files], names, current };
}

/** Searches all namespaces. If that is forbidden, it searches the context's namespace and kube-system. */
export async function findEtcd(
  place: KubeTarget & { namespace?: string | undefined },
): Promise<FoundInKubernetes> {
  const api = new ApiServer(place);
  try {
    if (place.namespace !== undefined) return await searchNamespaces(api, [place.namespace]);
    try {
      return { clusters: etcdClusters(await podsIn(api, null)), namespaces: null, refused: null };
    } catch (error) {
      if (!(error instanceof KubeForbidden)) throw error;
      return await searchNamespaces(api, [...new Set([await api.namespace(), SYSTEM])]);
    }
  } finally {
    api.dispose();
  }
}

export async function findCredentials(
  place: Omit<ViaKubernetes, 'kind'>,
): Promise<KubeCredentials> {
  const pods = new MemberPods(place);
  try {
    return await pods.credentials();
  } finally {
    pods.dispose();
  }
}

async function searchNamespaces(api: ApiServer, namespaces: string[]): Promise<FoundInKubernetes> {
  const results = await Promise.allSettled(namespaces.map((namespace) => podsIn(api, namespace)));
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  const other = errors.find((error) => !(error instanceof KubeForbidden));
  if (other !== undefined) throw other;
  // The first error is for the user's own namespace, if that failed. An etcd there needs no access to kube-system.
  const [forbidden] = errors as KubeForbidden[];
  return {
    clusters: etcdClusters(
      results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])),
    ),
    namespaces: namespaces.filter((_, index) => results[index]?.status === 'fulfilled'),
    refused: forbidden?.refusal() ?? null,
  };
}

async function podsIn(api: ApiServer, namespace: string | null): Promise<Pod[]> {
  const path = `/api/v1${namespace === null ? '' : `/namespaces/${namespace}`}/pods`;
  const { items, metadata } = await api.get(`${path}?limit=${PAGE}`, podListSchema);
  if (!metadata.continue) return items;
  const labelled = await Promise.all(
    KNOWN_LABELS.map((labels) =>
      api.get(`${path}?labelSelector=${encodeURIComponent(labels)}`, podListSchema),
    ),
  );
  const all = [...items, ...labelled.flatMap((list) => list.items)];
  return [
    ...new Map(all.map((pod) => [`${pod.metadata.namespace}/${pod.metadata.name}`, pod])).values(),
  ];
}
