import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type {
  FoundInKubernetes,
  KubeContexts,
  KubeCredentials,
  KubeEtcd,
  ViaKubernetes,
} from '#contract/clusters/kubernetes.ts';

const SYSTEM = 'kube-system';
/** Shorter than the limit for cluster names, which leaves space for a numeric suffix. */
const MAX_NAME_CHARS = 54;

/** Finds the etcd clusters in a Kubernetes context, and holds the user's selection. */
export class KubeChoice {
  readonly #client: Pick<ContractClient, 'call'>;
  /** Empty uses kubectl's default. */
  kubeconfig = $state('');
  context = $state('');
  /** Empty searches all namespaces that the user has permission to list. */
  namespace = $state('');
  contexts = $state.raw<KubeContexts | null>(null);
  found = $state.raw<FoundInKubernetes | null>(null);
  /** The selected etcd, identified as in a saved connection. */
  chosen = $state.raw<Pick<KubeEtcd, 'namespace' | 'labels'> | null>(null);
  /** The credentials of the selected etcd. Null while they are loading. */
  credentials = $state.raw<KubeCredentials | null>(null);
  readonly call = new Call();
  /** The field values that the last search used. */
  #searched = { kubeconfig: '', namespace: '' };

  constructor(client: Pick<ContractClient, 'call'>) {
    this.#client = client;
  }

  load(via: ViaKubernetes): void {
    const { kubeconfig = '', context, namespace, labels } = via;
    this.kubeconfig = kubeconfig;
    this.context = context;
    this.chosen = { namespace, labels };
  }

  via(): ViaKubernetes | null {
    if (this.chosen === null) return null;
    const { namespace, labels } = this.chosen;
    return { kind: 'kubernetes', ...this.#target(), namespace, labels };
  }

  /**
   * Suggests a connection name: "prod" for arn:aws:eks:eu-west-1:1234:cluster/prod, or "prod-shop" for an etcd in its
   * namespace "shop".
   */
  get name(): string {
    const cluster = this.context.replace(/.*[/:]/, '');
    const namespace = this.chosen?.namespace ?? SYSTEM;
    return (namespace === SYSTEM ? cluster : `${cluster}-${namespace}`).slice(0, MAX_NAME_CHARS);
  }

  isChosen({ namespace, labels }: KubeEtcd): boolean {
    return this.chosen?.namespace === namespace && this.chosen.labels === labels;
  }

  /** Loads the contexts and searches the current one. Returns the same as `find`. */
  async open(): Promise<KubeEtcd | null> {
    this.contexts = null;
    this.found = null;
    this.#searched.kubeconfig = this.kubeconfig;
    const input = this.kubeconfig.trim() === '' ? {} : { kubeconfig: this.kubeconfig.trim() };
    const contexts = await this.#request(() => this.#client.call('kubernetes.contexts', input));
    if (contexts === null) return null;
    this.contexts = contexts;
    const { names, current } = contexts;
    // Keeps a saved context that no longer exists, so that the search reports it instead of using another context.
    if (!names.includes(this.context) && this.chosen === null) {
      this.context = current ?? names[0] ?? '';
    }
    return this.find();
  }

  /** Searches the context. Returns the result if there is exactly one etcd and none is selected yet. */
  async find(): Promise<KubeEtcd | null> {
    this.found = null;
    this.#searched.namespace = this.namespace;
    const namespace = this.namespace.trim();
    const input = { ...this.#target(), ...(namespace === '' ? {} : { namespace }) };
    this.found = await this.#request(() => this.#client.call('kubernetes.find', input));
    const [first = null, ...others] = this.found?.clusters ?? [];
    return others.length === 0 && this.chosen === null ? first : null;
  }

  /** Selects an etcd and returns its client credentials. Returns null on failure, or if a newer request has started. */
  async choose(etcd: KubeEtcd): Promise<KubeCredentials | null> {
    this.chosen = etcd;
    this.credentials = null;
    const { namespace, labels } = etcd;
    const input = { ...this.#target(), namespace, labels };
    this.credentials = await this.#request(() =>
      this.#client.call('kubernetes.credentials', input),
    );
    return this.credentials;
  }

  /**
   * Searches again when a changed field loses the focus. Otherwise the list stays, because the same click may select
   * from it.
   */
  async searchIfChanged(): Promise<KubeEtcd | null> {
    const { kubeconfig, namespace } = this.#searched;
    if (this.kubeconfig !== kubeconfig || this.call.error !== null) return this.open();
    return this.namespace === namespace ? null : this.find();
  }

  /** Clears the selection and searches the new context. */
  async contextChosen(): Promise<KubeEtcd | null> {
    this.chosen = null;
    this.credentials = null;
    return this.find();
  }

  #target(): { kubeconfig?: string; context: string } {
    const kubeconfig = this.kubeconfig.trim();
    return { ...(kubeconfig === '' ? {} : { kubeconfig }), context: this.context };
  }

  /** Makes a call. Returns null if it failed or a newer request has started. */
  async #request<T>(call: () => Promise<T>): Promise<T | null> {
    const result = await this.call.read(call);
    return result.ok ? result.value : null;
  }
}
