import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure } from '../shared/errors.ts';
import { CheckQueue } from './check-queue.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterAppearances } from './cluster-appearances.ts';
import type { createTools } from './cluster-tools.ts';
import { StoreConnection } from './store-connection.ts';

export type Connection = Cluster | StoreConnection;

/** A cluster that keeps coming and going causes a check of the others only this often. */
const RECHECK_EVERY_MS = 300_000;

/** The clusters that are open in the app, by id. It notifies followers when the list changes. */
export class ClusterSet {
  readonly #clusters = new Map<string, Connection>();
  readonly #changes = new Emitter<void>();
  readonly #appearances: ClusterAppearances;
  readonly #clock: Clock;
  readonly #checks: CheckQueue;
  /** Set once every cluster gets its tools. */
  #createTools: typeof createTools | undefined;
  #recheckedAtMs = Number.NEGATIVE_INFINITY;

  constructor(appearances: ClusterAppearances, clock: Clock) {
    this.#appearances = appearances;
    this.#clock = clock;
    this.#checks = new CheckQueue(clock);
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
    this.#equip(cluster);
    this.notify();
    return cluster;
  }

  /** Creates the tools of all present and future clusters, because some record what the polls observe. */
  async equipAll(): Promise<void> {
    if (this.#createTools !== undefined) return;
    this.#createTools = (await import('./cluster-tools.ts')).createTools;
    for (const connection of this.connections()) this.#equip(connection);
  }

  delete(id: string): void {
    this.#clusters.delete(id);
    this.notify();
  }

  /** Drops all clusters at shutdown, without notifying followers. */
  clear(): void {
    this.#clusters.clear();
    this.#checks.dispose();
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

  /** Sends the complete list immediately and after every change. Meanwhile, the clusters that are not in use are polled rarely. */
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
      const added = this.connections().filter(({ id }) => !subscriptions.has(id));
      for (const one of added) subscriptions.set(one.id, this.#onSummaryChange(one, publish));
      this.#queueChecks(added);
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

  #equip(connection: Connection): void {
    if (this.#createTools === undefined || connection instanceof StoreConnection) return;
    connection.equipWith(this.#createTools);
  }

  #queueChecks(connections: readonly Connection[]): void {
    for (const { id, monitor } of this.#appearances.arranged(connections)) {
      this.#checks.add(id, () => monitor.check());
    }
  }

  /** Skips the first overview, because the caller publishes the list once for all the clusters that it adds. */
  #onSummaryChange({ monitor }: Connection, listener: () => void): Disposable {
    let last: string | null = null;
    let wasUnreachable = false;
    return monitor.follow(({ cluster }) => {
      const [before, json] = [last, JSON.stringify(cluster)];
      last = json;
      if (before !== null && json !== before) listener();
      const { kind, health, upCount } = cluster;
      if (wasUnreachable && upCount > 0) this.#recheckUnreachable();
      if (upCount > 0 || health !== 'starting') wasUnreachable = kind === 'remote' && upCount === 0;
    }, 'listed');
  }

  /** When one cluster is reachable again, as after connecting to a VPN, the others may be too. */
  #recheckUnreachable(): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#recheckedAtMs < RECHECK_EVERY_MS) return;
    this.#recheckedAtMs = nowMs;
    this.#queueChecks(this.connections());
  }
}

export function clusterNotFound(id: string): Error {
  return failure('NotFound', clustersMessage('noCluster', { id }));
}
