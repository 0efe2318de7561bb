import { idToHex } from '../../../base/bytes.ts';
import type { Member } from '../../../proto/etcd/rpc.ts';
import type { NodeConfig } from '../../config.ts';
import { memberId } from '../../membership/identity.ts';
import type { NodeMarker } from './data-dir.ts';

/** Returns the member id that the flags imply for a founding member. */
export function selfId(config: NodeConfig): bigint {
  return memberId(config.initialAdvertisePeerUrls, config.initialClusterToken);
}

/**
 * Returns the reason why the folder of member `id` does not match the flags, or undefined if it does. A member is
 * identified by its original or current peer URLs, because the id of a member that joined later cannot be derived from
 * flags. If the URLs changed while it was down, its name and another member's peer URL must match.
 */
export function whyForeign(
  config: NodeConfig,
  marker: NodeMarker | undefined,
  id: bigint,
  members: readonly Member[],
): string | undefined {
  const token = config.initialClusterToken;
  if (marker?.token !== undefined && marker.token !== token) {
    return ` of the cluster with the token "${marker.token}", but the flags specify "${token}"`;
  }
  const wanted = selfId(config);
  if (wanted === id || idToHex(wanted) === marker?.startedAs) return undefined;
  const own = members.find(({ ID }) => ID === id)?.peerURLs ?? [];
  if (config.initialAdvertisePeerUrls.every((url) => own.includes(url))) return undefined;
  if (marker?.name === config.name && hasSharedPeer(config, id, members)) return undefined;
  return `, but the flags specify ${idToHex(wanted)}`;
}

function hasSharedPeer(config: NodeConfig, id: bigint, members: readonly Member[]): boolean {
  const known = new Set(members.filter(({ ID }) => ID !== id).flatMap(({ peerURLs }) => peerURLs));
  const others = config.initialCluster.filter(({ name }) => name !== config.name);
  return others.some(({ peerUrls }) => peerUrls.some((url) => known.has(url)));
}
