/** Finds clusters and formats their state as tables and as JSON. */

import { CodedError } from '#base/errors.ts';
import { selectedBy } from '#common/clusters/names.ts';
import { shownName } from '#common/escapes.ts';
import { isServed } from '#common/overview/served.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { ContractClient } from '../../control/client.ts';
import { checksText, diagnosisJson, findingsText } from '../doctor/diagnosis-report.ts';
import { environmentLines, shellQuote } from '../environment.ts';
import { table } from '../output/table.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';
import type { Route } from '../target/route.ts';
import { clientHostJson, clientHostLines, exposureNote } from './client-host.ts';

/** A node that has not responded within this time is shown in its last known state. */
const RESPONSE_TIMEOUT_MS = 3_000;
/** Three nodes elect a leader within a second or two, but replaying a large log takes longer. */
const LEADER_WAIT_MS = 60_000;
/** An identification stops and starts each node's service twice, and a start may take as long as the first wait. */
const IDENTIFICATION_WAIT_MS = 300_000;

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
  throw new CodedError<ContractErrorCode>('Unsupported', message, { hint });
}

/** Finds a cluster by its id or its name. Throws NotFound, or InvalidArgument if that is ambiguous. */
export function findCluster(clusters: readonly ClusterSummary[], wanted: string): ClusterSummary {
  const selected = selectedBy(clusters, wanted);
  if (selected !== undefined) return selected;
  const named = clusters.filter((cluster) => cluster.name === wanted);
  const found = clusters.find((cluster) => cluster.id === wanted) ?? named[0];
  if (found === undefined) {
    const remote = clusters.filter(({ kind }) => kind === 'remote').map(({ name }) => name);
    const others = remote.length === 0 ? '' : `; the remote clusters are ${remote.join(', ')}`;
    const hint = `raftdeck clusters lists the local clusters${others}`;
    throw new CodedError<ContractErrorCode>('NotFound', `there is no cluster ${wanted}`, { hint });
  }
  if (found.name !== wanted) {
    const message = `${wanted} is the id of ${found.name} and the name of another cluster`;
    const ids = named.map((cluster) => cluster.id).join(' or ');
    const hint = `use ${shellQuote(found.name)} for the first, or ${ids} for the other`;
    throw new CodedError<ContractErrorCode>('InvalidArgument', message, { hint });
  }
  const ids = named.map((cluster) => cluster.id).join(', ');
  const message = `${named.length} clusters are called ${wanted}`;
  throw new CodedError<ContractErrorCode>('InvalidArgument', message, {
    hint: `select one by its id: ${ids}`,
  });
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
  throw new CodedError<ContractErrorCode>('Unavailable', message, { hint });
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
  throw new CodedError<ContractErrorCode>('Unavailable', message, { hint });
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

/** Waits for `holds` until the timeout, and longer while the nodes that do not run yet are all being identified. */
async function waitForNodes(
  waitFor: WaitForOverview,
  holds: (overview: ClusterOverview) => boolean,
): Promise<ClusterOverview> {
  const isStuck = (now: ClusterOverview) =>
    nodesIn(now, 'starting', 'backoff', 'crashed').some(({ process }) => !process?.isIdentifying);
  const overview = await waitFor(holds, LEADER_WAIT_MS);
  if (!overview.nodes.some(({ process }) => process?.isIdentifying)) return overview;
  return waitFor((now) => holds(now) || isStuck(now), IDENTIFICATION_WAIT_MS);
}

/**
 * Waits until the cluster serves requests, and a few seconds more for nodes that start late. Throws NoLeader after a
 * timeout (also if the database does not respond), or immediately if too many nodes have crashed for an election.
 * Only the timeout ends the wait while `isPremature`.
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
  throw new CodedError<ContractErrorCode>('NoLeader', message, { hint });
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
  throw new CodedError<ContractErrorCode>(
    'Unavailable',
    'the app did not report the state of the cluster',
  );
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

export function listJson(overviews: readonly ClusterOverview[]) {
  return overviews.map(({ cluster, leader }) => {
    const { id, name, health, nodeCount, upCount, endpoints, readOnly } = cluster;
    const { kind, via = null, skipsTlsVerification } = cluster;
    const { test, isLeaseExpiryPaused } = cluster;
    const connection = {
      kind,
      via,
      skipsTlsVerification,
      test,
      isLeaseExpiryPaused,
      ...clientHostJson(cluster),
    };
    return { id, name, health, leader, nodeCount, upCount, endpoints, readOnly, ...connection };
  });
}

export function listTable(overviews: readonly ClusterOverview[]): string {
  return table([
    ['CLUSTER', 'HEALTH', 'NODES', 'LEADER', 'CLIENTS'],
    ...overviews.map(({ cluster, leader }) => [
      title(cluster),
      healthText(cluster) + pauseNote(cluster),
      upText(cluster),
      leader ?? '-',
      cluster.endpoints.join(',') +
        (cluster.via ? ` via ${cluster.via}` : '') +
        tlsNote(cluster) +
        exposureNote(cluster),
    ]),
  ]);
}

export function statusJson(overview: ClusterOverview, route: Route) {
  const { term, revision, nodes } = overview;
  const { certificates } = overview.cluster;
  const status = {
    ...listJson([overview])[0],
    certificates,
    term,
    revision,
    nodes: nodes.map(nodeJson),
  };
  return { ...status, ...diagnosisJson(overview, route) };
}

function nodeJson({ name, role, process, clientUrl, peerUrl, version, error }: NodeView) {
  const { state = null, pid = null, lastExit = null } = process ?? {};
  const exitCause = process?.exitCause?.id;
  return { name, role, state, pid, clientUrl, peerUrl, version, error, lastExit, exitCause };
}

export function statusTable(overview: ClusterOverview, route: Route): string {
  const { cluster, nodes, leader, term } = overview;
  const environment = environmentLines(runningEndpoints(overview), cluster.certificates);
  const isUnknown = cluster.isLeaderUnknown || ['healthy', 'unreachable'].includes(cluster.health);
  const absence = isUnknown ? 'leader unknown' : 'no leader';
  const lead = leader === null ? absence : `leader ${leader}, term ${term}`;
  const withoutRaft = cluster.server === 'kine' ? 'kine (read-only)' : 'on one database';
  const rule = cluster.store === 'database' || can(cluster, 'database') ? withoutRaft : lead;
  const rows = nodes.map((node) => [
    node.name,
    node.role,
    node.process?.state ?? '-',
    String(node.process?.pid ?? '-'),
    node.clientUrl,
    noteOf(node),
  ]);
  const checks = overview.diagnosis.checks.length === 0 ? '' : `; ${checksText(overview)}`;
  return [
    `${title(cluster)}${tlsNote(cluster)}: ${healthText(cluster)}, ${upText(cluster, 'nodes ')}, ${rule}${pauseNote(cluster)}${exposureNote(cluster)}${checks}\n\n`,
    table([['NODE', 'ROLE', 'PROCESS', 'PID', 'CLIENTS', ''], ...rows], '  '),
    ...clientHostLines(cluster).map((line) => `${line}\n`),
    findingsText(overview, route),
    cluster.upCount === 0 || !can(cluster, 'processes') ? '' : `\n${environment.join('\n')}\n`,
  ].join('');
}

function noteOf({ process, reach, isWorking, isStale }: NodeView): string {
  if (isStale) return 'stale';
  if (process !== null && !process.pid) {
    const [exit = ''] = (process.lastExit ?? '').split('\n', 1);
    return process.exitCause ? `${process.exitCause.title.text}; ${exit}` : exit;
  }
  return reach === 'answers' && isWorking === false ? 'makes no progress' : '';
}

/** Returns whether the members report nothing without a login. */
export function isLockedOut({ health, needsLogin }: ClusterSummary): boolean {
  return health === 'unreachable' && needsLogin === true;
}

function healthText(cluster: ClusterSummary): string {
  const { health, isLeaderUnknown } = cluster;
  if (isLockedOut(cluster)) return 'unreachable without a login';
  return health === 'noQuorum' && isLeaderUnknown ? 'not responding' : HEALTH_LABELS[health];
}

/** A member that cannot be reached from here is not reported as down. */
function upText({ upCount, nodeCount, unseenCount }: ClusterSummary, what = ''): string {
  const some = `${upCount} of ${nodeCount} ${what}`;
  return unseenCount === 0 ? `${some}up` : `${some}seen`;
}

function pauseNote({ isLeaseExpiryPaused }: ClusterSummary): string {
  return isLeaseExpiryPaused ? ', lease expiry paused' : '';
}

export function tlsNote({ skipsTlsVerification }: ClusterSummary): string {
  return skipsTlsVerification ? ' (TLS not verified)' : '';
}

export function title({ id, name }: ClusterSummary): string {
  return name === id ? id : `${id} (${shownName(name)})`;
}

const HEALTH_LABELS: Record<ClusterSummary['health'], string> = {
  healthy: 'healthy',
  degraded: 'degraded',
  noQuorum: 'no quorum',
  noDatabase: 'no database',
  stopped: 'stopped',
  unreachable: 'unreachable',
  starting: 'starting',
};
