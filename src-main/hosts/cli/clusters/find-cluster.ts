/** Finds the cluster that a command names. */

import { selectedBy } from '#common/clusters/names.ts';
import { shownName } from '#common/escapes.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { shellQuote } from '../environment.ts';
import { tlsNote } from '../status/health.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';

/** Throws NotFound, InvalidArgument, Unsupported. */
export async function findLocal(client: ContractClient, wanted: string): Promise<ClusterSummary> {
  return requireLocal(findCluster(await client.call('clusters.list', {}), wanted), client);
}

/** Throws Unsupported for a remote cluster. */
export function requireLocal(found: ClusterSummary, client: ContractClient): ClusterSummary {
  if (can(found, 'processes')) return found;
  const message = `${found.name} is a ${found.kind} cluster${tlsNote(found)}`;
  // Behind a tunnel or a proxy, the same addresses lead to a different server from this machine.
  const direct = `, or etcdctl --endpoints ${found.endpoints.join(',')}`;
  const command = suggest(['keys', 'list', '--cluster', found.id], dataDirFlag(client));
  const hint = `Raftdeck does not run its nodes; use ${command}${found.via === undefined ? direct : ''}`;
  throw failure('Unsupported', message, hint);
}

/** Finds a cluster by its id or its name. Throws NotFound, or InvalidArgument if that is ambiguous. */
export function findCluster(clusters: readonly ClusterSummary[], wanted: string): ClusterSummary {
  const selected = selectedBy(clusters, wanted);
  if (selected !== undefined) return selected;
  const named = clusters.filter((cluster) => cluster.name === wanted);
  const found = clusters.find((cluster) => cluster.id === wanted) ?? named[0];
  if (found === undefined) {
    const remote = clusters
      .filter(({ kind }) => kind === 'remote')
      .map(({ name }) => shownName(name));
    const others = remote.length === 0 ? '' : `; the remote clusters are ${remote.join(', ')}`;
    const hint = `raftdeck clusters lists the local clusters${others}`;
    throw failure('NotFound', `there is no cluster ${wanted}`, hint);
  }
  if (found.name !== wanted) {
    const message = `${wanted} is the id of ${found.name} and the name of another cluster`;
    const ids = named.map((cluster) => cluster.id).join(' or ');
    const hint = `use ${shellQuote(found.name)} for the first, or ${ids} for the other`;
    throw failure('InvalidArgument', message, hint);
  }
  const ids = named.map((cluster) => cluster.id).join(', ');
  const message = `${named.length} clusters are called ${wanted}`;
  throw failure('InvalidArgument', message, `select one by its id: ${ids}`);
}

/** Returns a warning if other clusters have the name that selected `found`, or an empty string. */
export function sharedNameWarning(
  clusters: readonly ClusterSummary[],
  wanted: string,
  client: ContractClient,
): string {
  const found = findCluster(clusters, wanted);
  const others = clusters.filter((one) => one !== found && one.name === wanted);
  if (others.length === 0) return '';
  const ids = others.map(({ id }) => id).join(', ');
  const fact = `Using the cluster with the id ${found.id}. The same name is also used by ${ids}.\n`;
  const remote = others.find(({ kind }) => kind === 'remote');
  if (remote === undefined) return `${fact}hint: select those by id, or rename them in the app\n`;
  const rename = suggest(
    ['connections', 'edit', remote.id, '--name', `${wanted}-remote`],
    dataDirFlag(client),
  );
  const warning = `Warning: ${wanted} selects the local cluster, not the saved connection.\n`;
  return `${fact}${warning}hint: remove the local cluster, or rename the connection: ${rename}\n`;
}

/** Names a cluster by its id, and by its name if that differs. */
export function title({ id, name }: ClusterSummary): string {
  return name === id ? id : `${id} (${shownName(name)})`;
}
