/** Implements `raftdeck storage growth`, with which the plan of `doctor` finds the writer of a filling database. */
import { formatSize } from '#common/sizes.ts';
import { downloadRisk } from '#common/snapshots/download-risk.ts';
import { can } from '#contract/clusters/capabilities.ts';
import {
  type PastTarget,
  SAMPLE_MS,
  type SampleGap,
  type WriteSample,
  type WriteTarget,
} from '#contract/storage/writes.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { currentOverview } from '../clusters/cluster-state.ts';
import { formatBytes } from '../keys/escaping.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { table } from '../output/table.ts';
import { type ClusterFlags, withCluster } from '../target/cluster.ts';

export interface GrowthFlags extends ClusterFlags {
  json?: true;
}

const GAPS: Record<SampleGap, string> = {
  estimated: 'The rates are estimated from a part of the writes.',
  restricted: 'The result covers only keys that this user may read.',
  interrupted: 'The watch was interrupted.',
};

export function showGrowth(flags: GrowthFlags, output: Output): Promise<number> {
  return withCluster(flags, output, async ({ client, clusterId }) => {
    output.err(`Watching the writes for ${SAMPLE_MS / 1_000} seconds.\n`);
    const samples: WriteSample[] = [];
    await client.follow('storage.sampleWrites', { clusterId }, (one) => {
      samples.push(one);
      return one.isDone;
    });
    const sample = samples.at(-1);
    if (!sample?.isDone) return EXIT_FAILURE;
    for (const gap of sample.gaps) output.err(`Warning: ${GAPS[gap]}\n`);
    if (sample.beforeAlarm === null)
      output.err('Warning: The last writes before the NOSPACE alarm could not be read.\n');
    output.out(flags.json ? sampleJson(sample) : sampleText(sample));
    const { cluster, nodes: members } = await currentOverview(client, clusterId);
    const evidence = { members, sample, nowMs: sample.atMs, isLocal: can(cluster, 'processes') };
    const risk = downloadRisk({ ...evidence, forecast: { kind: 'tooEarly' } });
    if (risk !== null) {
      const rate = formatSize(risk.neededBytesPerSecond);
      output.err(
        `Warning: The database will be full before a snapshot is complete, unless that downloads faster than ${rate}/s. Stop the writer first.\n`,
      );
    }
    return EXIT_OK;
  });
}

function sampleJson(sample: WriteSample): string {
  const { periodMs, bytesPerSecond, writesPerSecond, gaps } = sample;
  const row = ({ key, topKey, ...rest }: WriteTarget | PastTarget) => ({
    ...asText('key', key),
    ...asText('topKey', topKey),
    ...rest,
  });
  const targets = sample.targets.map(row);
  const beforeAlarm = sample.beforeAlarm === null ? null : sample.beforeAlarm?.map(row);
  return jsonLine({ periodMs, bytesPerSecond, writesPerSecond, targets, gaps, beforeAlarm });
}

function nameOf({ key, kind }: Pick<WriteTarget, 'key' | 'kind'>): string {
  return formatBytes(key, {}) + { key: '', prefix: '*', rest: '* (others)' }[kind];
}

function sampleText({ targets, periodMs, beforeAlarm }: WriteSample): string {
  if (beforeAlarm?.length) {
    const rows = beforeAlarm.map((one) => [
      `${Math.round(100 * one.share)}%`,
      String(one.keys),
      nameOf(one),
    ]);
    const heading = 'The NOSPACE alarm rejects all puts. These keys received the last writes:\n';
    return heading + table([['SHARE', 'KEYS', 'KEY OR PREFIX'], ...rows]);
  }
  if (targets.length === 0)
    return `No writes arrived in ${Math.round(periodMs / 1_000)} seconds.\n`;
  const row = ({ key, kind, bytesPerSecond, writesPerSecond, keys }: WriteTarget) => [
    formatSize(bytesPerSecond),
    writesPerSecond.toFixed(1),
    String(keys),
    nameOf({ key, kind }),
  ];
  return table([['PER SECOND', 'WRITES/S', 'KEYS', 'KEY OR PREFIX'], ...targets.map(row)]);
}
