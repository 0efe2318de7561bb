import { SvelteSet } from 'svelte/reactivity';
import { Call } from '#api/call.svelte.ts';
import { asCallError, type ContractClient, isDeclined } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { sampleMessages } from '#components/sample/messages.ts';
import type { CallInput, CallOutput } from '#contract/calls.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SampleStatus } from '#contract/sample/sample.ts';
import type { AppContext, Samples } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';

type Host = Pick<AppContext, 'i18n' | 'toasts' | 'goTo'>;
type Statuses = Readonly<Record<string, SampleStatus>>;

/** The sample applications of the local clusters. They run only while this object follows their statuses. */
export class SampleControls implements Samples {
  readonly #client: ContractClient;
  readonly #host: Host;
  readonly #task = new Task<'sample.follow'>();
  /** The ids of the clusters whose application is being started or stopped. */
  readonly #busy = new SvelteSet<string>();
  /** The ids of the clusters that had no keys when their menu was last opened. */
  readonly #empty = new SvelteSet<string>();
  /** The toast that was last shown for each cluster whose application has reached a limit. */
  readonly #announced = new Map<string, 'space' | 'history'>();

  constructor(client: ContractClient, host: Host) {
    this.#client = client;
    this.#host = host;
    const onLatest = (statuses: Statuses): void => this.#announceLimits(statuses);
    this.#task.follow(client, 'sample.follow', {}, { onLatest });
  }

  statusOf(clusterId: string): SampleStatus | null {
    const statuses = this.#task.latest ?? {};
    return Object.hasOwn(statuses, clusterId) ? (statuses[clusterId] ?? null) : null;
  }

  isBusy(clusterId: string): boolean {
    return this.#busy.has(clusterId);
  }

  canStart(cluster: ClusterSummary): boolean {
    return isWritable(cluster) && (this.statusOf(cluster.id)?.state ?? 'stopped') === 'stopped';
  }

  async start(clusterId: string): Promise<boolean> {
    return (await this.#write('sample.start', clusterId)) !== null;
  }

  async stop(clusterId: string): Promise<void> {
    const removal = await this.#write('sample.stop', clusterId);
    if (removal === null) return;
    const { removed, kept, expiring = 0 } = removal;
    const w = this.#words;
    const text = kept > 0 ? w('removedExcept', { n: kept }) : w('removed', { n: removed });
    this.#host.toasts.done(
      expiring > 0 ? joinSentences(text, w('expiring', { n: expiring })) : text,
    );
  }

  /** Call it when the cluster's menu or the palette opens. A cluster in real use is not offered the application. */
  async checkForKeys(cluster: ClusterSummary): Promise<void> {
    const clusterId = cluster.id;
    if (!isWritable(cluster) || this.statusOf(clusterId) !== null) return;
    const input = { clusterId, prefix: new Uint8Array(), limit: 1, mayCountLater: true };
    const result = await new Call().read(() => this.#client.call('keys.list', input));
    if (result.ok && result.value.rows.length === 0) this.#empty.add(clusterId);
    else this.#empty.delete(clusterId);
  }

  /** Returns the entries of the cluster's menu, which the palette also offers. */
  menuItems(cluster: ClusterSummary): MenuItem[] {
    const w = this.#words;
    const items: MenuItem[] = [];
    const status = this.statusOf(cluster.id);
    if (this.canStart(cluster) && (status !== null || this.#empty.has(cluster.id))) {
      const start = async (): Promise<void> => {
        if (await this.start(cluster.id)) this.#host.toasts.done(w('started'));
      };
      items.push({
        id: 'sample-start',
        label: w('start'),
        icon: 'activity',
        run: () => void start(),
      });
    }
    if (status !== null && isWritable(cluster)) {
      const label = w(status.state === 'stopped' ? 'remove' : 'stop');
      items.push({
        id: 'sample-stop',
        label,
        icon: 'activity',
        run: () => void this.stop(cluster.id),
      });
    }
    return items;
  }

  dispose(): void {
    this.#task.cancel();
  }

  get #words(): MessageLookup<typeof sampleMessages.en> {
    return this.#host.i18n.messages(sampleMessages);
  }

  /** Returns null if the call failed, its confirmation was declined, or another call for the cluster is running. */
  async #write<N extends 'sample.start' | 'sample.stop'>(
    action: N,
    clusterId: string,
  ): Promise<CallOutput<N> | null> {
    if (this.#busy.has(clusterId)) return null;
    this.#busy.add(clusterId);
    const input = { clusterId } as CallInput<N>;
    const result = await new Call().write({ action, clusterId }, () =>
      this.#client.call(action, input).catch((error: unknown) => {
        if (isDeclined(asCallError(error))) return null;
        throw error;
      }),
    );
    this.#busy.delete(clusterId);
    return result.ok ? result.value : null;
  }

  /** Reports a pause that only the user can end, because Overview may not be showing it. */
  #announceLimits(statuses: Statuses): void {
    for (const clusterId of this.#announced.keys()) {
      if (statuses[clusterId]?.state !== 'paused') this.#announced.delete(clusterId);
    }
    for (const [clusterId, status] of Object.entries(statuses)) {
      if (status.state !== 'paused' || this.#announced.get(clusterId) === status.reason) continue;
      if (status.reason !== 'space' && status.reason !== 'history') continue;
      this.#announced.set(clusterId, status.reason);
      const w = this.#words;
      const run = (): void => this.#host.goTo(clusterId, 'storage');
      const action = { label: w('openStorage'), run };
      this.#host.toasts.failed(w(`paused_${status.reason}`), action, { clusterId });
    }
  }
}

function isWritable(cluster: ClusterSummary): boolean {
  return can(cluster, 'processes') && !cluster.readOnly && cluster.health !== 'stopped';
}
