/** Keeps a new or renamed local cluster from changing what an existing `--cluster` value selects. */
import { type Named, takesName } from '#common/clusters/names.ts';
import type { ClusterKind } from '#contract/clusters/summary.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure } from '../shared/errors.ts';

type Listed = Named & { kind: ClusterKind };

/** Leaves space for a number within the 64 characters of a name. */
const MAX_STEM_CHARS = 60;

/**
 * Returns the name for a new local cluster, and the ids that it must not get. The name gets a number if it would
 * otherwise become ambiguous. Throws AlreadyExists for the name of a saved connection.
 */
export function newLocalName(
  listed: readonly Listed[],
  wanted: string,
): { name: string; reservedIds: string[] } {
  const others = selectable(listed);
  requireNoConnection(others, wanted);
  const reservedIds = others.flatMap(({ id, name }) => [id, name]);
  if (!takesName(others, { id: '', name: wanted })) return { name: wanted, reservedIds };
  for (let i = 2; ; i++) {
    const name = `${wanted.slice(0, MAX_STEM_CHARS)}-${i}`;
    if (!reservedIds.includes(name)) return { name, reservedIds };
  }
}

/** Throws AlreadyExists. A restore under a name in use would look as if it had replaced that cluster's data. */
export function requireFreeName(listed: readonly Listed[], name: string): void {
  if (selectable(listed).some((other) => other.id === name || other.name === name)) {
    throw nameTaken(name);
  }
}

/** Throws AlreadyExists. */
export function checkLocalRename(listed: readonly Listed[], cluster: Named, name: string): void {
  if (name === cluster.name) return;
  const others = selectable(listed).filter(({ id }) => id !== cluster.id);
  requireNoConnection(others, name);
  if (takesName(others, { id: cluster.id, name })) throw nameTaken(name);
}

function nameTaken(name: string): Error {
  const hint = clustersMessage('nameTakenHint');
  return failure('AlreadyExists', clustersMessage('nameTaken', { name }), hint);
}

function selectable(listed: readonly Listed[]): Listed[] {
  return listed.filter(({ kind }) => kind !== 'snapshot');
}

function requireNoConnection(others: readonly Listed[], name: string): void {
  if (!others.some((one) => one.kind === 'remote' && [one.id, one.name].includes(name))) return;
  const hint = clustersMessage('nameTakenHint');
  throw failure('AlreadyExists', clustersMessage('nameOfConnection', { name }), hint);
}
