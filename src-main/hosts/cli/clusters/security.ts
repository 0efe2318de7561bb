/** Implements `raftdeck clusters secure` and `unsecure`. */
import type { ConnectedProgram } from '#contract/clusters/local.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ContractClient } from '../../control/client.ts';
import { withDataFolder } from '../data-folder.ts';
import { EXIT_OK, type Output, UsageError } from '../output/output.ts';
import type { Credentials } from '../target/credentials.ts';
import { isAnonymous, savedCredentials } from '../target/login.ts';
import { mergedAccess, testLogin } from '../target/saved-access.ts';
import { warnIfExposed } from './client-host.ts';
import { waitForLeader } from './cluster-state.ts';
import { type CommonOptions, printStatus } from './clusters.ts';
import { findLocal } from './find-cluster.ts';

export interface SecureOptions extends CommonOptions {
  yes?: true;
}

/** Without --yes, only reports what would happen. */
export async function setSecure(
  wanted: string,
  isSecure: boolean,
  options: SecureOptions,
  output: Output,
): Promise<number> {
  const overview = await withDataFolder(options, async (client) => {
    const cluster = await findLocal(client, wanted);
    const { id } = cluster;
    await requireOwner(client, cluster);
    if (options.yes !== true) {
      const programs = await client.call('clusters.programs', { clusterId: id });
      const effect = isSecure
        ? 'clients without one of its certificates will be rejected'
        : 'every client will have full access; users and roles are kept';
      const message = `all nodes of ${id} will restart together, and ${effect}${connectedText(programs)}`;
      throw new UsageError(message, 'add --yes to confirm');
    }
    await client.call(isSecure ? 'clusters.secure' : 'clusters.unsecure', { clusterId: id });
    return waitForLeader(client, id, wanted);
  });
  warnIfExposed(overview.cluster, output);
  printStatus(overview, options, output);
  return EXIT_OK;
}

/** These commands act as the app, so a login in the environment must be valid and have the root role. Throws UsageError. */
export async function requireOwner(client: ContractClient, cluster: ClusterSummary): Promise<void> {
  if (isAnonymous(cluster)) return;
  const { id, certificates } = cluster;
  const clusters = await client.call('clusters.list', {});
  const given = await savedCredentials({}, { client, cluster, clusters });
  const { user, cert } = given;
  const isOtherCertificate = cert?.kind === 'file' && cert.path !== certificates?.client;
  if (user === undefined ? !isOtherCertificate : await isRoot(client, cluster, given)) return;
  throw new UsageError(
    `this command acts as the owner of ${id}, and cannot confirm that the credentials in the environment have the root role`,
    'unset ETCDCTL_USER, ETCDCTL_PASSWORD, ETCDCTL_CERT and ETCDCTL_KEY',
  );
}

async function isRoot(
  client: ContractClient,
  cluster: ClusterSummary,
  given: Credentials,
): Promise<boolean> {
  const loginOnly = { ...given, ca: undefined, cert: undefined, key: undefined };
  const login = await testLogin(client, cluster.id, await mergedAccess(client, cluster, loginOnly));
  if (login !== 'accepted') return login === 'authOff';
  const { users } = await client.call('users.table', { clusterId: cluster.id });
  return users.some(({ name, roles }) => name === given.user?.name && roles.includes('root'));
}

function connectedText(programs: readonly ConnectedProgram[] | null): string {
  if (programs === null) return '';
  if (programs.length === 0) return '; no client is connected now';
  const names = programs.map(({ pid, name }) =>
    pid === null ? "another user's process" : `${name} (pid ${pid})`,
  );
  return `; connected now: ${names.join(', ')}`;
}
