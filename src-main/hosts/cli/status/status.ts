/** Implements `raftdeck status` and `raftdeck members list`. */
import { hasCode } from '#base/errors.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { ContractClient } from '#hosts/control/client.ts';
import { failure } from '#remote/failure.ts';
import { examined, overviewWhere } from '../clusters/cluster-state.ts';
import { findCluster } from '../clusters/find-cluster.ts';
import { withSharedFolder } from '../data-folder.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import { wrapProse } from '../output/wrap.ts';
import { suggest } from '../suggested-command.ts';
import { type ClusterFlags, withCluster } from '../target/cluster.ts';
import { type Explained, explainFailedConnection } from '../target/failed-connection.ts';
import { type Route, routeArguments } from '../target/route.ts';
import { SeveralClustersError } from '../target/saved-clusters.ts';
import {
  errorLines,
  failsHealthCheck,
  hasProblem,
  hasProvenQuorum,
  healthOf,
  isSeenThroughLearners,
  knowsMembers,
  namesOf,
  problemLines,
  responds,
} from './health.ts';
import { lacksLeader, memberJson, memberTable } from './member-rows.ts';

/** The same as the timeout of the first request to a member. */
const DIAL_TIMEOUT_MS = 3_000;
/** The part of the dial timeout that is left for the process itself. */
const START_AND_EXIT_MS = 500;
/** The members that work have responded by then, even if connecting has used up the timeout. */
const MIN_EXAMINATION_MS = 800;

export interface StatusFlags extends ClusterFlags {
  json?: true;
  allMembers?: true;
}

interface Examined extends Explained {
  route: Route;
}

export async function showStatus(
  cluster: string | undefined,
  flags: StatusFlags,
  output: Output,
): Promise<number> {
  if (cluster !== undefined && (flags.cluster ?? flags.endpoints) !== undefined) {
    throw new UsageError('the cluster was given twice', 'omit the name, --cluster or --endpoints');
  }
  const named = cluster === undefined ? flags : { ...flags, cluster };
  return showOne(named, output).catch((error: unknown) => {
    // These flags are meant for one cluster.
    const { user, cert, cacert, insecureSkipTlsVerify, allMembers, dialTimeout } = flags;
    const isBare = ![user, cert, cacert, insecureSkipTlsVerify, allMembers, dialTimeout].some(
      Boolean,
    );
    if (error instanceof SeveralClustersError && isBare) return showAll(flags, output);
    throw error;
  });
}

/** Prints one line for each saved cluster, which is examined with its saved login. */
async function showAll(flags: StatusFlags, output: Output): Promise<number> {
  const examineIn = examinerFor(flags);
  const overviews = await withSharedFolder(flags, async (client) => {
    const saved = (await client.call('clusters.list', {})).filter(({ kind }) => kind !== 'test');
    return Promise.all(saved.map(async ({ id }) => (await examineIn(client, id)).overview));
  });
  for (const overview of overviews) {
    const route = { cluster: overview.cluster.id, dataDir: flags.dataDir, credentials: [] };
    const line = wrapProse(lineOf(overview), process.stdout);
    output.out(flags.json ? await jsonOf(overview, route) : line);
  }
  return overviews.some(failsHealthCheck) ? EXIT_FAILURE : EXIT_OK;
}

/** Returns the sentence on health, and the first error if no member responds. */
function lineOf(overview: ClusterOverview): string {
  const cause = overview.cluster.upCount === 0 ? errorLines(overview).slice(0, 1) : [];
  return `${[healthOf(overview).sentence, ...cause].join(' ')}\n`;
}

async function jsonOf(overview: ClusterOverview, route: Route): Promise<string> {
  // Only the JSON has the repair steps, whose texts are large.
  const { statusJson } = await import('../clusters/cluster-report.ts');
  const { servesWrites, alarms } = healthOf(overview);
  const members = overview.nodes.map((node) => memberJson(node, overview));
  return jsonLine({ ...statusJson(overview, route), servesWrites, alarms, members });
}

async function showOne(flags: StatusFlags, output: Output): Promise<number> {
  const { overview, route, hint } = await examine(flags, output);
  if (flags.json) {
    output.out(await jsonOf(overview, route));
  } else {
    const problems = problemLines(overview).map((line) => `${line}\n`);
    const { sentence } = healthOf(overview);
    const text = `${sentence}\n\n${memberTable(overview)}\n${problems.join('')}`;
    output.out(wrapProse(text, process.stdout));
    output.err(hint === undefined ? nextStep(overview, route) : `hint: ${hint}\n`);
  }
  if (failsHealthCheck(overview)) return EXIT_FAILURE;
  if (flags.allMembers) requireAllMembers(overview);
  return EXIT_OK;
}

/** Succeeds whatever the health is, but throws if the list may lack members. */
export async function listMembers(flags: StatusFlags, output: Output): Promise<number> {
  const { overview, route } = await examine(flags, output);
  const { cluster, nodes } = overview;
  const lines = nodes.map((node) => jsonLine(memberJson(node, overview)));
  output.out(flags.json ? lines.join('') : memberTable(overview));
  if (knowsMembers(cluster)) return EXIT_OK;
  const message = 'the cluster did not list its members, so these rows are only its addresses';
  const hint = `to see why, run: ${suggest(['status'], routeArguments(route))}`;
  throw failure('Unavailable', message, hint);
}

/** Returns a function that examines a cluster. Its deadline starts now, so that it includes the time to connect. */
function examinerFor(
  flags: StatusFlags,
): (client: ContractClient, clusterId: string) => Promise<Explained> {
  const timeoutMs = flags.dialTimeout ?? DIAL_TIMEOUT_MS;
  const deadlineMs = performance.now() + timeoutMs - START_AND_EXIT_MS;
  return async (client, clusterId) => {
    const cluster = findCluster(await client.call('clusters.list', {}), clusterId);
    const leftMs = () => Math.max(MIN_EXAMINATION_MS, Math.round(deadlineMs - performance.now()));
    if (flags.allMembers && flags.dialTimeout !== undefined) {
      const isOver = (now: ClusterOverview) =>
        now.cluster.health === 'stopped' ||
        (knowsMembers(now.cluster) && missingMembers(now).length === 0);
      await overviewWhere(client, clusterId, leftMs(), isOver);
    }
    let overview = await examined(client, cluster, leftMs());
    // A slow connection or a busy machine must not be reported as an outage.
    const isLate = ({ role }: NodeView) => role === 'unknown';
    if (isOutageInDoubt(overview) || (flags.allMembers && missingMembers(overview).some(isLate))) {
      overview = await examined(client, cluster, timeoutMs);
    }
    // No member hangs, so the remaining checks need no deadline.
    if (lacksOnlyChecks(overview)) overview = await examined(client, cluster);
    return explainFailedConnection(client, overview);
  };
}

async function examine(flags: StatusFlags, output: Output): Promise<Examined> {
  const examineIn = examinerFor(flags);
  let savedId: string | undefined;
  const onSaved = ({ id }: ClusterSummary): void => {
    savedId = id;
  };
  // The client of a dry run cannot write.
  const rules = { dryRun: true, mayConflict: true, skipsLoginTest: true, onSaved } as const;
  try {
    return await withCluster({ ...flags, ...rules }, output, async (target) => ({
      ...(await examineIn(target.client, target.clusterId)),
      route: target.route ?? { credentials: [], endpoints: flags.endpoints },
    }));
  } catch (error) {
    // A stopped cluster has a status too.
    const cluster = savedId;
    const isDown = hasCode(error, 'Unavailable');
    if (cluster === undefined || !isDown) throw error;
    const explained = await withSharedFolder(flags, (client) => examineIn(client, cluster));
    return { ...explained, route: { cluster, dataDir: flags.dataDir, credentials: [] } };
  }
}

/** Returns whether only missing responses suggest an outage so far. */
function isOutageInDoubt(overview: ClusterOverview): boolean {
  const { cluster, nodes } = overview;
  if (hasProvenQuorum(overview)) return false;
  if (overview.leader === null && nodes.some(lacksLeader)) return false;
  if (cluster.health === 'starting' || cluster.health === 'degraded') return true;
  const isWaiting = cluster.upCount === 0 && nodes.some(({ role }) => role === 'unknown');
  return cluster.health === 'unreachable' && isWaiting;
}

/** Returns whether everything works, but the checks have not finished, as on a busy machine. */
function lacksOnlyChecks(overview: ClusterOverview): boolean {
  const { health } = overview.cluster;
  if (health !== 'starting' && health !== 'degraded') return false;
  return overview.nodes.every(responds) && hasProvenQuorum(overview) && !hasProblem(overview);
}

/** Returns the members that do not respond, have no leader or make no progress. */
function missingMembers({ nodes }: ClusterOverview): NodeView[] {
  const isMissing = (node: NodeView) =>
    !responds(node) || lacksLeader(node) || node.isWorking === false;
  return nodes.filter((node) => !node.isStale && isMissing(node));
}

function requireAllMembers(overview: ClusterOverview): void {
  const missing = missingMembers(overview);
  if (missing.length > 0) {
    const message = `not every member is serving: ${namesOf(missing)}`;
    const hint = 'to wait for a member that is starting, add or raise --dial-timeout';
    throw failure('Unavailable', message, hint);
  }
  if (knowsMembers(overview.cluster)) return;
  const message = 'the cluster did not list its members, so some may be down';
  const hint = "use a member's own address instead of a proxy, and a user who may list the members";
  throw failure('Unavailable', message, hint);
}

function nextStep(overview: ClusterOverview, route: Route): string {
  const { id, health, needsLogin } = overview.cluster;
  if (isSeenThroughLearners(overview)) return 'Use the address of a voting member.\n';
  if (health === 'stopped') {
    const again = routeArguments({ dataDir: route.dataDir, credentials: [] });
    return `To start it, run: ${suggest(['clusters', 'start', id], again)}\n`;
  }
  if (needsLogin) return 'Give a valid login in --user, or in ETCDCTL_USER and ETCDCTL_PASSWORD.\n';
  if (health === 'healthy' || lacksOnlyChecks(overview)) return '';
  return `For the causes and the next steps, run: ${suggest(['doctor'], routeArguments(route))}\n`;
}
