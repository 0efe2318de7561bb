/** Runs a reading command on a snapshot file, in a private app that leaves nothing behind. */

import { resolve } from 'node:path';
import { expandHome } from '#base/fs/home.ts';
import { shownName } from '#common/escapes.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isUnreliable, type SnapshotInfo } from '#contract/snapshots/info.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { withDataFolder } from '../data-folder.ts';
import { shellQuote } from '../environment.ts';
import type { Output } from '../output/output.ts';
import { inTemporaryFolder } from './own-connection.ts';

type OnIndexed = (target: { client: ContractClient; clusterId: string }) => void;

export interface SnapshotFlags {
  /** The database to read, if the snapshot is an archive with several. */
  entry?: string | undefined;
  allowDamaged?: true;
  /** Starts work that prints nothing while the checksum is still being verified. */
  onIndexed?: OnIndexed;
}

/** The flags of a command that decide how it treats a damaged snapshot. */
interface CommandFlags extends SnapshotFlags {
  json?: boolean;
  format?: string;
  overwrite?: boolean;
  dryRun?: boolean | undefined;
}

export function withSnapshot<T>(
  file: string,
  flags: CommandFlags,
  output: Output,
  work: (target: { client: ContractClient; clusterId: string; again: string }) => Promise<T>,
): Promise<T> {
  return inTemporaryFolder((dataDir) =>
    withDataFolder({ dataDir, keepsSecrets: false }, async (client) => {
      const { entry, onIndexed, format = 'jsonl' } = flags;
      const isJsonLines = flags.json === true && format === 'jsonl';
      const request = { file, entry, isJsonLines, onIndexed };
      const { id, snapshot } = await openSnapshotFile(client, request, output);
      if (isUnreliable(snapshot) && flags.overwrite && !flags.dryRun && !flags.allowDamaged) {
        const message = `${file} is damaged, so its values cannot safely replace existing ones`;
        const hint =
          'omit --overwrite to copy only missing keys, or check the values with keys diff and add --allow-damaged';
        throw failure('FailedPrecondition', message, hint);
      }
      const chosen = entry === undefined ? '' : ` --entry ${shellQuote(entry)}`;
      return work({ client, clusterId: id, again: ` --snapshot ${shellQuote(file)}${chosen}` });
    }),
  );
}

interface OpenRequest {
  file: string;
  entry: string | undefined;
  show?: boolean;
  isJsonLines?: boolean;
  onIndexed?: OnIndexed | undefined;
}

/** Opens and verifies a snapshot in the client's app, and reports any warning about it. */
export async function openSnapshotFile(
  client: ContractClient,
  { file, entry, show = false, isJsonLines = false, onIndexed }: OpenRequest,
  output: Output,
): Promise<ClusterSummary> {
  const input = { path: resolve(expandHome(file)), show, ...(entry && { entry }) };
  let opened = await client.call('snapshots.open', { ...input, verify: onIndexed === undefined });
  if (onIndexed !== undefined && opened.snapshot?.checksum === 'checking') {
    onIndexed({ client, clusterId: opened.id });
    // The file is already open, so this only waits for its checksum.
    opened = await client.call('snapshots.open', { ...input, verify: true });
  }
  const { snapshot } = opened;
  if (entry === undefined && snapshot?.otherEntries?.length) {
    const others = snapshot.otherEntries.join(', ');
    output.err(
      `${shownName(`Reading ${snapshot.archiveEntry}. ${file} also contains ${others}.`)}\n`,
    );
  }
  // The app shows the damage itself, and its exit code is not about the file.
  if (isUnreliable(snapshot) && !show) output.markDamaged?.(isJsonLines);
  const problem = snapshot === undefined ? null : problemOf(snapshot);
  const effect = isUnreliable(snapshot)
    ? 'Keys may be missing, values may be outdated or corrupt, and deleted keys may appear.'
    : 'Its integrity cannot be verified.';
  if (problem !== null) output.err(`Warning: ${file} ${problem}. ${effect}\n`);
  return opened;
}

function problemOf({ damage, checksum }: SnapshotInfo): string | null {
  if (damage !== null && damage.missingBytes > 0) {
    return `is truncated: its last ${damage.missingBytes} bytes are missing`;
  }
  if (damage !== null) return 'is damaged: parts of it cannot be read';
  if (checksum === 'mismatch') return 'is damaged: its checksum does not match';
  return checksum === 'absent' ? 'has no checksum' : null;
}
