/** Temporary clusters that an experiment starts and deletes, so that the user's clusters are not affected. */
import type { TimingPreset } from '#contract/clusters/local.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import { findEtcd } from '#supervisor/etcd-binary.ts';
import type { Cluster } from '../../clusters/cluster.ts';
import type { ClustersService } from '../../clusters/clusters.ts';
import { failure } from '../../shared/errors.ts';

const NAME = 'notes-experiment';

export interface ClusterSpec {
  nodes: 1 | 3;
  /** Runs real etcd, with its JSON gateway. By default Raftdeck's nodes run, which support fault injection. */
  engine?: 'etcd';
  timing?: TimingPreset;
  quotaBytes?: number;
  /** Log entries that the leader retains for lagging followers. It applies only to Raftdeck's nodes. */
  snapshotCount?: number;
  /** Also serves the v2 API. */
  v2Api?: true;
  /** The path of a snapshot file. */
  restoreFrom?: string;
}

/** The temporary clusters of one experiment. */
export class TemporaryClusters {
  readonly #clusters: ClustersService;
  readonly #open: { cluster: Cluster; release: () => void }[] = [];

  constructor(clusters: ClustersService) {
    this.#clusters = clusters;
  }

  /** Creates and starts a cluster. Throws Unsupported if it needs etcd and this machine has none. */
  async start({ engine, snapshotCount, v2Api, ...shape }: ClusterSpec): Promise<Cluster> {
    const path = engine === 'etcd' ? await findEtcd() : null;
    if (engine === 'etcd' && path === null) {
      throw failure(
        'Unsupported',
        experimentsMessage('needsEtcd'),
        experimentsMessage('installEtcd'),
      );
    }
    const chosen = path === null ? { kind: 'bundled' as const } : { kind: 'binary' as const, path };
    const log = snapshotCount === undefined ? {} : { snapshotCount };
    const more = { jsonGateway: engine === 'etcd', v2Api, ...log };
    // If the app is killed, its next start removes the cluster.
    const wanted = { ...shape, name: NAME, engine: chosen, throwAway: true, start: false };
    const { id } = await this.#clusters.createLocal(wanted, more);
    const cluster = this.#clusters.get(id);
    // Monitor the members for the lifetime of the cluster.
    const following = cluster.monitor.follow(() => {});
    this.#open.push({ cluster, release: () => following.dispose() });
    await this.#clusters.start(id);
    return cluster;
  }

  /** Removes all clusters with their data, then throws the first failure, if any. */
  async remove(): Promise<void> {
    const ends = this.#open.splice(0).map(async ({ cluster, release }) => {
      release();
      await this.#clusters.remove(cluster.id, true);
    });
    for (const end of await Promise.allSettled(ends)) {
      if (end.status === 'rejected') throw end.reason;
    }
  }
}
