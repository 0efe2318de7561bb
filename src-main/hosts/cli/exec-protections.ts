/**
 * Decides whether `raftdeck exec` may start its program. The program's requests cannot be checked, so any protection of
 * the cluster that the addresses lead to needs a confirmation.
 */
import type { Identification } from '#contract/clusters/clusters.ts';
import type { ClusterSummary, ProtectedCluster } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import { withSharedFolder } from './data-folder.ts';
import { shellQuote } from './environment.ts';
import type { Output } from './output/output.ts';
import type { ClusterFlags, Target } from './target/cluster.ts';
import { printIdentity } from './target/identity-notices.ts';

const UNCHECKED = 'Raftdeck cannot prevent another program from changing it';

/** Throws Unconfirmed if the connection itself is protected. kine is always read-only. */
export function requireOwnConfirmation(
  { name, readOnly, guarded }: ClusterSummary,
  { confirm }: ClusterFlags,
  isKine = false,
): void {
  if (confirm === name || !(readOnly || guarded || isKine)) return;
  throw unconfirmed(`${name} is protected, and ${UNCHECKED}`, name);
}

/** Identifies the servers and reports what has changed. Throws Unconfirmed. */
export async function checkIdentity(
  { client, clusterId }: Target,
  saved: ClusterSummary,
  flags: ClusterFlags,
  output: Output,
): Promise<void> {
  const found = await client.call('clusters.identify', { clusterId });
  const cluster = (await client.call('clusters.list', {})).find(({ id }) => id === clusterId);
  if (found.conflict !== undefined) output.err(`Warning: ${found.conflict}\n`);
  if (cluster !== undefined) printIdentity(cluster, output);
  const { distinctFrom = [] } = flags;
  // The list of a separate connection also contains the saved one.
  const others = found.protectedOthers.filter(
    ({ id, name }) => id !== saved.id && !distinctFrom.includes(id) && !distinctFrom.includes(name),
  );
  requireConfirmation(saved, found, others, flags);
  if (others.length > 0 && saved.kind === 'remote' && found.unidentified.length > 0) {
    const addresses = found.unidentified.join(', ');
    output.err(`Warning: cannot check which cluster is at ${addresses}.\n`);
  }
  // After a refusal the notice stays, so that repeating the command is refused in the same way.
  if (cluster?.replacement === undefined) return;
  if (clusterId === saved.id) await client.call('clusters.dismissReplacement', { clusterId });
  else await recordNewId(saved, flags);
}

function requireConfirmation(
  saved: ClusterSummary,
  found: Identification,
  others: readonly ProtectedCluster[],
  flags: ClusterFlags,
): void {
  const { name } = saved;
  const matches = others.filter(({ etcdIds }) => etcdIds.some((id) => found.etcdIds.includes(id)));
  // One confirmation is enough, as for the other commands.
  if (matches.some((match) => match.name === flags.confirm)) return;
  const [match] = matches;
  if (match !== undefined) {
    if (flags.confirm === name && isKnownAlias(saved, found)) return;
    const message = `${name} has the same cluster ID as ${match.name}, which is protected, and ${UNCHECKED}`;
    const distinct = `if it is a different cluster, add --distinct-from ${shellQuote(match.id)}`;
    throw unconfirmed(message, match.name, distinct);
  }
  const isUnknown = found.etcdIds.length === 0;
  requireOwnConfirmation(saved, flags, isUnknown ? saved.server === 'kine' : found.isKine);
  // The program may retry until a server responds. The ports of running local nodes cannot lead elsewhere.
  const [other] = others;
  if (!isUnknown || other === undefined || saved.kind !== 'remote') return;
  if ([saved, ...others].some((one) => one.name === flags.confirm)) return;
  const message = `no address of ${name} reported its cluster ID, so it may lead to a protected cluster such as ${other.name}`;
  throw unconfirmed(message, name);
}

/**
 * Returns whether the connection was already known to lead to a protected cluster. Only then does its own name confirm
 * that cluster too, so that a script for staging cannot confirm production after a port was forwarded wrongly.
 */
function isKnownAlias(saved: ClusterSummary, { etcdIds }: Identification): boolean {
  if (saved.kind !== 'remote') return true;
  const isUnchanged = etcdIds.every((id) => id === saved.etcdClusterId);
  return saved.sharesProtectedId === true && saved.replacement === undefined && isUnchanged;
}

/** A separate connection stores nothing, so the saved one has to learn the ID itself, or every run would report it. */
async function recordNewId(
  { id: clusterId }: ClusterSummary,
  { dataDir }: ClusterFlags,
): Promise<void> {
  const recording = withSharedFolder(dataDir === undefined ? {} : { dataDir }, async (client) => {
    await client.call('clusters.identify', { clusterId });
    await client.call('clusters.dismissReplacement', { clusterId });
  });
  // A failure only repeats the notice.
  await recording.catch(() => {});
}

function unconfirmed(message: string, name: string, ...advice: string[]): Error {
  const hint = [`to run the program anyway, add --confirm ${shellQuote(name)}`, ...advice].join(
    '; ',
  );
  return failure('Unconfirmed', message, hint);
}
