import type { Duplex } from 'node:stream';
import { z } from 'zod';
import { type Clock, systemClock } from '#base/clock.ts';
import type { KubeCredentials, ViaKubernetes } from '#contract/clusters/kubernetes.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import type { Tunnel } from '../tunnels/tunnel.ts';
import { ApiServer } from './api-server.ts';
import { KubeForbidden, KubeMissing, kubeError } from './errors.ts';
import {
  certificatesIn,
  commandToShow,
  loginOf,
  nodeFiles,
  type Secrets,
  secretNames,
} from './etcd-credentials.ts';
import { clientPort, etcdContainer, isReady, type Pod, podListSchema } from './etcd-pods.ts';

/** The pod list is cached briefly, because all members are usually dialled together. */
const FRESH_MS = 1_000;
const secretSchema = z.object({ data: z.record(z.string(), z.string()).default({}) });

/** The pods of one cluster. Each connection looks up its pod again, so that a replaced pod is found. */
export class MemberPods implements Tunnel {
  readonly #via: Omit<ViaKubernetes, 'kind'>;
  readonly #api: ApiServer;
  readonly #clock: Clock;
  #cached: { atMs: number; pods: Promise<Pod[]> } | null = null;

  constructor(via: Omit<ViaKubernetes, 'kind'>, clock: Clock = systemClock) {
    this.#clock = clock;
    this.#via = via;
    this.#api = new ApiServer(via, clock);
  }

  async open(host: string, port: number): Promise<Duplex> {
    const { namespace } = this.#via;
    const pod = podAt(host, await this.#pods());
    if (pod !== null) return this.#api.forward(namespace, pod.metadata.name, port);
    throw kubeError(
      'Unavailable',
      tunnelMessage('noPodForHost', { namespace, host }),
      tunnelMessage('noPodForHostHint'),
    );
  }

  /** Reads Secrets. Throws KubeForbidden if the user may not read them. */
  async secrets(names: readonly string[]): Promise<Secrets> {
    const read = async (name: string) => [name, await this.#secret(name)] as const;
    return new Map(await Promise.all(names.map(read)));
  }

  async #secret(name: string): Promise<ReadonlyMap<string, Buffer>> {
    const { namespace } = this.#via;
    const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
    const { data } = await this.#api.get(path, secretSchema).catch((error: unknown) => {
      if (!(error instanceof KubeMissing)) throw error;
      const message = tunnelMessage('secretMissing', { name, namespace });
      throw new KubeMissing('NotFound', message);
    });
    return new Map(Object.entries(data).map(([key, text]) => [key, Buffer.from(text, 'base64')]));
  }

  /** Skips missing Secrets, because a pod may declare optional ones. */
  async #existingSecrets(names: readonly string[]): Promise<Secrets> {
    const results = await Promise.all(
      names.map(async (name) => {
        const files = await this.#secret(name).catch((error: unknown) => {
          if (!(error instanceof KubeMissing)) throw error;
          return null;
        });
        return files === null ? [] : [[name, files] as const];
      }),
    );
    return new Map(results.flat());
  }

  async credentials(): Promise<KubeCredentials> {
    const { namespace, context } = this.#via;
    const pods = await this.#pods();
    const pod = pods.find(isReady) ?? (pods[0] as Pod);
    const files = nodeFiles(pod);
    const onNode = files && {
      node: pod.spec.nodeName,
      command: commandToShow(pod, context, files),
    };
    const none = { ca: null, cert: null, key: null, login: loginOf(pod), onNode, refused: null };
    const names = files === null ? secretNames(pod) : [];
    try {
      // Permission to list pods does not imply permission to forward their ports.
      (await this.#api.forward(namespace, pod.metadata.name, clientPort(pod))).destroy();
      return { ...none, ...certificatesIn(pod, await this.#existingSecrets(names)) };
    } catch (error) {
      if (!(error instanceof KubeForbidden)) throw error;
      return { ...none, refused: error.refusal(names) };
    }
  }

  dispose(): void {
    this.#api.dispose();
  }

  #pods(): Promise<Pod[]> {
    const nowMs = this.#clock.nowMs();
    if (this.#cached === null || nowMs - this.#cached.atMs > FRESH_MS) {
      this.#cached = { atMs: nowMs, pods: this.#list() };
    }
    return this.#cached.pods;
  }

  async #list(): Promise<Pod[]> {
    const { namespace, labels } = this.#via;
    const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(labels)}`;
    const { items } = await this.#api.get(path, podListSchema);
    const pods = items.filter(
      (pod) => etcdContainer(pod) !== null && pod.metadata.deletionTimestamp === undefined,
    );
    if (pods.length > 0) return pods;
    throw kubeError(
      'Unavailable',
      tunnelMessage('noEtcdPods', { namespace, labels }),
      tunnelMessage('noEtcdPodsHint'),
    );
  }
}

/** Returns the pod that a host name, node name or IP address refers to, or null if that pod is gone. */
export function podAt(host: string, pods: readonly Pod[]): Pod | null {
  const [name, subdomain] = host.split('.');
  const own = pods.find(
    ({ metadata, spec, status }) =>
      status.podIP === host ||
      metadata.name === host ||
      (spec.hostname ?? metadata.name) === name ||
      (spec.hostNetwork && spec.nodeName === host),
  );
  if (own !== undefined) return own;
  // Any ready pod can serve a Service name or an address that all members share.
  const isMember = pods.some(
    ({ spec }) => spec.subdomain !== undefined && spec.subdomain === subdomain,
  );
  const isAddress = /^[\d.]+$|:/.test(host) && !/^127\.|^::1$/.test(host);
  if (isMember || (isAddress && pods.length > 1)) return null;
  return pods.find(isReady) ?? pods[0] ?? null;
}
