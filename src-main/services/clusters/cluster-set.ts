import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure } from '../shared/errors.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterAppearances } from './cluster-appearances.ts';
import { StoreConnection } from './store-connection.ts';

export type Connection = Cluster | StoreConnection;

/** The clusters that are open in the app, by id. It notifies followers when the list changes. */
export class ClusterSet {
  readonly #clusters = new Map<string, Connection>();
  readonly #changes = new Emitter<void>();
  readonly #appearances: ClusterAppearances;

  constructor(appearances: ClusterAppearances) {
    this.#appearances = appearances;
  }

  find(id: string): Connection | undefined {
    return this.#clusters.get(id);
  }

  /** Throws NotFound. */
  connection(id: string): Connection {
    const connection = this.find(id);
    if (connection === undefined) throw clusterNotFound(id);
    return connection;
  }

  /** Throws NotFound, and Unsupported for ZooKeeper and Consul, so that no etcd feature has to check for them. */
  get(id: string): Cluster {
    const cluster = this.connection(id);
    if (cluster instanceof StoreConnection) throw cluster.unsupported();
    return cluster;
  }

  connections(): Connection[] {
    return [...this.#clusters.values()];
  }

  /** Returns the connections other than ZooKeeper and Consul. */
  all(): Cluster[] {
    return this.connections().flatMap((one) => (one instanceof StoreConnection ? [] : one));
  }

  /** Returns the summaries in the user's order. */
  list(): ClusterSummary[] {
    return this.#appearances.arranged(
      this.connections().map((cluster) => cluster.monitor.summary()),
    );
  }

  add<C extends Connection>(cluster: C): C {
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
  changed(cluster: Connection): ClusterSummary {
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

function onSummaryChange({ monitor }: Connection, listener: () => void): Disposable {
  let last = '';
  return monitor.follow((overview) => {
    const json = JSON.stringify(overview.cluster);
    if (json !== last) listener();
    last = json;
  }, 'background');
}
