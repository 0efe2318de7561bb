/** Formats the state of clusters as tables and as JSON. */

import { shownName } from '#common/escapes.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { checksText, diagnosisJson, findingsText } from '../doctor/diagnosis-report.ts';
import { environmentLines } from '../environment.ts';
import { table } from '../output/table.ts';
import type { Route } from '../target/route.ts';
import { clientHostJson, clientHostLines, exposureNote } from './client-host.ts';
import { isLockedOut, runningEndpoints } from './cluster-state.ts';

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
  if (process?.hasOtherServer)
    return "the server on its port was not started with the node's arguments";
  if (process !== null && !process.pid) {
    const [exit = ''] = (process.lastExit ?? '').split('\n', 1);
    return process.exitCause ? `${process.exitCause.title.text}; ${exit}` : exit;
  }
  return reach === 'answers' && isWorking === false ? 'makes no progress' : '';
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
