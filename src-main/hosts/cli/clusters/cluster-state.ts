/** Reads the state of a cluster, and waits for it to start or to elect a leader. */

import { isServed } from '#common/overview/served.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { failure } from '#remote/failure.ts';
import { describeOtherServer } from '#supervisor/node-state.ts';
import type { ContractClient } from '../../control/client.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';

/** A node that has not responded within this time is shown in its last known state. */
const RESPONSE_TIMEOUT_MS = 3_000;
/** Three nodes elect a leader within a second or two, but replaying a large log takes longer. */
const LEADER_WAIT_MS = 60_000;

/** Returns the overview once every running node has responded, or after a few seconds. */
export function overviewOf(client: ContractClient, clusterId: string): Promise<ClusterOverview> {
  return overviewWhere(client, clusterId, RESPONSE_TIMEOUT_MS, hasResponded);
}

/**
 * Like `overviewOf`, for a caller that needs the cluster's ID and members but not its health. On a new connection they
 * are known several round trips earlier.
 */
export function overviewOfMembers(
  client: ContractClient,
  clusterId: string,
): Promise<ClusterOverview> {
  let isNew = false;
  return overviewWhere(client, clusterId, RESPONSE_TIMEOUT_MS, (overview) => {
    const { cluster, clusterIdHex, nodes } = overview;
    isNew ||= clusterIdHex === null;
    const hasAll = cluster.isMemberListKnown && nodes.every(({ term }) => term !== null);
    return (isNew && clusterIdHex !== null && hasAll) || hasResponded(overview);
  });
}

/** Returns the overview after a short examination, so that its health is a verdict and not a passing state. */
export function examined(
  client: ContractClient,
  cluster: ClusterSummary,
  withinMs?: number,
): Promise<ClusterOverview> {
  const { id: clusterId, health } = cluster;
  const isLiveEtcd = can(cluster, 'etcd') && can(cluster, 'live');
  if (!isLiveEtcd || health === 'stopped') return overviewOf(client, clusterId);
  return client.call('diagnosis.run', { clusterId, depth: 'status', withinMs });
}

/** Returns what the app knows now, without waiting for the nodes. */
export function currentOverview(client: ContractClient, id: string): Promise<ClusterOverview> {
  return overviewWhere(client, id, 0, () => true);
}

/** Returns the addresses of a local cluster's running nodes. Another server may be listening on the others. */
export function runningEndpoints({ cluster, nodes }: ClusterOverview): string[] {
  const running = nodes.flatMap(({ process, clientUrl }) => (process?.pid ? clientUrl : []));
  return cluster.endpoints.filter((url) => running.includes(url));
}

/** `name` is how a hint refers to the cluster. */
export async function waitForLeader(
  client: ContractClient,
  clusterId: string,
  name: string,
): Promise<ClusterOverview> {
  const waitFor = overviewWaiter(client, clusterId);
  const hint = statusHint(client, name);
  const led = await leaderBy(waitFor, hint);
  const judged = hasVerdict(led) ? led : await waitFor(hasVerdict, RESPONSE_TIMEOUT_MS);
  // An app that was not following the cluster first reports the leader that it saw last.
  return hasQuorum(judged) ? judged : leaderBy(waitFor, hint);
}

/** Like `waitForLeader`, but throws Unavailable unless every node that was started listens, because a quorum hides that. */
export async function waitForStart(
  client: ContractClient,
  clusterId: string,
  name: string,
): Promise<ClusterOverview> {
  const isSettled = (now: ClusterOverview) => nodesIn(now, 'starting', 'backoff').length === 0;
  let overview = await waitForLeader(client, clusterId, name);
  if (!isSettled(overview)) {
    await waitForNodes(overviewWaiter(client, clusterId), isSettled);
    overview = await waitForLeader(client, clusterId, name);
  }
  const failures = nodesIn(overview, 'starting', 'backoff', 'crashed').map((node) => {
    const reason = node.process?.lastExit?.replaceAll('\n', ' ') ?? 'still starting';
    return `${node.name} does not listen (${reason})`;
  });
  if (failures.length === 0) return overview;
  const message = `${overview.cluster.name} is running, but ${failures.join(', and ')}`;
  const hint = statusHint(client, name);
  throw failure('Unavailable', message, hint);
}

/**
 * Like `waitForStart`, but also waits for a pending change of TLS and authentication. A start resumes that in the
 * background, where the exit of this process would abort it.
 */
export async function waitForSecurity(
  client: ContractClient,
  clusterId: string,
  name: string,
): Promise<ClusterOverview> {
  const isComplete = ({ cluster }: ClusterOverview) => cluster.securing === undefined;
  const started = await waitForStart(client, clusterId, name);
  if (isComplete(started)) return started;
  if (isComplete(await overviewWhere(client, clusterId, LEADER_WAIT_MS, isComplete))) {
    return waitForStart(client, clusterId, name);
  }
  const message = `${name} is running, but the change of its TLS and authentication is not complete`;
  const hint = 'run this command again to resume the change';
  throw failure('Unavailable', message, hint);
}

function statusHint(client: ContractClient, name: string): string {
  return `${suggest(['clusters', 'status', name], dataDirFlag(client))} shows its nodes`;
}

function nodesIn(
  { nodes }: ClusterOverview,
  ...states: NonNullable<NodeView['process']>['state'][]
): NodeView[] {
  return nodes.filter(({ process }) => process !== null && states.includes(process.state));
}

/** Resolves with the first overview that satisfies `holds`, or with the latest one after the timeout. */
export type WaitForOverview = (
  holds: (overview: ClusterOverview) => boolean,
  withinMs: number,
) => Promise<ClusterOverview>;

function overviewWaiter(client: ContractClient, clusterId: string): WaitForOverview {
  return (holds, withinMs) => overviewWhere(client, clusterId, withinMs, holds);
}

/** Waits for `holds` until the timeout. Throws PortInUse as soon as another server responds on a node's port. */
async function waitForNodes(
  waitFor: WaitForOverview,
  holds: (overview: ClusterOverview) => boolean,
): Promise<ClusterOverview> {
  const displacedIn = ({ nodes }: ClusterOverview) =>
    nodes.find(({ process }) => process?.hasOtherServer);
  const overview = await waitFor(
    (now) => displacedIn(now) !== undefined || holds(now),
    LEADER_WAIT_MS,
  );
  const displaced = displacedIn(overview);
  if (displaced === undefined) return overview;
  const { message, hint } = describeOtherServer(displaced);
  throw failure('PortInUse', message, hint);
}

/**
 * Waits until the cluster serves requests, and a few seconds more for nodes that start late. Throws NoLeader after a
 * timeout (also if the database does not respond), or immediately if too many nodes have crashed for an election.
 * Neither a leader nor a crash ends the wait while `isPremature`.
 */
export async function leaderBy(
  waitFor: WaitForOverview,
  hint: string,
  isPremature: (overview: ClusterOverview) => boolean = () => false,
): Promise<ClusterOverview> {
  let ledSinceMs: number | undefined;
  const isOver = (now: ClusterOverview): boolean => {
    const crashed = now.nodes.filter((node) => node.process?.state === 'crashed');
    if (now.nodes.length - crashed.length < now.quorum) return true;
    if (!hasQuorum(now)) return false;
    ledSinceMs ??= performance.now();
    return isUp(now) || performance.now() - ledSinceMs > RESPONSE_TIMEOUT_MS;
  };
  const overview = await waitForNodes(waitFor, (now) => isOver(now) && !isPremature(now));
  if (hasQuorum(overview)) return overview;
  const ends = overview.nodes.flatMap(({ name, process }) =>
    process?.lastExit ? [`${name} ${process.lastExit.replaceAll('\n', ' ')}`] : [],
  );
  const why = ends.length === 0 ? '' : `; ${ends.join('; ')}`;
  const { name } = overview.cluster;
  const lack = can(overview.cluster, 'database')
    ? 'gets no response from its database'
    : 'has no leader';
  const message = `${name} ${lack}${why}`;
  throw failure('NoLeader', message, hint);
}

/** Returns the first overview that satisfies `holds`, or the latest one after the timeout. */
export async function overviewWhere(
  client: ContractClient,
  clusterId: string,
  withinMs: number,
  holds: (overview: ClusterOverview) => boolean,
): Promise<ClusterOverview> {
  const deadlineMs = performance.now() + withinMs;
  let last: ClusterOverview | undefined;
  // An overview arrives at least once a second, so the deadline is noticed.
  await client.follow('cluster.overview', { clusterId }, (overview) => {
    last = overview;
    return holds(overview) || performance.now() > deadlineMs;
  });
  if (last !== undefined) return last;
  throw failure('Unavailable', 'the app did not report the state of the cluster');
}

function hasQuorum(overview: ClusterOverview): boolean {
  return isServed(overview) || overview.isLeaderHidden === true;
}

/** Returns whether every running node serves requests. */
function isUp({ nodes }: ClusterOverview): boolean {
  return nodes.every(
    ({ process, term, reach }) => !process?.pid || term !== null || reach === 'refuses',
  );
}

/** Returns whether the members report nothing without a login. */
export function isLockedOut({ health, needsLogin }: ClusterSummary): boolean {
  return health === 'unreachable' && needsLogin === true;
}

function hasVerdict({ cluster }: ClusterOverview): boolean {
  if (isLockedOut(cluster)) return true;
  return cluster.health === 'healthy' || cluster.findings !== undefined;
}

function hasResponded({ cluster, nodes }: ClusterOverview): boolean {
  if (cluster.health === 'starting') return false;
  return nodes.every(
    ({ process, term, error }) => !process?.pid || term !== null || error !== null,
  );
}
