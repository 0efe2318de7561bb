/** Implements `raftdeck fault`, for a saved local cluster, that of `raftdeck up`, or that of the enclosing `raftdeck run`. */

import { CodedError, hasCode } from '#base/errors.ts';
import {
  DEFAULT_SLOW_MS,
  type Failure,
  type FailureResult,
  NODE_ACTIONS,
  takesPrefix,
} from '#contract/raft/failures.ts';
import { EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { CONTROL_VARIABLE, callControl } from '../run/run-control.ts';
import type { CredentialFlags, Credentials } from '../target/credentials.ts';
import { etcdCredentials } from '../target/login.ts';
import { withPasswordPrompt } from '../target/password-prompt.ts';
import type { Destination } from '../target/shell-cluster.ts';
import type { CommonOptions } from './clusters.ts';

type NodeAction = (typeof NODE_ACTIONS)[number];
export type FaultName = Failure | NodeAction | 'happened' | 'heal';
type Result = Partial<FailureResult> & { node?: string };

export interface FaultOptions extends CommonOptions, Pick<CredentialFlags, 'user' | 'password'> {
  prefix?: string;
  lease?: string;
  node?: string;
  /** In milliseconds. */
  delay?: number;
}

const SUMMARIES: Record<FaultName, (result: Result, options: FaultOptions) => string> = {
  'leader-dies': ({ leader }) => `Killed the leader, ${leader}`,
  'lost-response': () => 'The next write will be applied, but its response will be lost',
  'connections-cut': ({ count }) => `Connections cut: ${count}`,
  'lease-expires': ({ count }) => `Leases expired: ${count}`,
  'watch-compacted': ({ count }) => `Watches left behind a compaction: ${count}`,
  slow: (_, { delay = DEFAULT_SLOW_MS }) =>
    `Responses are delayed by ${delay / 1_000} s until heal`,
  stop: ({ node }) => `Stopped ${node}`,
  kill: ({ node }) => `Killed ${node}`,
  pause: ({ node }) => `Paused ${node}`,
  isolate: ({ node }) => `Isolated ${node}`,
  happened: ({ count }) => `Failures that have happened: ${count}`,
  heal: ({ node }) => `Healed ${node ?? 'the cluster'}`,
};

export async function runFault(
  name: FaultName,
  named: string | undefined,
  options: FaultOptions,
  output: Output,
): Promise<number> {
  const cluster = named ?? (await clusterOfFolder(options.dataDir));
  const { prefix, lease, node, delay } = options;
  const selection = {
    ...(prefix && { prefix }),
    ...(lease && { lease }),
    ...(node && { node }),
    ...(delay && { delayMs: String(delay) }),
  };
  if (prefix !== undefined && !takesPrefix(name)) throw notFor('--prefix', name);
  if (lease !== undefined && name !== 'lease-expires') throw notFor('--lease', name);
  if (delay !== undefined && name !== 'slow') throw notFor('--delay', name);
  const isOnNode = NODE_ACTIONS.some((action) => action === name);
  if (node !== undefined && !isOnNode && name !== 'heal') throw notFor('--node', name);
  if (cluster !== undefined && (isOnNode || node !== undefined || name === 'happened')) {
    const hint = 'omit the cluster; for the nodes of a saved cluster, see raftdeck nodes --help';
    throw new UsageError(`this works only inside "raftdeck run"`, hint);
  }
  if (isOnNode && node === undefined) {
    throw new UsageError(`${name} needs a node`, 'add --node n2, or --node leader');
  }
  const result = await (cluster === undefined
    ? inRun(name, selection)
    : withLogin(options, output, (login) =>
        inNamed(name as Failure | 'heal', cluster, selection, options, login),
      ));
  output.out(`${options.json ? JSON.stringify(result) : SUMMARIES[name](result, options)}\n`);
  return EXIT_OK;
}

/** Returns the user that logs in to a cluster, if any. */
type LoginAt = (destination: Destination) => Promise<Credentials['user']>;

/**
 * ETCDCTL_USER often names the user of the application under test, so it applies only if the cluster rejects
 * Raftdeck's own access.
 */
async function withLogin(
  options: FaultOptions,
  output: Output,
  work: (login: LoginAt) => Promise<Result>,
): Promise<Result> {
  const asUser = () =>
    withPasswordPrompt(options, output, (flags) =>
      work(async (destination) => (await etcdCredentials(flags, destination)).user),
    );
  if (options.user !== undefined) return asUser();
  return work(async () => undefined).catch((error: unknown) => {
    const isDenied = hasCode(error, 'Unauthenticated', 'PermissionDenied');
    if (isDenied && process.env.ETCDCTL_USER) return asUser();
    throw error;
  });
}

/** The folder of `raftdeck up` has only one cluster, so it needs no name. */
async function clusterOfFolder(dataDir: string | undefined): Promise<string | undefined> {
  if (dataDir === undefined) return undefined;
  const { isUpFolder, UP_CLUSTER } = await import('./up-control.ts');
  return (await isUpFolder(dataDir)) ? UP_CLUSTER : undefined;
}

function notFor(flag: string, name: FaultName): UsageError {
  return new UsageError(`${flag} does not apply to ${name}`, 'see raftdeck fault --help');
}

async function inNamed(
  failure: Failure | 'heal',
  cluster: string,
  selection: Record<string, string>,
  options: FaultOptions,
  loginAt: LoginAt,
): Promise<Result> {
  const { callUp, findUp, upEndpoints } = await import('./up-control.ts');
  const folder = await findUp(cluster, options);
  if (folder === undefined) return inSaved(failure, cluster, selection, options, loginAt);
  const user = await loginAt({ endpoints: await upEndpoints(folder), clusters: [] });
  const login = user && { user: user.name, password: user.password };
  const result = await callUp<Result>(folder, failure, { ...selection, ...login });
  if (result !== undefined) return result;
  const hint = 'start it, and run this command again';
  throw new CodedError('Unavailable', `raftdeck up is not running in ${folder}`, { hint });
}

async function inSaved(
  failure: Failure | 'heal',
  cluster: string,
  selection: Record<string, string>,
  options: FaultOptions,
  loginAt: LoginAt,
): Promise<Partial<FailureResult>> {
  const { withDataFolder } = await import('../data-folder.ts');
  const { findLocal } = await import('./find-cluster.ts');
  return withDataFolder(options, async (client) => {
    const { id: clusterId, endpoints } = await findLocal(client, cluster);
    const user = await loginAt({ endpoints, clusters: await client.call('clusters.list', {}) });
    const input = { clusterId, ...(user && { user }) };
    return failure === 'heal'
      ? client.call('faults.heal', input)
      : client.call('faults.trigger', { ...input, failure, ...selection, delayMs: options.delay });
  });
}

async function inRun(name: FaultName, selection: Record<string, string>): Promise<Result> {
  const control = process.env[CONTROL_VARIABLE];
  if (!control) {
    const hint = `name a local cluster (raftdeck fault ${name} dev), or use this inside "raftdeck run"`;
    throw new UsageError('no cluster was given', hint);
  }
  const result = await callControl<Result>(control, name, selection);
  if (result !== undefined) return result;
  const hint = `unset ${CONTROL_VARIABLE}, and name a local cluster`;
  throw new CodedError('Unavailable', 'the enclosing "raftdeck run" has exited', { hint });
}
