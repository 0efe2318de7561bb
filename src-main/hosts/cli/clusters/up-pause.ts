/** The pause of lease expiry in the folder of `raftdeck up`, and what the commands print about a pause. */

import { join } from 'node:path';
import { leasePauseFile, setLeaseExpiryPaused } from '#base/lease-pause.ts';
import { untoldWarning } from '#common/clusters/untold-warning.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import { failure } from '#remote/failure.ts';
import { UP_FOLDER } from '#supervisor/data-dir.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { ClusterDefinition } from '#supervisor/definition.ts';
import type { Output } from '../output/output.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';

/** Throws Unsupported for a cluster of etcd. */
export function pauseLeaseExpiryIn(folder: string, definition: ClusterDefinition | null): void {
  if (definition?.engine.kind === 'binary') {
    const hint = "use Raftdeck's own nodes, which are the default engine";
    throw failure('Unsupported', 'etcd cannot pause lease expiry', hint);
  }
  setLeaseExpiryPaused(leasePauseFile(folder), true);
}

/** Returns a line with the command that ends a pause. */
export function pauseNotice(cluster: string, dataDir = defaultDataDir()): string {
  const isDefault = [defaultDataDir(), join(defaultDataDir(), UP_FOLDER)].includes(dataDir);
  const flag = isDefault ? '' : dataDirFlag({ dataDir });
  const command = suggest(['clusters', 'resume-leases', cluster], flag);
  return `Paused lease expiry in ${cluster}. To resume it, run: ${command}\n`;
}

export function warnOfUntold(withdrawal: Withdrawal, output: Output): void {
  const warning = untoldWarning(withdrawal);
  if (warning !== undefined) output.err(`Warning: ${warning}\n`);
}
