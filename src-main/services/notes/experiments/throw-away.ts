/**
 * Clusters that an experiment starts itself and deletes afterwards, so that nothing of the user's is
 * disturbed.
 */
import type { TimingPreset } from '../../../contract/clusters/local.ts';
import { findEtcd } from '../../../supervisor/etcd-binary.ts';
import type { Cluster } from '../../clusters/cluster.ts';
import type { ClustersService } from '../../clusters/clusters.ts';
import { failure } from '../../shared/errors.ts';

const NAME = 'notes-experiment';

export interface WantedCluster {
  nodes: 1 | 3;
  /** etcd itself, with the JSON gateway that ours do not have; absent: ours, which can be disturbed. */
  engine?: 'etcd';
  timing?: TimingPreset;
  quotaBytes?: number;
  /** So many entries its leader keeps for those that lag; ours alone. Absent: as many as any. */
  snapshotCount?: number;
  /** Serves the API of etcd 2, too. */
  v2Api?: true;
  /** A snapshot's file. */
  restoreFrom?: string;
}

/** All clusters of one experiment. */
export class ThrowAways {
  readonly #clusters: ClustersService;
  readonly #open: { cluster: Cluster; release: () => void }[] = [];

  constructor(clusters: ClustersService) {
    this.#clusters = clusters;
  }

  /** Throws Unsupported where it is to be of an etcd that this machine does not have. */
  async start({ engine, snapshotCount, v2Api, ...shape }: WantedCluster): Promise<Cluster> {
    const path = engine === 'etcd' ? await findEtcd() : null;
    if (engine === 'etcd' && path === null) {
      throw failure(
        'Unsupported',
        'this experiment needs etcd itself, and there is none on PATH',
        'install etcd, and run it again',
      );
    }
    const chosen = path === null ? { kind: 'bundled' as const } : { kind: 'binary' as const, path };
    const log = snapshotCount === undefined ? {} : { snapshotCount };
    const more = { jsonGateway: engine === 'etcd', v2Api, ...log };
    // Should the app be killed meanwhile, its next start removes what is left.
    const wanted = { ...shape, name: NAME, engine: chosen, throwAway: true, start: false };
    const { id } = await this.#clusters.createLocal(wanted, more);
    const cluster = this.#clusters.get(id);
    // Its members are looked at for as long as it is there.
    const following = cluster.monitor.follow(() => {});
    this.#open.push({ cluster, release: () => following.dispose() });
    await this.#clusters.start(id);
    return cluster;
  }

  /** With their data. Tries all of them; throws the first failure. */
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
