import { LeaseTimeToLiveResponse, type RequestOp } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';

/** The part of a connection that is needed to browse keys. */
export type KeyReader = Pick<EtcdConnection, 'range' | 'txn' | 'leaseTimeToLive' | 'mayBe'> &
  Partial<Pick<EtcdConnection, 'rangeStream' | 'roundTripMs'>>;

/** An etcd cluster, or a store whose keys are served in the same form. */
export type KeySource =
  | { monitor: ClusterMonitor; etcd: EtcdConnection }
  | {
      storeKeys: { reader(marksTransient: boolean): KeyReader; readonly unreadableKeys: Buffer[] };
    };

/**
 * Returns a reader that falls back to serializable, possibly stale reads while the cluster has no quorum. Other reads
 * fail then, which is when the user most needs to inspect and export the keys. See StoreKeys for `marksTransient`.
 */
export function readerOf(cluster: KeySource, marksTransient = false): KeyReader {
  if ('storeKeys' in cluster) return cluster.storeKeys.reader(marksTransient);
  const { monitor, etcd } = cluster;
  return monitor.availability() === 'noQuorum' ? staleReader(etcd) : etcd;
}

function staleReader(etcd: EtcdConnection): KeyReader {
  return {
    roundTripMs: etcd.roundTripMs,
    rangeStream: (request, options) =>
      etcd.rangeStream({ ...request, serializable: true }, options),
    range: (request, options) =>
      etcd.range({ ...request, serializable: true }, { ...options, requireLeader: false }),
    txn: ({ success = [], ...rest }, options) =>
      etcd.txn(
        { ...rest, success: success.map(asSerializable) },
        { ...options, requireLeader: false },
      ),
    mayBe: (fact) => etcd.mayBe(fact),
    // Only the leader knows the remaining TTL of a lease.
    leaseTimeToLive: async () => ({ ...LeaseTimeToLiveResponse.create(), TTL: -1 }),
  };
}

function asSerializable({ request }: RequestOp): RequestOp {
  if (request?.$case !== 'requestRange') return { request };
  return { request: { ...request, value: { ...request.value, serializable: true } } };
}
