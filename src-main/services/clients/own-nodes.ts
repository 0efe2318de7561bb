import type { Disposable } from '#base/disposable.ts';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';

/** Detects whether a remote cluster runs Raftdeck's nodes, which report the same version as an etcd release. */
export class OwnNodes implements Disposable {
  isDetected = false;
  readonly #observer: Disposable;
  /** The member that was probed last, by ID and address. */
  #probed: string | undefined;

  constructor(etcd: EtcdConnection, monitor: ClusterMonitor) {
    this.#observer = monitor.observe(({ nodes }) => {
      const node = nodes.find(
        ({ reach, version }) => reach === 'answers' && version === ETCD_RELEASE,
      );
      const url = node && monitor.urlOf(node.name);
      if (!url || this.#probed === `${node.memberId} ${url}`) return;
      this.#probed = `${node.memberId} ${url}`;
      const settle = (isOwn: boolean) => {
        if (isOwn === this.isDetected) return;
        this.isDetected = isOwn;
        monitor.poke();
      };
      etcd.checkOwnServer(url).then(
        () => settle(true),
        (error: unknown) => {
          if (error instanceof RemoteError && error.elsewhere) this.#probed = undefined;
          else settle(false);
        },
      );
    });
  }

  dispose(): void {
    this.#observer.dispose();
  }
}
