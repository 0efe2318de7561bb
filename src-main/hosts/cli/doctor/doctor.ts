/** Implements `raftdeck doctor`. */
import { systemClock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import { countChecksRun, isProblem } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { failure } from '#remote/failure.ts';
import { LagMeter } from '#services/diagnosis/collect/lag-meter.ts';
import { listJson } from '../clusters/cluster-report.ts';
import { EXIT_OK, jsonLine, type Output, printError } from '../output/output.ts';
import { isSeenThroughLearners } from '../status/health.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { type Explained, explainFailedConnection } from '../target/failed-connection.ts';
import { diagnosisJson, findingsText, skippedText, verdictText } from './diagnosis-report.ts';
import { runUpgradeCheck, type UpgradeFlags } from './upgrade.ts';

const EXIT_FINDINGS = 1;
const EXIT_NOT_EXAMINED = 2;
/** Leaves time for the start and the exit of the process within the promised 20 s. */
const WITHIN_MS = 17_000;
/** A slow start does not shorten the examination below this, because it needs its sample. */
const MIN_WITHIN_MS = 15_000;
/** This machine is overloaded if it delays the command for this share of the time. */
const OVERLOADED_SHARE = 0.25;
const PROGRESS_EVERY_MS = 3_000;

export interface DoctorFlags extends ClusterFlags, UpgradeFlags {
  hash?: boolean;
  upgrade?: true;
}

export async function runDoctor(flags: DoctorFlags, output: Output): Promise<number> {
  const startedAtMs = performance.now();
  const lag = new LagMeter(systemClock);
  try {
    // The client of a dry run cannot write.
    const connection = { ...flags, dryRun: true, mayConflict: true } as const;
    return await withCluster(connection, output, async (target) => {
      if (flags.upgrade) return runUpgradeCheck(target, flags, output);
      const overview = await examine(target, flags, startedAtMs, output);
      const isOverloaded = lag.totalMs > OVERLOADED_SHARE * (performance.now() - startedAtMs);
      requireVerdict(await explainFailedConnection(target.client, overview), isOverloaded);
      const { metricsEndpoints } = flags;
      const route = { credentials: [], ...target.route, metricsEndpoints };
      if (flags.json) {
        const result = { ...listJson([overview])[0], ...diagnosisJson(overview, route) };
        output.out(jsonLine(result));
      } else {
        output.out(verdictText(overview) + findingsText(overview, route) + skippedText(overview));
      }
      return overview.diagnosis.findings.some(isProblem) ? EXIT_FINDINGS : EXIT_OK;
    });
  } catch (error) {
    const code = error instanceof CodedError ? error.code : 'Internal';
    const result = { findings: [], skipped: [], error: { code, message: errorMessage(error) } };
    if (flags.json) output.out(jsonLine(result));
    printError(output, error);
    return EXIT_NOT_EXAMINED;
  } finally {
    lag.stop();
  }
}

async function examine(
  { client, clusterId }: Target,
  { hash, metricsEndpoints, deployment }: DoctorFlags,
  startedAtMs: number,
  output: Output,
): Promise<ClusterOverview> {
  const elapsedMs = () => performance.now() - startedAtMs;
  let isDone = false;
  let reportAtMs = PROGRESS_EVERY_MS;
  output.err('Examining the cluster for about 10 s…\n');
  const reportProgress = ({ diagnosis }: ClusterOverview): boolean => {
    if (isDone || elapsedMs() < reportAtMs) return isDone;
    reportAtMs = elapsedMs() + PROGRESS_EVERY_MS;
    const checks = `${countChecksRun(diagnosis)} of ${diagnosis.checks.length} checks`;
    output.err(`  ${Math.round(elapsedMs() / 1_000)} s: ${checks} have a result\n`);
    return false;
  };
  // The call reports any error that also ends this stream.
  client.follow('cluster.overview', { clusterId }, reportProgress).catch(() => {});
  const withinMs = Math.max(MIN_WITHIN_MS, Math.round(WITHIN_MS - elapsedMs()));
  try {
    const input = {
      clusterId,
      depth: 'full',
      hash,
      metricsEndpoints,
      deployment,
      withinMs,
    } as const;
    return await client.call('diagnosis.run', input);
  } finally {
    isDone = true;
  }
}

/** Throws unless the cluster is healthy or a finding explains why it is not. */
function requireVerdict(
  { overview, hint: connectionHint }: Explained,
  isOverloaded: boolean,
): void {
  const { cluster, nodes, diagnosis } = overview;
  if (cluster.server === 'kine' && cluster.health === 'healthy') {
    const message = `${cluster.name} is kine, which serves reads but reports nothing that doctor can examine`;
    throw failure('Unsupported', message, "check its SQL database with that database's own tools");
  }
  const problems = diagnosis.findings.filter(isProblem);
  const isExplained =
    cluster.health === 'unreachable'
      ? problems.some(({ severity }) => severity === 'critical')
      : problems.length > 0;
  if (cluster.health === 'healthy' || isExplained) return;
  const failed = nodes.find(({ error, reach }) => error !== null && reach === 'refuses');
  if (failed?.error) throw failure('Unauthenticated', failed.error);
  if (cluster.wrongCluster !== undefined) {
    const { code, message, hint = '' } = cluster.wrongCluster;
    throw new CodedError(code, message, { hint });
  }
  const error = nodes.find((node) => node.error !== null)?.error;
  if (cluster.health === 'unreachable' && error) {
    throw failure(
      'Unavailable',
      error,
      connectionHint ??
        'check the address; if a member does not start, run: raftdeck doctor --log FILE',
    );
  }
  if (isSeenThroughLearners(overview)) {
    throw failure('Unsupported', 'only a learner responds', 'use the address of a voting member');
  }
  if (isOverloaded) {
    const message = `this machine is too busy to examine ${cluster.name}, whose state is unknown`;
    throw failure(
      'Timeout',
      message,
      'run the command on another machine, or when the load is lower',
    );
  }
  const message = `${cluster.name} is not healthy, but its state changed too often to name a cause`;
  throw failure('Timeout', message, 'run the command again');
}
