/** Recognizes etcd pods and reads their settings from labels, images, flags and environment variables. */
import { z } from 'zod';
import type { KubeEtcd, KubeEtcdKind } from '#contract/clusters/kubernetes.ts';

const strings = z.record(z.string(), z.string()).default({});
const containerSchema = z.object({
  name: z.string(),
  image: z.string().default(''),
  command: z.array(z.string()).default([]),
  args: z.array(z.string()).default([]),
  env: z
    .array(
      z.object({
        name: z.string(),
        value: z.string().optional(),
        valueFrom: z
          .object({
            fieldRef: z.object({ fieldPath: z.string() }).optional(),
            secretKeyRef: z.object({ name: z.string(), key: z.string() }).optional(),
          })
          .optional(),
      }),
    )
    .default([]),
  workingDir: z.string().default(''),
  volumeMounts: z
    .array(z.object({ name: z.string(), mountPath: z.string(), subPath: z.string().default('') }))
    .default([]),
});
/** The keys to mount and their paths. Without it, every key is mounted under its own name. */
const items = z.array(z.object({ key: z.string(), path: z.string() })).optional();
const secret = z.object({ name: z.string(), items });
const volumeSchema = z.object({
  name: z.string(),
  secret: z.object({ secretName: z.string(), items }).optional(),
  projected: z
    .object({ sources: z.array(z.object({ secret: secret.optional() })).nullish() })
    .optional(),
  hostPath: z.object({ path: z.string() }).optional(),
});
export const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    labels: strings,
    /** Set while the pod is terminating. */
    deletionTimestamp: z.string().optional(),
  }),
  spec: z.object({
    nodeName: z.string().default(''),
    hostNetwork: z.boolean().default(false),
    hostname: z.string().optional(),
    subdomain: z.string().optional(),
    containers: z.array(containerSchema),
    volumes: z.array(volumeSchema).default([]),
  }),
  status: z
    .object({
      phase: z.string().default(''),
      podIP: z.string().optional(),
      conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
    })
    .default({ phase: '', conditions: [] }),
});
export const podListSchema = z.object({
  metadata: z.object({ continue: z.string().optional() }).default({}),
  // A pod that does not fit the schema must not hide the others.
  items: z
    .array(z.unknown())
    .nullish()
    .transform((pods) => (pods ?? []).flatMap((pod) => podSchema.safeParse(pod).data ?? [])),
});
export type Pod = z.infer<typeof podSchema>;
type Container = z.infer<typeof containerSchema>;

const CLIENT_PORT = 2379;
const CONTROL_PLANE = { component: 'etcd', tier: 'control-plane' };
/** These patterns exclude related tools that have "etcd" in their names. */
const IMAGE = /(?:^|\/|-)etcd(?:-wrapper)?(?:[:@]|$)/;
const PROGRAM = /(?:^|\/)etcd$/;
/** Labels that differ between pods or change with each update. */
const VOLATILE_LABEL =
  /^(?:.*pod-(?:name|index|template-hash|template-generation)|.*revision-hash|helm\.sh\/chart|chart|.*\/version|etcd_node)$/;

/** Patterns for labels and images. The first match applies. */
const KINDS: readonly [KubeEtcdKind, RegExp][] = [
  ['controlPlane', /\btier=control-plane\b|\bnamespace=openshift-etcd\b/],
  ['vcluster', /vcluster/],
  ['cilium', /cilium|clustermesh/],
  ['calico', /calico/],
  ['operator', /etcd-operator|etcd_cluster|druid|etcdcluster/i],
  ['chart', /\bhelm\.sh\/chart=|managed-by=Helm|bitnami/],
];

export function isReady({ status }: Pod): boolean {
  return status.conditions.some(({ type, status: is }) => type === 'Ready' && is === 'True');
}

/** Returns the pod's etcd container, or null if it has none. */
export function etcdContainer({ metadata, spec, status }: Pod): Container | null {
  // Backup jobs use the same image.
  const isJob = 'job-name' in metadata.labels || 'batch.kubernetes.io/job-name' in metadata.labels;
  if (isJob || status.phase === 'Succeeded' || status.phase === 'Failed') return null;
  const runsEtcd = ({ name, image, command: [program = ''] }: Container) =>
    name === 'etcd' || IMAGE.test(image) || PROGRAM.test(program);
  return spec.containers.find(runsEtcd) ?? null;
}

/** Returns whether a pod's settings are in a file, as in RKE2, so that only a connection can show if it uses TLS. */
export function isTlsUnknown(pod: Pod): boolean {
  const container = etcdContainer(pod);
  return (
    container !== null &&
    clientUrlOf(pod, container) === null &&
    setting(pod, container, 'cert-file') === null
  );
}

/** Groups pods into clusters by namespace and stable labels. `secure` has the pods that were found to use TLS. */
export function etcdClusters(
  pods: readonly Pod[],
  secure: ReadonlySet<Pod> = new Set(),
): KubeEtcd[] {
  const members = new Map<string, Pod[]>();
  for (const pod of pods) {
    if (etcdContainer(pod) === null) continue;
    const id = `${pod.metadata.namespace} ${stableLabels(pod)}`;
    members.getOrInsert(id, []).push(pod);
  }
  return [...members.values()].map((group) =>
    describe(
      group,
      group.some((pod) => secure.has(pod)),
    ),
  );
}

function describe(pods: Pod[], usesTls: boolean): KubeEtcd {
  const [first] = pods as [Pod, ...Pod[]];
  const { namespace, labels } = first.metadata;
  const endpoints = [...new Set(pods.map((pod) => endpointOf(pod, usesTls)))];
  const { image } = etcdContainer(first) as Container;
  const signs = [`namespace=${namespace}`, image, ...pairs(labels)].join(' ');
  return {
    kind: KINDS.find(([, sign]) => sign.test(signs))?.[0] ?? 'other',
    namespace,
    labels: stableLabels(first),
    pods: pods.map((pod) => ({
      name: pod.metadata.name,
      node: pod.spec.nodeName,
      isReady: isReady(pod),
    })),
    endpoints,
    isSecure: endpoints.some((endpoint) => endpoint.startsWith('https:')),
  };
}

function stableLabels({ metadata: { labels } }: Pod): string {
  const isControlPlane = pairs(CONTROL_PLANE).every((pair) => pairs(labels).includes(pair));
  if (isControlPlane) return pairs(CONTROL_PLANE).join();
  return pairs(labels)
    .filter((pair) => !VOLATILE_LABEL.test(pair.split('=')[0] ?? ''))
    .sort()
    .join();
}

function pairs(labels: Record<string, string>): string[] {
  return Object.entries(labels).map(([name, value]) => `${name}=${value}`);
}

/** Returns the advertised client URL, which is the name that the member's certificate is valid for. */
function clientUrlOf(pod: Pod, container: Container): URL | null {
  const [url = null] = ['advertise-client-urls', 'listen-client-urls']
    .flatMap((flag) => (setting(pod, container, flag) ?? '').split(','))
    // Cilium writes [10.0.0.1], which etcd accepts.
    .map((text) => text.replace(/\[([\d.]+)\]/, '$1'))
    .filter((text) => URL.canParse(text) && !text.includes('$'))
    .map((text) => new URL(text));
  return url;
}

function endpointOf(pod: Pod, usesTls = false): string {
  const container = etcdContainer(pod) as Container;
  const url = clientUrlOf(pod, container);
  const isSecure =
    url === null
      ? usesTls || setting(pod, container, 'cert-file') !== null
      : url.protocol === 'https:';
  const host = stableHost(pod, url?.hostname ?? '0.0.0.0');
  return `${isSecure ? 'https' : 'http'}://${host}:${url?.port || CLIENT_PORT}`;
}

export function clientPort(pod: Pod): number {
  return Number(/\d+$/.exec(endpointOf(pod)));
}

/** Replaces a pod IP or wildcard address by a host that remains valid when the pod is replaced. */
function stableHost({ metadata, spec, status }: Pod, host: string): string {
  const isVolatile = host === '0.0.0.0' || host === '[::]' || host === status.podIP;
  if (!isVolatile || (spec.hostNetwork && host === status.podIP)) return host;
  if (spec.subdomain === undefined) return '127.0.0.1';
  return `${spec.hostname ?? metadata.name}.${spec.subdomain}.${metadata.namespace}.svc`;
}

/** Returns an etcd flag or its environment variable with variable references expanded, or null if it is not set. */
export function setting(pod: Pod, { command, args, env }: Container, flag: string): string | null {
  const variables = new Map(
    env.map(({ name, value, valueFrom }) => [
      name,
      value ?? fieldOf(pod, valueFrom?.fieldRef?.fieldPath ?? ''),
    ]),
  );
  const commandLine = [...command, ...args].join(' ');
  const value = `(?:=|\\s+(?![-\\\\]))("[^"]*"|'[^']*'|[^\\s'"]+)`;
  const given = [
    ...commandLine.matchAll(new RegExp(`(?<![\\w-])--?${flag}(?:${value}|(?![\\w=-]))`, 'g')),
  ].at(-1);
  // The last occurrence wins, and a flag without a value is true.
  const typed = given && (given[1] ?? 'true');
  const variable = `ETCD_${flag.replaceAll('-', '_').toUpperCase()}`;
  let text = typed?.replace(/^["']|["']$/g, '') ?? variables.get(variable) ?? null;
  // Variables may refer to other variables.
  for (let depth = 0; depth < 3 && text?.includes('$'); depth++) {
    text = text.replace(
      /\$\((\w+)\)|\$\{(\w+)\}|\$(\w+)/g,
      (match, a?: string, b?: string, c?: string) => variables.get(a ?? b ?? c ?? '') ?? match,
    );
  }
  return text;
}

function fieldOf({ metadata, spec, status }: Pod, path: string): string | undefined {
  const fields: Record<string, string | undefined> = {
    'metadata.name': metadata.name,
    'metadata.namespace': metadata.namespace,
    'spec.nodeName': spec.nodeName,
    'status.podIP': status.podIP,
    'status.hostIP': spec.hostNetwork ? status.podIP : undefined,
  };
  return fields[path];
}
