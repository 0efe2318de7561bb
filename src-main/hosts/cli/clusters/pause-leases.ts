/** Implements `raftdeck clusters pause-leases` and `resume-leases`. */
import { leasePauseFile, setLeaseExpiryPaused } from '#base/lease-pause.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import { readDefinition } from '#supervisor/definition.ts';
import { findUntold } from '#supervisor/lease-holders.ts';
import { withDataFolder } from '../data-folder.ts';
import { EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import type { CommonOptions } from './clusters.ts';
import { findCluster } from './find-cluster.ts';
import { callUp, findUp, UP_CLUSTER } from './up-control.ts';
import { pauseLeaseExpiryIn, pauseNotice, warnOfUntold } from './up-pause.ts';

export async function pauseLeases(
  cluster: string,
  isPaused: boolean,
  options: CommonOptions,
  output: Output,
): Promise<number> {
  const onSaved = () =>
    withDataFolder(options, async (client) => {
      const { id: clusterId } = findCluster(await client.call('clusters.list', {}), cluster);
      return client.call('clusters.pauseLeaseExpiry', { clusterId, isPaused });
    });
  const onUp = async (folder: string): Promise<Withdrawal & { id: string }> => {
    const result = await callUp<Withdrawal>(folder, isPaused ? 'pause-leases' : 'resume-leases');
    if (result) return { ...result, id: UP_CLUSTER };
    // Like a saved cluster, a stopped one keeps the setting for its next start.
    if (isPaused) pauseLeaseExpiryIn(folder, await readDefinition(folder));
    else setLeaseExpiryPaused(leasePauseFile(folder), false);
    return { ...(isPaused ? {} : findUntold(folder)), id: UP_CLUSTER };
  };
  const upFolder = await findUp(cluster, options);
  const { id, untoldClients } = await (upFolder === undefined ? onSaved() : onUp(upFolder));
  const result = { id, isLeaseExpiryPaused: isPaused, untoldClients };
  if (options.json) output.out(jsonLine(result));
  else output.out(isPaused ? pauseNotice(id, options.dataDir) : `Resumed lease expiry in ${id}\n`);
  warnOfUntold(result, output);
  return EXIT_OK;
}
