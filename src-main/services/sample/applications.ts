import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { quotaUse } from '#common/storage/quota-warning.ts';
import type { SampleStatus } from '#contract/sample/sample.ts';
import type { Cluster } from '../clusters/cluster.ts';
import type { ClustersService } from '../clusters/clusters.ts';
import { protectedWithSameId } from '../clusters/protected-clusters.ts';
import { SampleApplication, type SampleCluster } from './application.ts';

/** The sample applications of all local clusters. They are active while a window follows their statuses. */
export class SampleApplications implements Disposable {
  readonly #clusters: ClustersService;
  readonly #clock: Clock;
  /** Keyed by the object, because a new cluster can reuse the id of a removed one. */
  readonly #applications = new Map<Cluster, SampleApplication>();
  readonly #changes = new Emitter<void>();
  /** The subscription to the cluster list; null while no window is open. */
  #listing: Disposable | null = null;

  constructor(clusters: ClustersService, clock: Clock) {
    this.#clusters = clusters;
    this.#clock = clock;
  }

  /** Throws NotFound, and Unsupported unless the cluster is local. */
  of(clusterId: string): SampleApplication {
    return this.#applicationOf(this.#clusters.get(clusterId));
  }

  /** Sends the statuses immediately and after every change. */
  follow(listener: (statuses: Record<string, SampleStatus>) => void): Disposable {
    const subscription = this.#changes.on(() => listener(this.#statuses()));
    this.#listing ??= this.#clusters.follow(() => this.#update());
    listener(this.#statuses());
    return {
      dispose: () => {
        subscription.dispose();
        if (!this.#changes.hasListeners) this.#deactivate();
      },
    };
  }

  dispose(): void {
    this.#deactivate();
    for (const application of this.#applications.values()) application.dispose();
    this.#applications.clear();
  }

  #deactivate(): void {
    this.#listing?.dispose();
    this.#listing = null;
    for (const application of this.#applications.values()) application.setActive(false);
  }

  #update(): void {
    const locals = this.#clusters.all().filter(({ kind }) => kind === 'local');
    for (const [cluster, application] of this.#applications) {
      if (locals.includes(cluster)) continue;
      application.dispose();
      this.#applications.delete(cluster);
      this.#changes.emit();
    }
    for (const cluster of locals) this.#applicationOf(cluster).setActive(true);
  }

  #statuses(): Record<string, SampleStatus> {
    const entries = [...this.#applications].flatMap(([{ id }, { status }]) =>
      status === null ? [] : [[id, status] as const],
    );
    return Object.fromEntries(entries);
  }

  #applicationOf(cluster: Cluster): SampleApplication {
    const options = { clock: this.#clock, onChange: () => this.#changes.emit() };
    return this.#applications.getOrInsertComputed(
      cluster,
      () => new SampleApplication(this.#adapt(cluster), options),
    );
  }

  #adapt(cluster: Cluster): SampleCluster {
    const supervisor = cluster.requireSupervisor();
    return {
      etcd: cluster.etcd,
      access: cluster.connectionSettings().access,
      // A node that is stopping would wait for the application's open streams.
      endpoints: () =>
        supervisor
          .snapshot()
          .nodes.flatMap((node) => (node.state === 'running' ? node.clientUrl : [])),
      isServing: () => {
        const { health, needsLogin } = cluster.monitor.summary();
        return (health === 'healthy' || health === 'degraded') && !needsLogin;
      },
      isReadOnly: async () => {
        if (cluster.description.readOnly) return true;
        const others = await protectedWithSameId(cluster.id, this.#clusters.all());
        return others.some(({ readOnly }) => readOnly);
      },
      isNearlyFull: () =>
        (quotaUse(cluster.monitor.latest().nodes)?.level ?? 'normal') !== 'normal',
    };
  }
}
