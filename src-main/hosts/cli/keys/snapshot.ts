/** Runs a reading command on a snapshot file, in a private app that leaves nothing behind. */
import { resolve } from 'node:path';
import { isUnreliable, type SnapshotInfo } from '../../../contract/snapshots/info.ts';
import type { ContractClient } from '../../control/client.ts';
import { withDataFolder } from '../data-folder.ts';
import { shellQuote } from '../environment.ts';
import type { Output } from '../output.ts';
import { inTemporaryFolder } from './own-connection.ts';

export function withSnapshot<T>(
  file: string,
  output: Output,
  work: (target: { client: ContractClient; clusterId: string; again: string }) => Promise<T>,
): Promise<T> {
  return inTemporaryFolder((dataDir) =>
    withDataFolder({ dataDir, keepsSecrets: false }, async (client) => {
      const clusterId = await openSnapshotFile(client, file, output);
      return work({ client, clusterId, again: ` --snapshot ${shellQuote(file)}` });
    }),
  );
}

/** Opens and verifies a snapshot in the client's app, prints any warning about it, and returns its cluster id. */
export async function openSnapshotFile(
  client: ContractClient,
  file: string,
  output: Output,
  show = false,
): Promise<string> {
  const input = { path: resolve(file), verify: true, show };
  const { id, snapshot } = await client.call('snapshots.open', input);
  const problem = snapshot === undefined ? null : problemOf(snapshot);
  const effect = isUnreliable(snapshot)
    ? 'Keys may be missing, values may be outdated or corrupt, and deleted keys may appear.'
    : 'Its integrity cannot be verified.';
  if (problem !== null) output.err(`Warning: ${file} ${problem}. ${effect}\n`);
  return id;
}

function problemOf({ damage, checksum }: SnapshotInfo): string | null {
  if (damage !== null && damage.missingBytes > 0) {
    return `is truncated: its last ${damage.missingBytes} bytes are missing`;
  }
  if (damage !== null) return 'is damaged: parts of it cannot be read';
  if (checksum === 'mismatch') return 'is damaged: its checksum does not match';
  return checksum === 'absent' ? 'has no checksum' : null;
}
