/** Implements `raftdeck keys usage`. */

import { formatSize } from '#common/sizes.ts';
import { can } from '#contract/clusters/capabilities.ts';
import {
  type FileSplit,
  MIN_OBSERVED_MS,
  retainedBytes,
  type UsageEntry,
  type UsageOrder,
  type UsagePlan,
  type UsageReport,
  type UsageScan,
  type UsageTotals,
  writesPerMinute,
} from '#contract/storage/usage.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { currentOverview } from '../clusters/cluster-state.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import { table } from '../output/table.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './escaping.ts';
import { READS_SNAPSHOT, warnIfExpensive } from './expensive-replay.ts';

const DEFAULT_ENTRIES = 20;
const OBSERVE_MS = 2 * MIN_OBSERVED_MS;

export interface UsageFlags extends ClusterFlags, EscapeOptions {
  json?: true;
  limit?: number;
  sort?: UsageOrder;
  dryRun?: true;
}

/** Scans all retained versions below a prefix, and prints the top prefixes and keys. */
export function keyUsage(
  word: string | undefined,
  flags: UsageFlags,
  output: Output,
): Promise<number> {
  const prefix = parseArgument(word ?? '', flags);
  const { sort: order = 'bytes', limit = DEFAULT_ENTRIES } = flags;
  /** The scan of a file, by its ID, which changes if the file is replaced before it has been verified. */
  const started = new Map<string, Promise<unknown>>();
  const onIndexed: ClusterFlags['onIndexed'] = ({ client, clusterId }) => {
    if (flags.dryRun === true || order === 'rate') return;
    const scanning = client.follow('storage.scanUsage', { clusterId, prefix }, () => false);
    started.set(clusterId, scanning);
    // The error is thrown below, after any warning about the file.
    scanning.catch(() => {});
  };
  return withCluster({ ...flags, isScan: true, onIndexed }, output, async (target) => {
    const { client, clusterId } = target;
    const planning = client.call('storage.usagePlan', { clusterId, prefix });
    if (flags.dryRun === true) {
      const plan = await planning;
      output.out(flags.json === true ? jsonLine(plan) : planText(plan));
      return EXIT_OK;
    }
    if (order === 'rate') await planning.then(() => observeWrites(target, output));
    await Promise.all([
      planning.then((plan) => output.err(planText(plan))),
      started.get(clusterId) ??
        warnIfExpensive(output, (ifExpensive) =>
          client.follow('storage.scanUsage', { clusterId, prefix, ifExpensive }, () => false),
        ),
    ]);
    const report = await client.call('storage.usage', { clusterId, prefix, order, limit });
    if (report === null) {
      output.err('The login changed during the scan. Run the command again.\n');
      return EXIT_FAILURE;
    }
    output.out(flags.json === true ? reportJson(report) : reportText(report, flags));
    return EXIT_OK;
  });
}

/** Monitors the cluster for a moment, unless a running app has done so. etcd stores no times. */
async function observeWrites({ client, clusterId }: Target, output: Output): Promise<void> {
  const { cluster, atMs } = await currentOverview(client, clusterId);
  if (!can(cluster, 'live')) {
    throw new UsageError('a snapshot has no times, so it has no write rate', 'use --sort writes');
  }
  const [first] = await client.call('storage.timeline', { clusterId, sinceStart: true });
  const untilMs = (first?.atMs ?? atMs) + OBSERVE_MS;
  if (untilMs <= atMs) return;
  output.err(`Observing writes for ${OBSERVE_MS / 1_000} seconds.\n`);
  await client.follow('cluster.overview', { clusterId }, (overview) => overview.atMs >= untilMs);
}

function planText({ keys, revisions, maxBytes, bytesPerSecond, isHeavy }: UsagePlan): string {
  const size = maxBytes === null ? '' : `, at most ${formatSize(maxBytes)}`;
  const pace =
    bytesPerSecond === null || isHeavy ? '' : `, at up to ${formatSize(bytesPerSecond)}/s`;
  const note = isHeavy ? READS_SNAPSHOT : '';
  return `The scan reads ${keys} keys and ${revisions} revisions of history${size}${pace}.\n${note}`;
}

function reportJson({ scan, prefix, totals, children, others, topKeys }: UsageReport): string {
  const measured = (of: UsageTotals) => {
    const { keys, versions, currentBytes, historyBytes, writes } = of;
    const sizes = { bytes: retainedBytes(of), currentBytes, historyBytes };
    return { ...sizes, keys, versions, writes, writesPerMinute: writesPerMinute(of, scan) };
  };
  const entry = (one: UsageEntry) => {
    const { key, isFolder, isDeleted } = one;
    return { ...asText('key', key), isFolder, isDeleted, ...measured(one) };
  };
  const { revision, compactRevision, observedMs, maxErrorBytes, file } = scan;
  return jsonLine({
    revision,
    compactRevision,
    observedMs,
    maxErrorBytes,
    file,
    total: { ...asText('key', prefix), ...measured(totals) },
    prefixes: children.map(entry),
    others: measured(others),
    keys: topKeys.map(entry),
  });
}

function reportText(report: UsageReport, flags: EscapeOptions): string {
  const { scan, totals, children, others, topKeys } = report;
  if (totals.versions === 0) return `${fileText(scan.file)}No keys and no history.\n`;
  const rate = (text: string) => (scan.observedMs === null ? [] : [text]);
  const head = (name: string) => [
    ...['TOTAL', 'CURRENT', 'HISTORY', 'VERSIONS', 'WRITES', ...rate('PER MIN'), name],
  ];
  const row = (of: UsageTotals, name: string) => [
    ...[retainedBytes(of), of.currentBytes, of.historyBytes].map(formatSize),
    ...[String(of.versions), String(of.writes)],
    ...[...rate((writesPerMinute(of, scan) ?? 0).toFixed(1)), name],
  ];
  const entry = (one: UsageEntry) =>
    row(one, formatBytes(one.key, flags) + (one.isDeleted ? ' (deleted)' : ''));
  const rest = others.versions > 0 ? [row(others, '(others)')] : [];
  const level = [...children.map(entry), ...rest, row(totals, '(total)')];
  const tables = children.some(({ isFolder }) => isFolder)
    ? [table([head('PREFIX'), ...level]), table([head('KEY'), ...topKeys.map(entry)])]
    : [table([head('KEY'), ...level])];
  return fileText(scan.file) + [...tables, basisText(scan)].join('\n');
}

function fileText(file: FileSplit | null): string {
  if (file === null) return '';
  const lines = table([
    ['Current values', formatSize(file.currentBytes)],
    ['History', formatSize(file.historyBytes)],
    ['Overhead', formatSize(file.overheadBytes), file.isStale ? '(may include free pages)' : ''],
    ['Free pages', formatSize(file.freeBytes)],
    ['Database', formatSize(file.totalBytes)],
  ]);
  return `${lines}\n`;
}

function basisText({ revision, compactRevision, observedMs, maxErrorBytes }: UsageScan): string {
  const lines = [
    `Writes are counted from revision ${Math.max(1, compactRevision)} to ${revision}.`,
  ];
  if (observedMs !== null)
    lines.push(`Rates cover the last ${Math.round(observedMs / 1_000)} seconds.`);
  if (maxErrorBytes > 0)
    lines.push(`An entry may be up to ${formatSize(maxErrorBytes)} larger than shown.`);
  return `${lines.join(' ')}\n`;
}
