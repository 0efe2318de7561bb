/** Finds the read-only and guarded connections that lead to the same cluster as another connection. */
import { idToHex } from '#base/bytes.ts';
import type { ProtectedCluster } from '#contract/clusters/summary.ts';
import { RemoteError } from '#remote/errors.ts';
import type { Cluster } from './cluster.ts';

export function listProtected(clusters: readonly Cluster[]): Promise<ProtectedCluster[]> {
  const marked = clusters.filter(
    ({ kind, description }) => kind !== 'snapshot' && (description.readOnly || description.guarded),
  );
  return Promise.all(
    marked.map(async (cluster) => {
      const { name, readOnly, guarded } = cluster.description;
      const etcdIds = (await cluster.possibleIds()).map(idToHex);
      return { id: cluster.id, name, readOnly, guarded, etcdIds };
    }),
  );
}

/** `elsewhere` lists those of another data folder. Throws if the cluster must be identified but does not respond. */
export async function protectedWithSameId(
  clusterId: string,
  clusters: readonly Cluster[],
  elsewhere?: () => Promise<ProtectedCluster[]>,
): Promise<ProtectedCluster[]> {
  const cluster = clusters.find(({ id }) => id === clusterId);
  if (cluster === undefined || cluster.description.isDistinct) return [];
  const others = await (elsewhere?.() ?? listProtected(clusters.filter((one) => one !== cluster)));
  if (others.length === 0) return [];
  const ids = (await currentIds(cluster)).map(idToHex);
  return others.filter(({ etcdIds }) => etcdIds.some((id) => ids.includes(id)));
}

async function currentIds(cluster: Cluster): Promise<bigint[]> {
  if (cluster.supervisor !== null) return cluster.possibleIds();
  // The address may lead elsewhere by now. Any call identifies the server first, even one that it then rejects.
  await cluster.etcd.memberList().catch((error: unknown) => {
    const rejections = ['PermissionDenied', 'Unauthenticated', 'Unsupported'];
    if (!(error instanceof RemoteError && rejections.includes(error.code))) throw error;
  });
  return cluster.etcdId === undefined ? [] : [cluster.etcdId];
}
