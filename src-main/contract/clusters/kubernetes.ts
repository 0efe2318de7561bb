/** Calls that discover etcd clusters inside Kubernetes. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { none } from '../fields.ts';
import type { SecretFile } from './secret-file.ts';

/** Selects a Kubernetes cluster. A profile stores nothing else from the kubeconfig. */
const kubeTarget = {
  /** Defaults to KUBECONFIG, or else ~/.kube/config. */
  kubeconfig: z.string().trim().min(1).max(4_096).optional(),
  context: z.string().min(1).max(512),
};
const namespace = z.string().regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/);

const pods = {
  ...kubeTarget,
  namespace,
  /** The labels that all members share, in the syntax of kubectl's --selector. Pod names can change. */
  labels: z.string().max(2_048),
};
export const viaKubernetes = z.object({ kind: z.literal('kubernetes'), ...pods }).strict();
/** A certificate or key in a Secret of the members' namespace. It is read for each connection and never stored. */
export const secretFile = z.object({
  /** The name of the Secret. */
  name: z.string().regex(/^[a-z0-9.-]{1,253}$/),
  key: z.string().regex(/^[\w.-]{1,253}$/),
});
export type ViaKubernetes = z.infer<typeof viaKubernetes>;

export const KUBERNETES_CALLS = {
  'kubernetes.contexts': {
    input: z.object({ kubeconfig: kubeTarget.kubeconfig }).strict(),
    output: gives<KubeContexts>(),
    effect: 'app',
  },
  /** Finds etcd clusters in the namespaces that the user may read. */
  'kubernetes.find': {
    input: z.object({ ...kubeTarget, namespace: namespace.optional() }).strict(),
    output: gives<FoundInKubernetes>(),
    effect: 'app',
  },
  /** Finds the client credentials of an etcd cluster, and reports missing Kubernetes permissions. */
  'kubernetes.credentials': {
    input: z.object(pods).strict(),
    output: gives<KubeCredentials>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const KUBERNETES_STREAMS = {
  /** Sends the output of the running credential plugins, immediately and after every change. */
  'kubernetes.plugins': { input: none, output: gives<PluginOutput[]>(), effect: 'app' },
} as const satisfies Calls;

export interface PluginOutput {
  /** Identifies one run of the plugin. */
  id: string;
  command: string;
  /** What the plugin has printed on stderr, such as a URL and a device code. */
  text: string;
}

export interface KubeContexts {
  /** The files that were read. */
  files: string[];
  names: string[];
  /** The current context; null if none is set. */
  current: string | null;
}

export interface FoundInKubernetes {
  clusters: KubeEtcd[];
  /** The namespaces that were searched; null for all. */
  namespaces: string[] | null;
  /** The missing permission that limited the search. */
  refused: KubeRefusal | null;
}

export interface KubeRefusal {
  message: string;
  /** A manifest for kubectl apply that grants the permission. */
  manifest: string;
}

export interface KubeCredentials {
  ca: SecretFile | null;
  cert: SecretFile | null;
  key: SecretFile | null;
  login: { user: string; password: SecretFile } | null;
  /** Set if the credentials are files on a node, which the Kubernetes API does not expose. The command prints them. */
  onNode: { node: string; command: string[] } | null;
  refused: KubeRefusal | null;
}

/** What deployed the cluster, judging by its labels and images. */
export type KubeEtcdKind =
  'controlPlane' | 'vcluster' | 'cilium' | 'calico' | 'operator' | 'chart' | 'other';

/** One etcd cluster: the pods of a namespace that share labels. */
export interface KubeEtcd {
  kind: KubeEtcdKind;
  namespace: string;
  labels: string;
  pods: { name: string; node: string; isReady: boolean }[];
  /** The client URLs that the members advertise. */
  endpoints: string[];
  isSecure: boolean;
}
