import { idToHex } from '#base/bytes.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import { FLAGS } from '../../config/flags.ts';
import type { NodeConfig } from '../../config.ts';
import { memberId } from '../../membership/identity.ts';
import type { NodeMarker } from './data-dir.ts';
import type { LoggedUrls } from './logged-urls.ts';

/** Returns the member id that the flags imply for a founding member. */
export function selfId(config: NodeConfig): bigint {
  return memberId(config.initialAdvertisePeerUrls, config.initialClusterToken);
}

/**
 * Returns the reason why the folder of member `id` does not match the flags, or undefined if it does. A member is
 * identified by its original or current peer URLs, because the id of a member that joined later cannot be derived from
 * flags. If the URLs changed while it was down, its name and another member's peer URL must match. URLs count whether
 * they are in the state or only in the log, and with or without TLS.
 */
export function whyForeign(
  config: NodeConfig,
  marker: NodeMarker | undefined,
  id: bigint,
  members: readonly Member[],
  logged: readonly LoggedUrls[],
): string | undefined {
  const token = config.initialClusterToken;
  if (marker?.token !== undefined && marker.token !== token) {
    return ` of the cluster with the token "${marker.token}", but the flags specify "${token}"`;
  }
  const wanted = selfId(config);
  if (wanted === id || idToHex(wanted) === marker?.startedAs) return undefined;
  const stored = members.map(({ ID, peerURLs }) => ({ memberId: ID, peerUrls: peerURLs }));
  const known = [...stored, ...logged];
  const own = addressesOf(known.filter((member) => member.memberId === id));
  if (config.initialAdvertisePeerUrls.every((url) => own.includes(addressOf(url))))
    return undefined;
  const peers = addressesOf(known.filter((member) => member.memberId !== id));
  const named = addressesOf(config.initialCluster.filter(({ name }) => name !== config.name));
  if (marker?.name === config.name && named.some((one) => peers.includes(one))) return undefined;
  // The only member has no peer that identifies its cluster, but a token other than the default does.
  const isAlone = members.length === 1 && config.initialCluster.length === 1;
  const hasOwnToken = marker?.token === token && token !== FLAGS['initial-cluster-token'].fallback;
  if (isAlone && hasOwnToken && marker.name === config.name) return undefined;
  return `, but the flags specify ${idToHex(wanted)}`;
}

function addressesOf(members: readonly { peerUrls: readonly string[] }[]): string[] {
  return members.flatMap(({ peerUrls }) => peerUrls.map(addressOf));
}

/** Returns the URL with the plain form of its scheme. */
function addressOf(url: string): string {
  return url.replace(/^(http|unix)s:/, '$1:');
}
