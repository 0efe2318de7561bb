import type { Disposable } from '../../base/disposable.ts';
import type { ClusterSummary } from '../../contract/clusters/summary.ts';
import { clustersMessage } from '../../messages/clusters.ts';
import { failure } from '../shared/errors.ts';
import { Signal } from '../shared/signal.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterAppearances } from './cluster-appearances.ts';

/** The clusters that are open in the app, by id. It notifies followers when the list changes. */
export class ClusterSet {
  readonly #clusters = new Map<string, Cluster>();
  readonly #changes = new Signal<void>();
  readonly #looks: ClusterAppearances;

  constructor(looks: ClusterAppearances) {
    this.#looks = looks;
  }

  find(id: string): Cluster | undefined {
    return this.#clusters.get(id);
  }

  /** Throws NotFound. */
  get(id: string): Cluster {
    const cluster = this.find(id);
    if (cluster === undefined) throw clusterNotFound(id);
    return cluster;
  }

  all(): Cluster[] {
    return [...this.#clusters.values()];
  }

  /** Returns the summaries in the user's order. */
  list(): ClusterSummary[] {
    return this.#looks.arranged(this.all().map((cluster) => cluster.monitor.summary()));
  }

  add(cluster: Cluster): Cluster {
    this.#clusters.set(cluster.id, cluster);
    this.notify();
    return cluster;
  }

  delete(id: string): void {
    this.#clusters.delete(id);
    this.notify();
  }

  /** Drops all clusters at shutdown, without notifying followers. */
  clear(): void {
    this.#clusters.clear();
  }

  /** Sends the list to its followers if it has changed. */
  notify(): void {
    this.#changes.emit();
  }

  /** Publishes a change of the cluster's traits to its overview and to the list, and returns the new summary. */
  changed(cluster: Cluster): ClusterSummary {
    cluster.monitor.poke();
    this.notify();
    return cluster.monitor.summary();
  }

  /** Sends the complete list immediately and after every change. The clusters are polled in the background meanwhile. */
  follow(listener: (list: ClusterSummary[]) => void): Disposable {
    const subscriptions = new Map<string, Disposable>();
    let published = '';
    const publish = (): void => {
      const list = this.list();
      const json = JSON.stringify(list);
      if (json === published) return;
      published = json;
      listener(list);
    };
    const resubscribe = (): void => {
      for (const [id, subscription] of subscriptions) {
        if (this.#clusters.has(id)) continue;
        subscription.dispose();
        subscriptions.delete(id);
      }
      for (const [id, cluster] of this.#clusters) {
        if (!subscriptions.has(id)) subscriptions.set(id, onSummaryChange(cluster, publish));
      }
      publish();
    };
    const changes = this.#changes.on(resubscribe);
    resubscribe();
    return {
      dispose: () => {
        changes.dispose();
        for (const subscription of subscriptions.values()) subscription.dispose();
      },
    };
  }
}

export function clusterNotFound(id: string): Error {
  return failure('NotFound', clustersMessage('noCluster', { id }));
}

function onSummaryChange({ monitor }: Cluster, listener: () => void): Disposable {
  let last = '';
  return monitor.follow((overview) => {
    const json = JSON.stringify(overview.cluster);
    if (json !== last) listener();
    last = json;
  }, 'background');
}
