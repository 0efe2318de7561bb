/** Implements `raftdeck exec`. */
import { readFile, rm } from 'node:fs/promises';
import type { ClientAccess } from '#contract/clusters/client-access.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { failure } from '#remote/failure.ts';
import { checkIdentity, requireOwnConfirmation } from './exec-protections.ts';
import { findMember, surveyMembers } from './find-member.ts';
import type { Output } from './output/output.ts';
import { withChildCommand } from './run/child-command.ts';
import { type ClusterFlags, type Target, withCluster } from './target/cluster.ts';
import { CLUSTER_VARIABLE } from './target/default-cluster.ts';

/** The variables that select a server or an identity. Inherited ones could be meant for another cluster. */
const REPLACED =
  /^ETCDCTL_(ENDPOINTS?|DISCOVERY_SRV(_NAME)?|CACERT|CERT|KEY|INSECURE_\w+|USER|PASSWORD|AUTH_JWT_TOKEN)$/;

export interface ExecFlags extends ClusterFlags {
  /** The only member that the program gets the address of. */
  node?: string;
}

export function execCommand(
  command: [string, ...string[]],
  flags: ExecFlags,
  output: Output,
): Promise<number> {
  return withChildCommand(command, output, (child) => {
    let saved: ClusterSummary | undefined;
    const onSaved = (cluster: ClusterSummary) => {
      saved = cluster;
      // A command that fails anyway must not contact the server.
      if (flags.confirm === undefined) requireOwnConfirmation(cluster, flags);
    };
    const options = { onSaved, reportsIdentity: true, runsUntilStopped: true };
    return withCluster({ ...flags, ...options }, output, async (target) => {
      child.starting.addEventListener('abort', () => target.client.close());
      child.starting.throwIfAborted();
      const connection = saved ?? (await unsavedConnection(target));
      if (flags.confirm === undefined) requireOwnConfirmation(connection, flags);
      const member =
        flags.node === undefined
          ? undefined
          : findMember((await surveyMembers(target)).nodes, flags.node);
      const env = await environmentOf(await borrow(target, member?.name, output));
      await checkIdentity(target, connection, flags, output);
      // The program's tunnel and certificates last only as long as this client.
      target.client.warnOfSilence = (problem) => output.err(`Warning: ${problem}.\n`);
      return child.run(env);
    });
  });
}

/** Returns the only cluster of the command's private app. It has the protections of a saved one with the same address. */
async function unsavedConnection({ client }: Target): Promise<ClusterSummary> {
  const [cluster] = (await client.call('clusters.list', {})) as [ClusterSummary];
  return cluster;
}

/** The settings stay valid until the client is closed. */
function borrow(
  { client, clusterId }: Target,
  node: string | undefined,
  output: Output,
): Promise<ClientAccess> {
  // A client reconnects many times.
  const reported = new Set<string>();
  return new Promise((resolve, reject) => {
    const following = client.follow('clusters.clientAccess', { clusterId, node }, (item) => {
      if (item.kind === 'opened') resolve(item.access);
      else if (!reported.has(item.endpoint)) {
        reported.add(item.endpoint);
        output.err(`raftdeck: cannot reach ${item.endpoint}: ${item.error}\n`);
      }
      return false;
    });
    following.catch(reject);
  });
}

async function environmentOf(access: ClientAccess): Promise<NodeJS.ProcessEnv> {
  const { endpoints, ca, cert, key, skipVerify, user } = access;
  const inherited = Object.entries(process.env).filter(
    ([name]) => !REPLACED.test(name) && name !== CLUSTER_VARIABLE,
  );
  const password = user && (await readFile(user.passwordFile, 'utf8'));
  if (user !== undefined) await rm(user.passwordFile);
  if (password === '') {
    const message = `the password of ${user?.name} is not known`;
    const hint = 'set ETCDCTL_PASSWORD, or log in to this cluster in the app';
    throw failure('Unauthenticated', message, hint);
  }
  // A child process does not receive the variables that are undefined.
  return {
    ...Object.fromEntries(inherited),
    ETCDCTL_ENDPOINTS: endpoints.join(),
    ETCD_ENDPOINTS: endpoints.join(),
    ETCDCTL_CACERT: ca,
    ETCDCTL_CERT: cert,
    ETCDCTL_KEY: key,
    ETCDCTL_INSECURE_SKIP_TLS_VERIFY: skipVerify ? 'true' : undefined,
    ETCDCTL_USER: user?.name,
    ETCDCTL_PASSWORD: password,
  };
}
