/** Formats the state of clusters as tables and as JSON. */

import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { checksText, diagnosisJson, findingsText } from '../doctor/diagnosis-report.ts';
import { environmentLines } from '../environment.ts';
import { table } from '../output/table.ts';
import { wrapProse } from '../output/wrap.ts';
import { errorLines, healthOf, reportedHealth, tlsNote } from '../status/health.ts';
import type { Route } from '../target/route.ts';
import { clientHostJson, clientHostLines, exposureNote } from './client-host.ts';
import { isLockedOut, runningEndpoints } from './cluster-state.ts';
import { title } from './find-cluster.ts';

export function listJson(overviews: readonly ClusterOverview[]) {
  return overviews.map((overview) => {
    const { cluster, leader } = overview;
    const health = reportedHealth(overview);
    const { id, name, nodeCount, upCount, endpoints, readOnly } = cluster;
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
  return table([['CLUSTER', 'HEALTH', 'NODES', 'LEADER', 'CLIENTS'], ...overviews.map(listRow)]);
}

function listRow(overview: ClusterOverview): string[] {
  const { cluster, leader } = overview;
  return [
    title(cluster),
    healthText(overview) + (cluster.isLeaseExpiryPaused ? ', lease expiry paused' : ''),
    upText(cluster),
    leader ?? '-',
    cluster.endpoints.join(',') +
      (cluster.via ? ` via ${cluster.via}` : '') +
      tlsNote(cluster) +
      exposureNote(cluster),
  ];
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
  const { cluster, nodes } = overview;
  const environment = environmentLines(runningEndpoints(overview), cluster.certificates);
  const prose = (text: string) => wrapProse(`${text}\n`, process.stdout);
  const rows = nodes.map((node) => [
    node.name,
    node.role,
    node.process?.state ?? '-',
    String(node.process?.pid ?? '-'),
    node.clientUrl,
    noteOf(node),
  ]);
  return [
    prose(`${healthOf(overview).sentence}\n${detailsText(overview)}`),
    table([['NODE', 'ROLE', 'PROCESS', 'PID', 'CLIENTS', ''], ...rows], '  '),
    ...[...errorLines(overview), ...clientHostLines(cluster)].map(prose),
    findingsText(overview, route),
    cluster.upCount === 0 || !can(cluster, 'processes') ? '' : `\n${environment.join('\n')}\n`,
  ].join('');
}

/** Returns a line with the facts that the sentence on health leaves out. */
function detailsText(overview: ClusterOverview): string {
  const { cluster, leader, term, diagnosis } = overview;
  const details = [
    cluster.kind === 'local' && cluster.id !== cluster.name && `id ${cluster.id}`,
    leader !== null && term !== null && `term ${term}`,
    cluster.server === 'kine' && 'kine (read-only)',
    can(cluster, 'database') && 'on one database',
    cluster.isLeaseExpiryPaused && 'lease expiry paused',
    diagnosis.checks.length > 0 && checksText(overview),
  ];
  const line = `${details.filter(Boolean).join(', ')}${exposureNote(cluster)}`.trim();
  return line === '' ? '' : `  ${line}\n`;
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

function healthText(overview: ClusterOverview): string {
  const { cluster } = overview;
  if (isLockedOut(cluster)) return 'unknown without a login';
  const health = reportedHealth(overview);
  return health === 'noQuorum' && cluster.isLeaderUnknown
    ? 'not responding'
    : HEALTH_LABELS[health];
}

/** A member that cannot be reached from here is not reported as down. */
function upText({ upCount, nodeCount, unseenCount }: ClusterSummary): string {
  return `${upCount} of ${nodeCount} ${unseenCount === 0 ? 'up' : 'seen'}`;
}

const HEALTH_LABELS: Record<ReturnType<typeof reportedHealth>, string> = {
  healthy: 'healthy',
  degraded: 'degraded',
  noQuorum: 'no quorum',
  noDatabase: 'no database',
  stopped: 'stopped',
  unreachable: 'unreachable',
  starting: 'starting',
  unknown: 'unknown',
};
