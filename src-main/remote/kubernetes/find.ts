/** Lists the user's Kubernetes contexts and finds etcd clusters in them. */

import { scoped } from '#base/disposable.ts';
import type {
  FoundInKubernetes,
  KubeContexts,
  KubeCredentials,
  KubeEtcd,
  ViaKubernetes,
} from '#contract/clusters/kubernetes.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { tlsErrorKind } from '../tls/tls-errors.ts';
import { probeTls } from '../tls/tls-probe.ts';
import { ApiServer, type KubeTarget } from './api-server.ts';
import { KubeForbidden, kubeError } from './errors.ts';
import {
  clientPort,
  etcdClusters,
  etcdContainer,
  isReady,
  isTlsUnknown,
  type Pod,
  podListSchema,
} from './etcd-pods.ts';
import { Kubeconfig } from './kubeconfig.ts';
import { MemberPods } from './member-pods.ts';

const PAGE = 500;
const PROBE_TIMEOUT_MS = 3_000;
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
  kubeTarget: KubeTarget & { namespace?: string | undefined },
): Promise<FoundInKubernetes> {
  using api = scoped(new ApiServer(kubeTarget));
  if (kubeTarget.namespace !== undefined)
    return await searchNamespaces(api, [kubeTarget.namespace]);
  try {
    return {
      clusters: await clustersOf(api, await podsIn(api, null)),
      namespaces: null,
      refused: null,
    };
  } catch (error) {
    if (!(error instanceof KubeForbidden)) throw error;
    return await searchNamespaces(api, [...new Set([await api.namespace(), SYSTEM])]);
  }
}

export async function findCredentials(
  kubeTarget: Omit<ViaKubernetes, 'kind'>,
): Promise<KubeCredentials> {
  using pods = scoped(new MemberPods(kubeTarget));
  return await pods.credentials();
}

async function searchNamespaces(api: ApiServer, namespaces: string[]): Promise<FoundInKubernetes> {
  const results = await Promise.allSettled(namespaces.map((namespace) => podsIn(api, namespace)));
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  const other = errors.find((error) => !(error instanceof KubeForbidden));
  if (other !== undefined) throw other;
  // The first error is for the user's own namespace, if that failed. An etcd there needs no access to kube-system.
  const [forbidden] = errors as KubeForbidden[];
  return {
    clusters: await clustersOf(
      api,
      results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])),
    ),
    namespaces: namespaces.filter((_, index) => results[index]?.status === 'fulfilled'),
    refused: forbidden?.refusal() ?? null,
  };
}

async function podsIn(api: ApiServer, namespace: string | null): Promise<Pod[]> {
  const path = `/api/v1${namespace === null ? '' : `/namespaces/${namespace}`}/pods?limit=${PAGE}`;
  const pods: Pod[] = [];
  let next = '';
  do {
    const page = await api.get(`${path}&continue=${encodeURIComponent(next)}`, podListSchema);
    pods.push(...page.items.filter((pod) => etcdContainer(pod) !== null));
    next = page.metadata.continue ?? '';
  } while (next !== '');
  return pods;
}

async function clustersOf(api: ApiServer, pods: readonly Pod[]): Promise<KubeEtcd[]> {
  const unknown = pods.filter((pod) => isTlsUnknown(pod) && isReady(pod));
  const results = await Promise.all(unknown.map((pod) => usesTls(api, pod)));
  return etcdClusters(pods, new Set(unknown.filter((_, i) => results[i])));
}

async function usesTls(api: ApiServer, pod: Pod): Promise<boolean> {
  const { namespace, name } = pod.metadata;
  // A missing permission to forward ports is reported when the user selects this etcd.
  const socket = await api.forward(namespace, name, clientPort(pod)).catch(() => null);
  if (socket === null) return false;
  const { isTls, broken } = await probeTls(socket, '127.0.0.1', null, PROBE_TIMEOUT_MS);
  return isTls || (broken !== null && tlsErrorKind(broken)?.endsWith('Alert') === true);
}
