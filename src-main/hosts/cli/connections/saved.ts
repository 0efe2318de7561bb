/** Finds, describes and tests saved connections. */
import type { AccessInput, EndpointTest, ProfileView, Via } from '#contract/clusters/profiles.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { findCluster } from '../clusters/find-cluster.ts';
import { flagHint } from '../keys/bulk/reasons.ts';
import { jsonLine, type Output } from '../output/output.ts';
import { table } from '../output/table.ts';
import { canPrompt, prompt } from '../prompt.ts';

export interface Saved {
  cluster: ClusterSummary;
  profile: ProfileView;
  /** The names of the clusters whose protections do not apply. */
  distinctFrom: string[];
}

/** Throws NotFound, InvalidArgument, Unsupported. */
export async function findSaved(client: ContractClient, wanted: string): Promise<Saved> {
  const clusters = await client.call('clusters.list', {});
  const cluster = findCluster(clusters, wanted);
  if (cluster.kind === 'remote') return withProfile(client, cluster, clusters);
  throw failure(
    'Unsupported',
    `${cluster.name} is a ${cluster.kind} cluster`,
    'manage it with raftdeck clusters',
  );
}

export async function withProfile(
  client: ContractClient,
  cluster: ClusterSummary,
  all: readonly ClusterSummary[],
): Promise<Saved> {
  const profile = await client.call('profiles.get', { clusterId: cluster.id });
  const others = all.filter(({ id }) => cluster.distinctFrom?.includes(id));
  return { cluster, profile, distinctFrom: others.map(({ name }) => name) };
}

/** Returns the settings that save a connection unchanged. Its secrets are omitted, which keeps the stored ones. */
export function accessOf(profile: ProfileView): AccessInput {
  const { endpoints, tls, user, via, keepAliveSeconds, timeoutSeconds, metricsEndpoints } = profile;
  return {
    endpoints,
    tls:
      tls === null
        ? undefined
        : {
            ca: tls.ca ?? undefined,
            cert: tls.cert ?? undefined,
            key: tls.key ?? undefined,
            serverName: tls.serverName ?? undefined,
            skipVerify: tls.skipVerify,
          },
    user: user === null ? undefined : { name: user },
    via: via ?? undefined,
    keepAliveSeconds: keepAliveSeconds ?? undefined,
    timeoutSeconds: timeoutSeconds ?? undefined,
    metricsEndpoints,
  };
}

export function formatConnections(all: readonly Saved[], isJson: boolean): string {
  if (isJson) return all.map(toJson).join('');
  const rows = all.map(({ cluster, profile, distinctFrom }) => [
    cluster.name,
    cluster.id,
    profile.endpoints.join(),
    routeText(profile.via),
    profile.user ?? '-',
    [
      cluster.readOnly && 'read-only',
      cluster.guarded && 'requires confirmation',
      cluster.isDistinct && 'distinct from all',
      ...distinctFrom.map((name) => `distinct from ${name}`),
      cluster.skipsTlsVerification && 'TLS not verified',
    ]
      .filter(Boolean)
      .join(', '),
  ]);
  return table([['NAME', 'ID', 'ENDPOINTS', 'ROUTE', 'USER', ''], ...rows]);
}

function toJson({ cluster, profile, distinctFrom }: Saved): string {
  const { secretsFile: _, ...settings } = profile;
  const { id, readOnly, guarded: requiresConfirmation, isDistinct = false } = cluster;
  return jsonLine({ id, ...settings, readOnly, requiresConfirmation, distinctFrom, isDistinct });
}

function routeText(via: Via | null): string {
  if (via === null) return 'direct';
  if (via.kind === 'kubernetes') return `kubernetes ${via.context}/${via.namespace}`;
  return via.kind === 'ssh' ? `ssh ${via.host}` : `proxy ${via.url}`;
}

/** Tests each address. On a terminal, ssh may prompt for a host key or a passphrase meanwhile. */
export async function testAccess(
  client: ContractClient,
  access: AccessInput & { clusterId?: string | undefined },
  output: Output,
): Promise<EndpointTest[]> {
  if (access.via?.kind === 'ssh' && canPrompt()) await relaySshPrompts(client, output);
  const tests = await client.call('clusters.testEndpoints', access);
  return tests.map((one) => ({ ...one, hint: flagHint(one.problem) ?? one.hint }));
}

/** Resolves once the app knows that someone listens, because ssh does not prompt otherwise. */
function relaySshPrompts(client: ContractClient, output: Output): Promise<void> {
  const handled = new Set<string>();
  return new Promise((resolve, reject) => {
    const following = client.follow('ssh.questions', {}, async (questions) => {
      resolve();
      for (const { id, text, isSecret } of questions.filter((one) => !handled.has(one.id))) {
        handled.add(id);
        await client.call('ssh.answer', { id, text: await prompt(text, output, isSecret) });
      }
      return false;
    });
    following.catch(reject);
  });
}
