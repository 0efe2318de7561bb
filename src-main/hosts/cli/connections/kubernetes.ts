/** Completes a connection to an etcd in Kubernetes, as the form does: it finds the pods and their credentials. */
import type { KubeEtcd, ViaKubernetes } from '#contract/clusters/kubernetes.ts';
import type { AccessInput, PemInput } from '#contract/clusters/profiles.ts';
import { type SecretFile, writeSecretFile } from '#contract/clusters/secret-file.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { shellQuote } from '../environment.ts';
import { type Output, UsageError } from '../output/output.ts';

export interface KubernetesFlags {
  kubeContext?: string;
  kubeconfig?: string;
  namespace?: string;
  selector?: string;
}

/** Returns the route that the flags describe, and the addresses that its members advertise; null without such flags. */
export async function findPods(
  client: ContractClient,
  flags: KubernetesFlags & { endpoints?: string },
): Promise<{ via: ViaKubernetes; endpoints: string[] } | null> {
  const { kubeContext: context, kubeconfig, namespace, selector } = flags;
  if (context === undefined) {
    if ((kubeconfig ?? namespace ?? selector) === undefined) return null;
    throw new UsageError('a route into Kubernetes needs a context', 'add --kube-context NAME');
  }
  const kubeTarget = { kind: 'kubernetes', kubeconfig, context } as const;
  if (namespace !== undefined && selector !== undefined && flags.endpoints !== undefined) {
    return { via: { ...kubeTarget, namespace, labels: selector }, endpoints: [] };
  }
  const found = await client.call('kubernetes.find', { kubeconfig, context, namespace });
  const wanted = selector?.split(',') ?? [];
  const matches = found.clusters.filter(({ labels }) =>
    wanted.every((label) => labels.split(',').includes(label)),
  );
  const [only] = matches;
  if (only !== undefined && matches.length === 1) {
    const via = { ...kubeTarget, namespace: only.namespace, labels: only.labels };
    return { via, endpoints: only.endpoints };
  }
  if (only !== undefined) {
    const hint = `select one: ${matches.map(flagsOf).join('; or ')}`;
    throw new UsageError(`the context ${context} has ${matches.length} etcd clusters`, hint);
  }
  throw failure(
    'NotFound',
    found.refused?.message ?? `found no etcd pods in ${context}`,
    'name the pods with --namespace, --selector and --endpoints',
  );
}

function flagsOf({ namespace, labels }: KubeEtcd): string {
  return `--namespace ${namespace} --selector ${shellQuote(labels)}`;
}

/** Adds the certificates and the login that the pods keep in Secrets, unless the user gave others. */
export async function withPodCredentials(
  client: ContractClient,
  access: AccessInput,
  { kind: _, ...pods }: ViaKubernetes,
  output: Output,
): Promise<AccessInput> {
  const found = await client.call('kubernetes.credentials', pods);
  const inSecret = (file: SecretFile | null): PemInput | undefined =>
    file === null ? undefined : { kind: 'secret', ...file };
  const { ca, cert, key, login, onNode, refused } = found;
  const result = { ...access };
  if (login !== null)
    result.user ??= { name: login.user, password: writeSecretFile(login.password) };
  if (access.tls !== undefined) return result;
  if (refused !== null) output.err(`Warning: ${refused.message}\n`);
  if (onNode !== null) {
    output.err(
      `The certificates are files on the node ${onNode.node}. Copy them, and pass them in --cacert, --cert and --key.\n`,
    );
  }
  if ((ca ?? cert) !== null) {
    result.tls = { ca: inSecret(ca), cert: inSecret(cert), key: inSecret(key), skipVerify: false };
  }
  return result;
}
