import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { readAddress, readSocket } from '#contract/clusters/address.ts';
import type { AccessInput, ProfileView } from '#contract/clusters/profiles.ts';
import { readStoreAddress } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { freeName, type NameProblem, nameOfCopy, nameProblem } from '#lib/cluster-names.ts';
import { MAX_CLUSTER_NAME_CHARS } from '#lib/limits.ts';
import { isLoopback, splitAddresses } from './addresses.ts';
import { applyPaste } from './apply-paste.ts';
import { ConnectionFields } from './connection-fields.svelte.ts';
import { ConnectionTest } from './connection-test.svelte.ts';
import { type Pasted, readPasted } from './paste.ts';

type WriteAccess = 'free' | 'guarded' | 'readOnly';

const DEFAULT_PORT = '2379';

/** Names, tests and saves the connection to a remote cluster. The settings themselves are in `fields`. */
export class ConnectForm {
  /** The cluster being edited, or null for a new connection. */
  readonly clusterId: string | null;
  /** The connection that a new one duplicates. */
  readonly copyOf: string | undefined;
  readonly fields: ConnectionFields;
  readonly test: ConnectionTest;
  name = $state('');
  /** Loads and saves the connection. */
  readonly call = new Call();
  /** Validation errors are shown only after the first attempt to test or save. */
  touched = $state(false);
  /** True once the form has asked for a password whose absence the test cannot detect. */
  hasAskedForPassword = $state(false);

  /** Null until the user chooses. */
  #changes = $state<WriteAccess | null>(null);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #others: () => readonly ClusterSummary[];
  /** Set once the cluster exists, so that a retry edits it instead of adding a duplicate. */
  #savedId: string | null;
  /** The saved name and settings as JSON. Empty for a new connection and while loading. */
  #loaded = $state('');
  #pasted: Pasted = { addresses: [] };
  /** Set if the form was submitted again during its test, as with a password that was typed meanwhile. */
  #isResubmitted = false;

  constructor(
    client: Pick<ContractClient, 'call'>,
    clusters: () => readonly ClusterSummary[],
    clusterId: string | null = null,
    copyOf?: string,
  ) {
    this.#client = client;
    this.clusterId = clusterId;
    this.copyOf = copyOf;
    this.#savedId = clusterId;
    this.#others = () => clusters().filter(({ id }) => id !== this.#savedId);
    this.fields = new ConnectionFields(client);
    this.test = new ConnectionTest(client, this.fields, copyOf ?? clusterId, (domain) => {
      if (this.name.trim() === '') this.name = freeName(domain, this.#others());
    });
  }

  /** True unless the form edits or duplicates a saved connection. */
  get isFromScratch(): boolean {
    return this.clusterId === null && this.copyOf === undefined;
  }

  /** The write access of a new connection. It defaults to read-only for a Kubernetes store. */
  get changes(): WriteAccess {
    return this.#changes ?? (this.isKubernetesStore ? 'readOnly' : 'free');
  }

  set changes(access: WriteAccess) {
    this.#changes = access;
  }

  /** True if the test of a new connection found Kubernetes objects. */
  get isKubernetesStore(): boolean {
    const { passed, results } = this.test;
    const isNewEtcd = this.isFromScratch && !this.isKine;
    return isNewEtcd && passed && results.some((one) => one.isKubernetesStore);
  }

  /** True if the test found kine, which is always read-only. */
  get isKine(): boolean {
    return this.test.passed && this.test.results.some(({ server }) => server === 'kine');
  }

  /** The name used if the field is left empty. It is not taken by another cluster. */
  get suggestedName(): string {
    const { tunnel, addresses } = this.fields;
    const others = this.#others();
    if (tunnel.kind === 'kubernetes') return freeName(tunnel.kube.name, others);
    const store = readStoreAddress(addresses);
    if (store !== null)
      return freeName(
        `${store.product}-${nameOfAddress(store.servers[0] ?? '', [])}`.slice(
          0,
          MAX_CLUSTER_NAME_CHARS - 4,
        ),
        others,
      );
    return nameOfAddress(splitAddresses(addresses)[0] ?? '', others);
  }

  get nameProblem(): NameProblem | null {
    return nameProblem(this.#input().name, this.#others());
  }

  /** Why the connection could not be loaded, tested or saved, or ''. */
  get failure(): string {
    return this.call.errorText || this.test.call.errorText;
  }

  get isUnchanged(): boolean {
    return this.#loaded === JSON.stringify(this.#input());
  }

  /** Shows the saved connection. A duplicate gets another name, and never the original's password. */
  load(view: ProfileView): void {
    if (this.copyOf === undefined) {
      this.name = view.name;
      this.fields.load(view);
      this.#loaded = JSON.stringify(this.#input());
    } else {
      this.name = nameOfCopy(view.name, this.#others());
      this.fields.load({ ...view, hasPassword: false });
    }
  }

  /** Fills the fields from pasted text, and returns the settings that it contained. */
  paste(text: string): Pasted {
    const found = readPasted(text);
    applyPaste(this.fields, this.#pasted, found);
    this.#pasted = found;
    return found;
  }

  /** Tests the connection. Returns whether a member responded. */
  async runTest(): Promise<boolean> {
    this.touched = true;
    if (this.test.isRunning || this.fields.isInvalid) return false;
    if (!this.call.isRunning) this.call.reset();
    await this.test.run(this.#pasted);
    return this.test.passed;
  }

  /** Saves the connection if its test passes or `force` is set. Otherwise returns null, and the form shows the reason. */
  async save(force = false): Promise<ClusterSummary | null> {
    this.touched = true;
    const isInvalid = this.fields.isInvalid || this.nameProblem !== null;
    if (this.isUnchanged || isInvalid) return null;
    // ZooKeeper accepts any password, and then denies access to the user's nodes. A second attempt saves an empty one.
    const { product, login } = this.fields;
    if (product === 'zookeeper' && login.lacksPassword && !this.hasAskedForPassword && !force) {
      this.hasAskedForPassword = true;
      return null;
    }
    this.#isResubmitted = this.call.isRunning;
    const { clusterId } = this;
    const subject = clusterId === null ? this.#input().name : undefined;
    const write = { action: 'clusters.addRemote', clusterId, subject } as const;
    const result = await this.call.write(write, async () => {
      let mayBeSaved = force || (await this.#passesTest());
      while (this.#isResubmitted && this.test.isStale) {
        this.#isResubmitted = false;
        mayBeSaved = await this.runTest();
      }
      return mayBeSaved ? this.#send() : null;
    });
    return result.ok ? result.value : null;
  }

  /** A test that is still running decides, unless the settings have changed since its start. */
  async #passesTest(): Promise<boolean> {
    if (!this.test.isRunning) return this.test.passed || this.runTest();
    await this.test.finished;
    return this.test.isStale ? this.runTest() : this.test.passed;
  }

  async #send(): Promise<ClusterSummary> {
    const client = this.#client;
    const original = this.copyOf === undefined ? {} : { copyOf: this.copyOf };
    const saved =
      this.#savedId === null
        ? await client.call('clusters.addRemote', { ...this.#input(), ...original })
        : await client.call('profiles.edit', { clusterId: this.#savedId, ...this.#input() });
    this.#savedId = saved.id;
    if (!this.isFromScratch || this.changes === 'free' || saved.product || this.isKine)
      return saved;
    const cluster = { clusterId: saved.id };
    if (this.changes === 'guarded') return client.call('clusters.guard', cluster);
    return client.call('clusters.setReadOnly', { ...cluster, readOnly: true });
  }

  #input(): AccessInput & { name: string } {
    const input = { name: this.name.trim() || this.suggestedName, ...this.fields.input() };
    const { metricsEndpoints } = this.fields;
    return metricsEndpoints.length === 0 ? input : { ...input, metricsEndpoints };
  }
}

/** Names a cluster after its socket or host. The port is added for a loopback address, or if another cluster has that name. */
function nameOfAddress(address: string, others: readonly ClusterSummary[]): string {
  const file = readSocket(address)?.path.replace(/^.*\/|(?<=[^/])\.sock$/g, '');
  if (file !== undefined) return freeName(file.slice(0, MAX_CLUSTER_NAME_CHARS - 10), others);
  const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(readAddress(address)?.address ?? '') ?? [];
  if (host === '') return '';
  const short = host.slice(0, MAX_CLUSTER_NAME_CHARS - 10);
  const isTaken = others.some(({ name }) => name === short);
  const needsPort = isLoopback(address) || (isTaken && port !== DEFAULT_PORT);
  return freeName(needsPort ? `${short}-${port}` : short, others);
}
