import { compareVersions } from '#base/version.ts';
import type { Member } from '#proto/etcd/rpc.ts';

export interface ClusterVersionView {
  members: readonly Pick<Member, 'ID'>[];
  /** The current cluster version, or undefined for a new cluster. */
  agreed: string | undefined;
  /** Returns the API version from a member's last handshake, or undefined if it has never connected. */
  versionOf(id: bigint): string | undefined;
  /** --strict-capability: a new cluster has no version until every member has connected once. */
  strict: boolean;
}

/**
 * Returns the cluster version that the leader should propose, if any: the lowest API version of any member (etcd's
 * decideClusterVersion). A new cluster uses the lowest among the connected members, which are a majority, or waits for
 * all with `strict`. Later the version is only raised, and only when all members are known to support it.
 */
export function versionToPropose(view: ClusterVersionView): string | undefined {
  const versions = view.members.map(({ ID }) => view.versionOf(ID));
  const known = versions.filter((version) => version !== undefined);
  const all = known.length === versions.length;
  const lowest = [...known].sort(compareVersions)[0];
  if (lowest === undefined) return undefined;
  if (view.agreed === undefined) return all || !view.strict ? lowest : undefined;
  return all && compareVersions(lowest, view.agreed) > 0 ? lowest : undefined;
}
